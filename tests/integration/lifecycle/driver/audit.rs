//! Sensitive operations leave an audit entry, although the driver names no person.

use interlock_wire::v1;
use interlock_wire::v1::review_client::ReviewClient;

use super::{Answer, Check, Driver, Lender, Op};

impl Driver<'_> {
    pub(super) async fn check_audit(&self, answer: Answer) -> tonic::Result<()> {
        let (lender, act) = match (self.op, answer) {
            (Op::Prove(at, who), _) => {
                self.check_last_audit_entry(at, "EXPORT").await?;
                return self.check_reports(at, who).await;
            }
            (Op::Dispute(_, at) | Op::Disown(_, at) | Op::ClaimRepaid(_, at), Answer::Done)
            | (Op::DisputeActivity(at, _), Answer::Disputed(1..)) => (at, "DISPUTE"),
            (Op::Resolve(loan, _) | Op::ResolveActivity(loan, _), Answer::Done) => {
                (loan.0, "RESOLVE")
            }
            (Op::Recall(at), _) => (at, "RECALL"),
            _ => return Ok(()),
        };
        self.check_last_audit_entry(lender, act).await
    }

    pub(super) async fn audit_log(&self, lender: Lender) -> tonic::Result<Vec<v1::AuditEntry>> {
        let request = v1::ListAuditRequest {
            from: 1,
            limit: 1_000,
        };
        Ok(ReviewClient::new(self.channel(lender))
            .list_audit(request)
            .await?
            .into_inner()
            .entries)
    }

    pub(super) async fn check_last_audit_entry(
        &self,
        lender: Lender,
        act: &str,
    ) -> tonic::Result<()> {
        let log = self.audit_log(lender).await?;
        // The driver owns the socket, so its writes pass without approval, and the log says so after each.
        let mut acts = log.iter().map(|entry| &*entry.act);
        let last = acts.rfind(|it| *it != "APPROVAL_BYPASSED");
        self.compare(
            Check::Audit,
            format!("the last audit entry at {lender:?}"),
            &last,
            &Some(act),
        );
        let filter = Some(v1::AuditFilter {
            act: act.to_owned(),
            ..Default::default()
        });
        let request = v1::SearchAuditRequest {
            filter,
            limit: 1_000,
            ..Default::default()
        };
        let found = self
            .casework(lender)
            .search_audit(request)
            .await?
            .into_inner()
            .entries;
        let got: Vec<_> = found.iter().map(|it| it.number).collect();
        let matching = log.iter().rev().filter(|it| it.act == act);
        let expected: Vec<_> = matching.map(|it| it.number).collect();
        self.compare(
            Check::Audit,
            format!("the search for {act} at {lender:?}"),
            &got,
            &expected,
        );
        Ok(())
    }
}
