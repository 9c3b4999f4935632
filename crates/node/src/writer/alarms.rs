//! Logs the results of a step that need an operator's attention.

use interlock_engine::ledger::rows::CountersRow;
use interlock_engine::replica::Replica;
use interlock_types::claims::MissingHead;
use interlock_types::loss::LossRow;

/// Operators filter logs by this target.
const TARGET: &str = "interlock_node::writer";

/// Logs which record keeps the node from signing, once a member has shown it.
pub(super) fn log_missing_head(replica: &Replica) {
    if let Some(MissingHead {
        head,
        shown_by: Some(member),
        ledger_ends,
    }) = replica.missing_head()
    {
        tracing::warn!(
            target: TARGET,
            %member,
            sequence = head.sequence,
            record = %head.id,
            ledger_ends,
            "a member has a record of this node's feed that is missing here: nothing is signed until it has arrived"
        );
    }
}

/// Logs that another process signs with this node's key.
pub(super) fn log_shared_key(replica: &Replica) {
    if let Some(head) = replica.signed_elsewhere() {
        tracing::error!(
            target: TARGET,
            sequence = head.sequence,
            record = %head.id,
            "another process signs with this node's key: this one signs nothing any more. Stop one of the two, then restart the other"
        );
    }
}

/// Logs a loss that a step has found.
pub(super) fn log_new_loss(before: Option<LossRow>, after: Option<LossRow>) {
    let degrades = |loss: Option<LossRow>| loss.is_some_and(|it| it.degrades);
    if degrades(after) && !degrades(before) {
        tracing::error!(
            target: TARGET,
            "members have returned records of this node's feed, so the store has lost commits: `interlock node status` names the period and the data"
        );
    }
}

/// Logs what an operator must not miss in the journal.
pub(super) fn log_alarms(before: CountersRow, after: CountersRow) {
    if after.held > before.held {
        let records = after.held - before.held;
        tracing::warn!(
            target: TARGET,
            records,
            "the breaker tripped: records are held until other groups accept them"
        );
    }
    if after.late_bursts > before.late_bursts {
        tracing::warn!(
            target: TARGET,
            "many flags of one feed came much later than their time: see the journal's LATE_BURST entry"
        );
    }
    if after.equivocations > before.equivocations {
        tracing::error!(
            target: TARGET,
            "a feed has two records with the same sequence number: see the journal's EQUIVOCATION entry"
        );
    }
}
