//! The metrics of a node that uses a counter.

use interlock_node_transport::metrics::MetricsBuilder;
use interlock_wire::v1::CounterStatus;

pub(super) fn register(status: &CounterStatus, to: &mut MetricsBuilder) {
    let is_up = status.problem.is_empty();
    to.gauge(
        "counter_up",
        "1 while this node can use the counter",
        is_up.into(),
    );
    to.gauge(
        "counter_unsent_writes",
        "Writes waiting to be sent to the counter",
        status.unsent,
    );
    let help = "Responses of the counter that could not be stored, and are fetched again";
    to.counter("counter_dropped_copies", help, status.dropped_copies);
    let help = "1 while this member resends entries that the counter has lost";
    to.gauge("counter_resending", help, status.resending.into());
    let help = "Entries sent to the counter again";
    to.counter("counter_resent_entries", help, status.resent_entries);
    if is_up {
        let help = "Identifiers that this member may ask about per day; absent if unknown";
        to.gauge("counter_budget", help, status.budget);
        let help = "Identifiers asked about since midnight UTC; absent if unknown";
        to.gauge("counter_budget_used", help, status.used);
    }
}
