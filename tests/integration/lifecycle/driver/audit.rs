//! Sensitive operations leave an audit entry, although the driver names no person.

use interlock_wire::v1;
use interlock_wire::v1::review_client::ReviewClient;

use super::{Answer, Check, Driver, Op};

impl Driver<'_> {
    pub(super) async fn check_audit(&self, answer: Answer) -> tonic::Result<()> {
        let (lender, act) = match (self.op, answer) {
            _ if self.cluster.target.is_released => return Ok(()),
            (Op::Prove(at, _), _) => (at, "EXPORT"),
            (Op::Dispute(_, at), Answer::Done)
            | (Op::DisputeActivity(at, _), Answer::Disputed(1..)) => (at, "DISPUTE"),
            (Op::Resolve(loan, _) | Op::ResolveActivity(loan, _), Answer::Done) => {
                (loan.0, "RESOLVE")
            }
            (Op::Recall(at), _) => (at, "RECALL"),
            _ => return Ok(()),
        };
        let request = v1::ListAuditRequest { from: 1, limit: 1_000 };
        let log = ReviewClient::new(self.cluster.channel(lender)).list_audit(request).await?;
        let last = log.get_ref().entries.last().map(|entry| &*entry.act);
        self.compare(
            Check::Audit,
            format!("the last audit entry at {lender:?}"),
            &last,
            &Some(act),
        );
        Ok(())
    }
}
