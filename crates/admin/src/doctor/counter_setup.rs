//! Whether the charter, the other members and the counter's instances agree with this node.

use interlock_i18n::{Message, msg};
use interlock_rules::charter::CounterTerms;
use interlock_wire::v1;

use super::finding::{Finding, see};
use super::site::Site;
use crate::chain::Chain;
use crate::clock::now;
use crate::manual;
use crate::times::LocalTime;

pub(super) fn check(
    chain: &Chain,
    site: &Site<'_>,
    status: &v1::GetStatusResponse,
    findings: &mut Vec<Finding>,
) {
    findings.extend(compare_with_charter(chain.charters.counter(), status));
    if status.awaits_activity_move {
        let fix = Message::verbatim(site.ask("activity switch"));
        findings.push(Finding::warning(
            "ACTIVITY_MOVE",
            msg!(doctor_activity_unmoved),
            msg!(doctor_counts_partial_why),
            fix,
        ));
    } else if status.counts_partial {
        findings.push(Finding::warning(
            "COUNTS_PARTIAL",
            msg!(doctor_counts_partial),
            msg!(doctor_counts_partial_why),
            see(manual::COUNTER_IN_CHARTER),
        ));
    }

    let usable = status.counter.as_ref().filter(|it| it.problem.is_empty());
    if usable.is_some_and(|it| !it.keeps_history) {
        findings.push(Finding::note(
            "COUNTER_HISTORY",
            msg!(doctor_counter_cannot_recover),
            msg!(doctor_counter_cannot_recover_why),
            msg!(doctor_counter_cannot_recover_fix),
        ));
    }

    // A counter that cannot be used at all has a finding of its own.
    if !site.config.local.simulated && status.counter.iter().all(|it| it.problem.is_empty()) {
        findings.extend(
            status
                .configured_counter
                .iter()
                .flat_map(|it| &it.instances)
                .map(instance),
        );
    }
}

fn compare_with_charter(
    terms: Option<CounterTerms>,
    status: &v1::GetStatusResponse,
) -> Option<Finding> {
    const CHECK: &str = "COUNTER_CHARTER";
    let configured = status.configured_counter.as_ref();
    let fix = see(manual::COUNTER_IN_CHARTER);
    let Some(terms) = terms else {
        if status.counter.is_none() {
            return configured.map(|_| Finding::good(CHECK, msg!(doctor_counter_waits)));
        }
        return Some(Finding::note(
            CHECK,
            msg!(doctor_counter_unnamed),
            msg!(doctor_counter_unnamed_why),
            fix,
        ));
    };
    let from = LocalTime(terms.from).to_string();
    if terms.from > now() && configured.is_none_or(|it| it.key_check != terms.key_check.0) {
        return Some(Finding::warning(
            CHECK,
            msg!(doctor_counter_unprepared, from),
            msg!(doctor_counter_unprepared_why),
            fix,
        ));
    }
    status
        .counter
        .is_none()
        .then(|| Finding::good(CHECK, msg!(doctor_counter_starts, from)))
}

fn instance(instance: &v1::CounterInstance) -> Finding {
    const CHECK: &str = "COUNTER_INSTANCES";
    let address = instance.address.as_str();
    if instance.problem.is_empty() {
        return Finding::good(CHECK, msg!(doctor_counter_instance_up, address));
    }
    Finding::warning(
        CHECK,
        msg!(doctor_counter_instance_down, address),
        msg!(doctor_instance_why),
        see(manual::COUNTER_UNUSABLE),
    )
    .saying(&instance.problem)
}
