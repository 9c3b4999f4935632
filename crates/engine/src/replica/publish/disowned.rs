//! Withdraws a loan's flags and history when its lender agrees that the loan is not the borrower's.

use interlock_record::{
    ActivityKind, DisputeGround, Outcome, Reason, Resolve, Statement, SubjectTag, WithdrawCause,
};

use crate::ledger::Result;
use crate::ledger::rows::CounterWrite;
use crate::replica::evidence::known::{EvidenceReader, History, KnownFlag};
use crate::replica::publish::activity_cases::own_case_number;
use crate::replica::publish::fan_out::withdrawal;
use crate::replica::step::interface::Write;

impl<'a> EvidenceReader<'a> {
    /// The withdrawals that an answer in the feeds requires, beyond the flags that its dispute covers.
    pub(crate) fn disowned_by_answer(self, answer: &Statement) -> Result<Vec<Statement>> {
        let Statement::Resolve(Resolve {
            flag: id,
            outcome: Outcome::Upheld,
        }) = *answer
        else {
            return Ok(Vec::new());
        };
        let Some(number) = own_case_number(self.ledger, id)? else {
            return Ok(Vec::new());
        };

        match self.statement(id)? {
            Some(Statement::Activity(loan)) if loan.kind == ActivityKind::Granted => {
                let history = self.loan_history(loan.subject, &number)?;
                if denies_loan(history.dispute_ground(id)) {
                    return Ok(withdrawals(&history, &number, None));
                }
            }
            // Whoever disputes a flag on a phone, card or device may not be the borrower.
            Some(Statement::Flag(flag)) if flag.id_type.is_document() => {
                let history = self.loan_history(flag.subject, &number)?;
                let is_denied = |known: &KnownFlag<'_>| {
                    known
                        .open_dispute()
                        .is_some_and(|dispute| known.is_denied_by(&dispute))
                };
                let answered = history.own_flags(|it| it.placed.id == id);
                if answered.iter().any(is_denied) {
                    return Ok(withdrawals(&history, &number, Some(flag.reason)));
                }
            }
            _ => {}
        }
        Ok(Vec::new())
    }

    /// The withdrawals that an answer at the counter requires.
    pub(crate) fn disowned_at_counter(self, write: &CounterWrite) -> Result<Vec<Statement>> {
        if upholds_denial(write)
            && let Some((tag, number)) = upheld_loan(write)
        {
            return Ok(withdrawals(&self.loan_history(tag, number)?, number, None));
        }
        Ok(Vec::new())
    }

    /// Whether a write upholds the dispute of a loan's activity, on any ground, and that loan has flags.
    pub(crate) fn upholds_flagged_loan(self, write: &Write) -> Result<bool> {
        let has_flags = |tag, number: &str| {
            Ok(!withdrawals(&self.loan_history(tag, number)?, number, None).is_empty())
        };
        if let Write::Counter(write) = write
            && let Some((tag, number)) = upheld_loan(write)
        {
            return has_flags(tag, number);
        }
        if let Write::Statements { drafts, .. } = write
            && let [draft] = &drafts[..]
            && let Statement::Resolve(Resolve {
                flag: id,
                outcome: Outcome::Upheld,
            }) = draft.statement
            && let Some(Statement::Activity(loan)) = self.statement(id)?
            && loan.kind == ActivityKind::Granted
            && let Some(number) = own_case_number(self.ledger, id)?
        {
            return has_flags(loan.subject, &number);
        }
        Ok(false)
    }

    /// The evidence on every tag under which a loan may be held against the person with this tag.
    fn loan_history(self, tag: SubjectTag, number: &str) -> Result<History<'a>> {
        let mut history = self.history([tag])?;
        let last = history
            .own_flags(|it| it.is_of_loan(number))
            .last()
            .map(|it| it.placed.id);
        // A stranger whose document a correction has removed must not clear the real borrower.
        if let Some(flag) = last
            && self.removed_document(flag)?.is_some()
        {
            return Ok(history);
        }
        history.extend(self.loan_on(tag, number.to_owned())?.activity_tags(tag)?)?;
        let row = self.packed_loan_row(number)?.unwrap_or_default();
        let reported = row.borrower_tags();
        if reported.iter().any(|it| history.tag(*it).is_some()) {
            history.extend(reported)?;
        }
        history.add_siblings(number, |id| !row.has_derived(id))?;
        Ok(history)
    }
}

/// The borrower and the number of the loan whose dispute at the counter a write upholds.
fn upheld_loan(write: &CounterWrite) -> Option<(SubjectTag, &str)> {
    match &write.items[..] {
        [item] if write.upholds_until.is_some() => {
            SubjectTag::from_slice(&item.subject).zip(item.loan.as_deref())
        }
        _ => None,
    }
}

/// An answer that was stored without its ground withdraws nothing, because the arrears may be true.
fn upholds_denial(write: &CounterWrite) -> bool {
    write.upholds_until.is_some()
        && write
            .upheld_ground
            .is_some_and(|it| denies_loan(DisputeGround::from_number(it)))
}

/// A dispute of activity says "this is not mine", unless it gives another ground.
pub(crate) fn denies_loan(ground: Option<DisputeGround>) -> bool {
    ground.is_none_or(|it| it == DisputeGround::NotMine)
}

/// Withdraws a loan's flags, except those with the reason that the answer itself ends.
fn withdrawals(history: &History<'_>, number: &str, answered: Option<Reason>) -> Vec<Statement> {
    let flags = history.own_flags(|it| {
        let is_kept = match it.flag.reason {
            Reason::IdentityTheftVictim => true,
            // The phone, card or device may be the impostor's.
            Reason::FraudSuspected => !it.flag.id_type.is_document(),
            _ => false,
        };
        !is_kept && Some(it.flag.reason) != answered && it.is_of_loan(number) && it.is_valid()
    });
    flags
        .iter()
        .map(|it| withdrawal(it.placed.id, WithdrawCause::DisputeUpheld))
        .collect()
}

#[cfg(test)]
mod tests {
    use prost::Message as _;

    use super::*;

    #[test]
    fn a_stored_answer_without_the_field_differs_from_a_dispute_without_a_ground() {
        for (upheld_ground, denies) in [(None, false), (Some(0), true)] {
            let write = CounterWrite {
                upholds_until: Some(1),
                upheld_ground,
                ..Default::default()
            };
            let stored = CounterWrite::decode(&write.encode_to_vec()[..]).expect("it decodes");
            assert_eq!(upholds_denial(&stored), denies);
        }
    }
}
