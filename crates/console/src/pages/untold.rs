//! A result that the borrower has not been told, as the work list and its form describe it.

use interlock_client::view::time;
use interlock_client::{Client, Error, Time, v1};
use interlock_i18n::{Message, msg};
use interlock_report::history::Dispute;
use interlock_types::audit::NO_REASON;

use crate::staff::Staff;
use crate::words;

pub(super) struct Untold {
    pub result: Message,
    pub at: Option<Time>,
    /// Labels and values for the form.
    pub facts: Vec<(Message, Message)>,
    /// What it was about, and who decided it.
    pub details: Vec<Message>,
}

/// The results of one dispute or request. Each lender answers a dispute of applications and loans separately.
pub(super) struct ResultGroup {
    /// Its id stands for the group, so that an answer that arrives later is not marked as told.
    pub latest: v1::UntoldResult,
    pub earlier: Vec<v1::UntoldResult>,
}

impl ResultGroup {
    pub(super) fn all(results: &[v1::UntoldResult]) -> impl Iterator<Item = Self> {
        let latest = results
            .iter()
            .filter(|it| !results.iter().any(|other| precedes(it, other)));
        latest.map(|it| Self::ending_with(it, results))
    }

    /// `None` if the result is no longer listed.
    pub(super) async fn find(client: &Client, id: u64) -> Result<Option<Self>, Error> {
        let results = client.call(&v1::ListUntoldRequest {}).await?.results;
        Ok(results
            .iter()
            .find(|it| it.id == id)
            .map(|it| Self::ending_with(it, &results)))
    }

    fn ending_with(latest: &v1::UntoldResult, results: &[v1::UntoldResult]) -> Self {
        let earlier = results
            .iter()
            .filter(|it| precedes(it, latest))
            .cloned()
            .collect();
        Self {
            latest: latest.clone(),
            earlier,
        }
    }
}

/// Whether both answer the same dispute of applications and loans, in this order.
fn precedes(first: &v1::UntoldResult, second: &v1::UntoldResult) -> bool {
    let (Some(a), Some(b)) = (&first.dispute, &second.dispute) else {
        return false;
    };
    a.flag.is_empty()
        && b.flag.is_empty()
        && (&a.subject, a.since) == (&b.subject, b.since)
        && (time(a.closed_at), first.id) < (time(b.closed_at), second.id)
}

impl Untold {
    pub(super) fn new(staff: &Staff, group: &ResultGroup) -> Self {
        let mut untold = Self::single(staff, &group.latest);
        for earlier in &group.earlier {
            let earlier = Self::single(staff, earlier);
            if earlier.result != untold.result {
                untold.result = msg!(ui_untold_mixed);
            }
            untold.facts.extend(earlier.facts);
            untold.details = vec![msg!(ui_untold_results, count = group.earlier.len() + 1)];
        }
        untold
    }

    fn single(staff: &Staff, untold: &v1::UntoldResult) -> Self {
        let (result, at, mut facts) = if let Some(dispute) = &untold.dispute {
            let view = Dispute::from(dispute.clone());
            let lender =
                (!view.issuer_name.is_empty()).then(|| Message::verbatim(&view.issuer_name));
            let parts = [
                Some(view.about()),
                lender,
                words::record_note(&dispute.flag),
            ];
            let about = words::details(parts).map(|about| (msg!(report_about), about));
            (
                msg!(ui_history_answered, result = view.state()),
                view.closed_at,
                Vec::from_iter(about),
            )
        } else {
            let entry = untold.approval.clone().unwrap_or_default();
            let mut facts = Vec::new();
            if !entry.requested.is_empty() {
                facts.push((
                    msg!(ui_approval_action),
                    msg!(ui_change_act, act = entry.requested),
                ));
            }
            if entry.why != NO_REASON {
                facts.push((msg!(report_by), Message::verbatim(entry.by)));
                facts.push((msg!(report_why), msg!(ui_quote, text = entry.why)));
            }
            (
                words::act(&entry.act, entry.withdrawn),
                time(entry.at),
                facts,
            )
        };

        let details = facts.iter().map(|(_, value)| value.clone()).collect();
        facts.insert(0, (msg!(report_result), result.clone()));
        let is_reinstated = untold
            .approval
            .as_ref()
            .is_some_and(|it| it.requested == "LOAN_REINSTATED" && it.act == "APPROVAL_GRANTED");
        facts.extend(is_reinstated.then(|| (msg!(ui_untold_what), msg!(ui_untold_reinstated))));
        facts.extend(at.map(|at| (msg!(report_time), Message::verbatim(staff.locale.time(at)))));
        Self {
            result,
            at,
            facts,
            details,
        }
    }
}
