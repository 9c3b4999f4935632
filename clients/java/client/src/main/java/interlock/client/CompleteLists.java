package interlock.client;

import interlock.v1.LoansGrpc;
import interlock.v1.LoansOuterClass.CompleteList;
import interlock.v1.LoansOuterClass.ReportLoansRequest;
import interlock.v1.LoansOuterClass.ReportLoansResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Sends complete lists. It reads them on the caller's thread, one batch after another. */
final class CompleteLists {
  /** For the last call, in which the node reads all of its loans. */
  private static final Duration MIN_FINISH_TIME = Duration.ofMinutes(1);

  private static final Duration FINISH_TIME_PER_LOAN = Duration.ofSeconds(10).dividedBy(1_000_000);

  private final Writes writes;

  CompleteLists(Writes writes) {
    this.writes = writes;
  }

  ListOutcome report(
      String name,
      Instant asOf,
      Iterable<LoanReport> reports,
      Iterable<String> unreported,
      LoanOptions options) {
    if (options.isBackfill) {
      throw new IllegalArgumentException("a complete list cannot be a backfill");
    }
    CompleteList list =
        CompleteList.newBuilder().setName(name).setAsOf(Wire.timestamp(asOf)).build();

    List<LoanOutcome> outcomes = new ArrayList<>();
    for (Iterator<LoanReport> rest = reports.iterator(); rest.hasNext(); ) {
      List<LoanReport> batch = nextBatch(rest);
      ReportLoansRequest request = Loans.request(batch, options).setList(list).build();
      outcomes.addAll(Loans.read(batch, call(request, options)));
    }

    long size = outcomes.stream().map(LoanOutcome::loan).distinct().count();
    ReportLoansResponse last;
    try {
      last = finish(list, size, unreported, options);
    } catch (RefusedException refused) {
      // A node that does not know complete lists refuses a call without loans.
      if (!Wire.list(refused.fields(), InterlockException.Field::name).equals(List.of("loans"))) {
        throw refused;
      }
      last = ReportLoansResponse.getDefaultInstance();
    }

    ListOutcome outcome = new ListOutcome(list, last, outcomes);
    if (!outcome.isFinished()) {
      throw new ListNotFinishedException(outcome);
    }
    List<LoanOutcome> failed = Loans.failed(outcomes, options);
    if (!failed.isEmpty()) {
      throw new LoansNotAppliedException(outcomes, failed, outcome);
    }
    return outcome;
  }

  /** Makes the calls that follow a list's reports, and returns the last one's response. */
  private ReportLoansResponse finish(
      CompleteList list, long size, Iterable<String> unreported, LoanOptions options) {
    ReportLoansRequest.Builder request = Loans.request(List.of(), options);
    long loans = size;
    for (Iterator<String> rest = unreported.iterator(); rest.hasNext(); ) {
      List<String> batch = nextBatch(rest);
      call(request.setList(list.toBuilder().addAllUnreported(batch)).build(), options);
      loans += batch.size();
    }

    Duration usual = options.deadline == null ? writes.deadline() : options.deadline;
    Duration base = usual.compareTo(MIN_FINISH_TIME) > 0 ? usual : MIN_FINISH_TIME;
    Duration limit = base.plus(FINISH_TIME_PER_LOAN.multipliedBy(loans));
    ReportLoansRequest last = request.setList(list.toBuilder().setSize(size)).build();
    return Futures.join(writes.callSlow(LoansGrpc.getReportLoansMethod(), last, limit));
  }

  private ReportLoansResponse call(ReportLoansRequest request, LoanOptions options) {
    return Futures.join(writes.call(LoansGrpc.getReportLoansMethod(), request, options.deadline));
  }

  private static <T> List<T> nextBatch(Iterator<T> rest) {
    List<T> batch = new ArrayList<>();
    while (batch.size() < Customers.BATCH && rest.hasNext()) {
      batch.add(rest.next());
    }
    return batch;
  }
}
