//! The metrics of a node that uses a counter.

use interlock_node_transport::metrics::MetricsBuilder;
use interlock_wire::v1::CounterStatus;

pub(super) fn register(status: &CounterStatus, to: &mut MetricsBuilder) {
    let is_up = status.problem.is_empty();
    to.condition("counter_up", "1 while this node can use the counter", is_up);
    to.gauge(
        "counter_unsent_writes",
        "Writes waiting to be sent to the counter",
        status.unsent,
    );
    to.counter(
        "counter_dropped_copies",
        "Responses of the counter that could not be stored, and are fetched again",
        status.dropped_copies,
    );
    to.condition(
        "counter_resending",
        "1 while this member resends entries that the counter has lost",
        status.resending,
    );
    to.counter(
        "counter_resent_entries",
        "Entries sent to the counter again",
        status.resent_entries,
    );
    if is_up {
        to.gauge(
            "counter_budget",
            "Identifiers that this member may ask about per day; absent if unknown",
            status.budget,
        );
        to.gauge(
            "counter_budget_used",
            "Identifiers asked about since midnight UTC; absent if unknown",
            status.used,
        );
    }
}
