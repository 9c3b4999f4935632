//! Removes the drawdown checks of loans that a step has withdrawn from the feeds as mistakes.

use std::collections::BTreeSet;

use interlock_record::ActivityKind;

use crate::ledger::Result;
use crate::ledger::rows::CheckRow;
use crate::replica::evidence::index::subject_evidence;
use crate::replica::publish::{activities_of_case, own_case_number};
use crate::replica::replication::accept::Feeds;
use crate::replica::replication::erasure::is_reported;
use crate::replica::step::work::Work;

pub(crate) fn forget_mistaken_drawdowns(feeds: &mut Feeds, work: &mut Work<'_>) -> Result<()> {
    for (subject, id) in std::mem::take(&mut work.mistaken_activities) {
        // After a restore, only the checks have the loan's number.
        let rows = CheckRow::under(&work.draft, &subject.0)?;
        let mut numbers: BTreeSet<_> = rows.into_iter().map(|it| it.case_ref).collect();
        numbers.extend(own_case_number(&work.draft, id)?);

        let known = subject_evidence(&work.draft, &feeds.charters, subject)?;
        for number in &numbers {
            let own = activities_of_case(&known, feeds.own.member, (subject, number.as_str()));
            let is_loan = own
                .iter()
                .any(|it| it.id == id && it.kind == ActivityKind::Granted);
            if is_loan && !is_reported(number, subject, work)? {
                feeds.erasures.checks.delete_loan(number, subject, work)?;
            }
        }
    }
    Ok(())
}
