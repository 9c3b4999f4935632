package interlock.client;

import interlock.v1.LoansOuterClass;
import java.time.Instant;

/**
 * Says that a running loan has left its complete list without a last report. Any later report ends
 * the absence.
 *
 * @param listName the list's name
 * @param since the date of the first list that lacked the loan
 * @param deadline the first list from this date on that lacks the loan ends it
 * @param isUnconfirmed whether it does not end until a person confirms the list, because too many
 *     loans vanished at once
 * @param hasEnded whether the loan has ended
 */
public record LoanAbsence(
    String listName, Instant since, Instant deadline, boolean isUnconfirmed, boolean hasEnded) {
  static LoanAbsence of(LoansOuterClass.LoanAbsence message) {
    return new LoanAbsence(
        message.getList(),
        Wire.instant(message.getSince()),
        Wire.instant(message.getDeadline()),
        message.getUnconfirmed(),
        message.getEnded());
  }
}
