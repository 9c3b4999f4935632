//! A policy and the charter's limits as tables of plain words.
//!
//! Every struct is destructured without `..`, so a new field does not compile until it is worded here.

use std::collections::{BTreeMap, BTreeSet};

use interlock_client::explanation::{duration, percent};
use interlock_i18n::{Language, Message, msg};
use interlock_record::{ActivityKind, CureKind, IdType, Measure, MemberId, Reason, Severity, Span};
use interlock_rules::charter::{Charter, Limits};
use interlock_rules::policy::{
    ActivityRule, Confirm, CurePolicy, CureScope, DecayStep, MeasurePolicy, PeerReceipts, Policy,
    ReasonPolicy, Rule,
};

use super::table::{Row, Table};
use crate::words::{self, items};

/// Words `policy`, with the limits and members' names of `charter`.
pub(super) fn tables(policy: &Policy, charter: &Charter) -> Vec<Table> {
    let Policy {
        version,
        notice_delay,
        issuer_cap,
        witness_points,
        exit_percent,
        skin_in_game,
        peer_receipts,
        peers,
        groups,
        dispute_deadline,
        dispute_rest,
        default_trust,
        trust,
        id_type_ceilings,
        reasons,
        overdue_days: _, // Through `Policy::overdue_range`.
        measures,
        cures,
        activities,
        release_k,
    } = policy;

    let ceiling = if *skin_in_game {
        msg!(ui_policy_skin_in_game)
    } else {
        msg!(ui_policy_no_skin_in_game)
    };
    let adding = vec![
        Row::fact(msg!(ui_policy_formula_label), [msg!(ui_policy_formula)]),
        Row::fact(msg!(ui_policy_cases_label), [cases(policy)]),
        Row::fact(
            msg!(ui_policy_cap_label),
            [msg!(ui_policy_cap, points = issuer_cap)],
        ),
        Row::fact(
            msg!(ui_policy_witness_label),
            [msg!(ui_policy_witness, points = witness_points)],
        ),
        Row::fact(msg!(ui_policy_groups_label), affiliates(groups, charter)),
        Row::fact(
            msg!(ui_policy_trust_label),
            weights(*default_trust, trust, charter),
        ),
        Row::fact(msg!(ui_policy_skin_label), [ceiling]),
        Row::fact(
            msg!(ui_policy_id_types_label),
            identifiers(id_type_ceilings),
        ),
        Row::fact(
            msg!(ui_policy_receipts_label),
            [receipts(*peer_receipts, peers, charter)],
        ),
    ];

    let disputes = [
        Row::fact(
            msg!(ui_policy_deadline_label),
            [msg!(
                ui_policy_deadline,
                period = duration(*dispute_deadline)
            )],
        ),
        Row::fact(
            msg!(ui_policy_rest_label),
            [msg!(ui_policy_rest, period = duration(*dispute_rest))],
        ),
        Row::fact(msg!(ui_policy_dispute_scope_label), dispute_scope(policy)),
    ];
    let disputes = disputes.into_iter().chain(cures.iter().map(cure)).collect();

    let mut limits = limit_rows(charter.limits);
    limits.push(Row::fact(
        msg!(ui_policy_release_label),
        [msg!(ui_policy_release, count = *release_k)],
    ));
    let format = msg!(ui_policy_format, version, rules = charter.rules);
    limits.push(Row::fact(msg!(ui_policy_format_label), [format]));

    vec![
        measure_table(policy, measures, *exit_percent, *notice_delay),
        reason_table(reasons),
        severity_table(policy),
        Table::facts("points", msg!(ui_policy_points_title), adding),
        Table::facts(
            "activity",
            msg!(ui_policy_activity_title),
            activity_rows(policy, activities),
        ),
        Table::facts("disputes", msg!(ui_policy_disputes_title), disputes),
        Table::facts("limits", msg!(ui_policy_limits_title), limits),
    ]
}

fn measure_table(
    policy: &Policy,
    measures: &BTreeMap<Measure, MeasurePolicy>,
    exit_percent: u64,
    notice_delay: Span,
) -> Table {
    let row = |measure: &Measure| {
        // `confirm` is read through `Policy::confirm_of`, which knows that CLOSE always waits.
        let rules = measures
            .get(measure)
            .map_or(&[][..], |MeasurePolicy { confirm: _, rules }| rules);
        let mut begins: Vec<Message> = rules.iter().map(entry).collect();
        let mut ends: Vec<Message> = rules.iter().map(|rule| exit(rule, exit_percent)).collect();
        if policy
            .activities
            .iter()
            .any(|rule| rule.measure == *measure)
        {
            begins.push(msg!(ui_policy_begins_activity));
            ends.push(msg!(ui_policy_ends_activity));
        }
        let begins = alternatives(begins, |text| msg!(ui_policy_or, text = *text));

        let effect = match policy.confirm_of(*measure) {
            Confirm::Auto => msg!(ui_policy_automatic),
            Confirm::Manual => msg!(ui_policy_manual),
        };
        let cells = vec![
            or_else(begins, msg!(ui_policy_no_rule)),
            alternatives(ends, |text| msg!(ui_policy_and, text = *text)),
            vec![effect],
        ];
        Row {
            label: words::measure(*measure),
            measure: Some(*measure),
            cells,
        }
    };

    Table {
        id: "measures",
        title: msg!(ui_policy_measures_title),
        point_columns: 0,
        heading: msg!(ui_policy_measure),
        columns: vec![
            msg!(ui_policy_begins),
            msg!(ui_policy_ends),
            msg!(ui_policy_effect),
        ],
        rows: Measure::ALL
            .iter()
            .filter(|it| **it > Measure::None)
            .map(row)
            .collect(),
        notes: vec![
            Row::fact(
                msg!(ui_policy_notice_label),
                [msg!(ui_policy_notice, period = duration(notice_delay))],
            ),
            Row::fact(
                msg!(ui_policy_exit_label),
                [msg!(ui_policy_exit, percent = exit_percent)],
            ),
        ],
    }
}

/// Puts a conjunction before every line but the first.
fn alternatives(mut lines: Vec<Message>, join: impl Fn(&Message) -> Message) -> Vec<Message> {
    for line in lines.iter_mut().skip(1) {
        *line = join(line);
    }
    lines
}

fn entry(rule: &Rule) -> Message {
    let Rule {
        points,
        issuers,
        peer_permille,
    } = *rule;
    let parts = [
        (points > 0).then(|| msg!(ui_policy_needs_points, points)),
        (issuers > 0).then(|| msg!(ui_policy_needs_witnesses, count = issuers)),
        (peer_permille > 0).then(|| msg!(ui_policy_needs_peers, percent = percent(peer_permille))),
    ];
    Message::list(parts.into_iter().flatten(), msg!(ui_policy_all_of))
        .expect("a rule has a threshold")
}

fn exit(rule: &Rule, exit_percent: u64) -> Message {
    let Rule {
        points,
        issuers,
        peer_permille,
    } = *rule;
    let parts = [
        (points > 0).then(|| {
            msg!(
                ui_policy_below_points,
                points = rule.exit_points(exit_percent)
            )
        }),
        (issuers > 0).then(|| msg!(ui_policy_below_witnesses, count = issuers)),
        (peer_permille > 0).then(|| msg!(ui_policy_below_peers, percent = percent(peer_permille))),
    ];
    Message::list(parts.into_iter().flatten(), msg!(ui_policy_any_of))
        .expect("a rule has a threshold")
}

fn reason_table(reasons: &BTreeMap<Reason, ReasonPolicy>) -> Table {
    let row = |(reason, policy): (&Reason, &ReasonPolicy)| {
        // `criteria` are in the table of severities.
        let ReasonPolicy {
            points,
            max_life,
            ceiling,
            propagates,
            disputed_ceiling,
            decay,
            criteria: _,
        } = policy;
        let step = |DecayStep { after, percent }: &DecayStep| {
            msg!(ui_policy_decay_step, percent, period = duration(*after))
        };
        let expiry = msg!(ui_policy_expires, period = duration(*max_life));

        let mut most = vec![words::ceiling(ceiling)];
        most.extend((!propagates).then(|| msg!(ui_policy_own_only)));
        let mut cells: Vec<_> = points
            .iter()
            .map(|points| vec![Message::verbatim(points.to_string())])
            .collect();
        cells.push(decay.iter().map(step).chain([expiry]).collect());
        cells.extend([most, vec![words::ceiling(disputed_ceiling.min(ceiling))]]);
        Row::new(words::reason(reason), cells)
    };

    let undefined = Reason::ALL.iter().filter(|it| !reasons.contains_key(it));
    let undefined = items(undefined.map(words::reason));
    let undefined = undefined.map(|reasons| msg!(ui_policy_undefined, reasons));
    let more = [
        msg!(ui_policy_decay),
        msg!(ui_policy_ceiling),
        msg!(ui_policy_disputed_ceiling),
    ];
    Table {
        id: "reasons",
        title: msg!(ui_policy_reasons_title),
        point_columns: Severity::ALL.len(),
        heading: msg!(ui_policy_reason),
        columns: Severity::ALL
            .iter()
            .map(words::severity)
            .chain(more)
            .collect(),
        rows: reasons.iter().map(row).collect(),
        notes: undefined
            .into_iter()
            .map(|it| Row::fact(msg!(ui_policy_undefined_label), [it]))
            .collect(),
    }
}

fn severity_table(policy: &Policy) -> Table {
    let days = |severity: &Severity| match policy.overdue_range(*severity) {
        (first, Some(last)) => vec![msg!(ui_policy_days_between, first, last)],
        (first, None) => vec![msg!(ui_policy_days_from, first)],
    };
    let cells = Severity::ALL.iter().map(days).collect();
    let mut rows = vec![Row::new(msg!(ui_policy_days_label), cells)];

    for (reason, ReasonPolicy { criteria, .. }) in &policy.reasons {
        let cell = |severity: &Severity| {
            criteria
                .get(severity)
                .map(|text| criterion(*reason, *severity, text))
                .into_iter()
                .collect()
        };
        let cells = Severity::ALL.iter().map(cell).collect();
        if !criteria.is_empty() {
            rows.push(Row::new(words::reason(reason), cells));
        }
    }

    Table {
        id: "severities",
        title: msg!(ui_policy_severities_title),
        point_columns: 0,
        heading: msg!(ui_policy_reason),
        columns: Severity::ALL.iter().map(words::severity).collect(),
        rows,
        notes: Vec::new(),
    }
}

fn cases(policy: &Policy) -> Message {
    if policy.has_cases() {
        msg!(ui_policy_cases)
    } else {
        msg!(ui_policy_no_cases)
    }
}

fn name(member: MemberId, charter: &Charter) -> Message {
    let named = charter
        .members
        .get(&member)
        .map(|it| it.name.clone())
        .filter(|it| !it.is_empty());
    Message::verbatim(named.unwrap_or_else(|| member.to_string()))
}

fn affiliates(groups: &[BTreeSet<MemberId>], charter: &Charter) -> Vec<Message> {
    let shared = groups.iter().filter(|group| group.len() > 1);
    let names = shared.filter_map(|group| items(group.iter().map(|it| name(*it, charter))));
    or_else(
        names.map(|members| msg!(ui_policy_group, members)),
        msg!(ui_policy_no_groups),
    )
}

fn weights(default: u64, trust: &BTreeMap<MemberId, u64>, charter: &Charter) -> Vec<Message> {
    let named = trust
        .iter()
        .map(|(member, percent)| msg!(ui_policy_trust, member = name(*member, charter), percent));
    let rest = if trust.is_empty() {
        msg!(ui_policy_trust_all, percent = default)
    } else {
        msg!(ui_policy_trust_others, percent = default)
    };
    named.chain([rest]).collect()
}

/// A consortium's own text is shown as it is. That of the sample policy is translated.
fn criterion(reason: Reason, severity: Severity, text: &str) -> Message {
    let sample = msg!(
        ui_policy_sample_criterion,
        key = format!("{reason}_{severity}")
    );
    if sample.text(Language::English) == text {
        sample
    } else {
        Message::verbatim(text)
    }
}

fn identifiers(ceilings: &BTreeMap<IdType, Measure>) -> Vec<Message> {
    let line = |(id_type, measure): (&IdType, &Measure)| {
        msg!(
            ui_policy_id_type,
            id_type = msg!(report_id_type, id_type),
            measure = words::ceiling(measure)
        )
    };
    or_else(ceilings.iter().map(line), msg!(ui_policy_no_id_types))
}

fn receipts(receipts: PeerReceipts, peers: &BTreeSet<MemberId>, charter: &Charter) -> Message {
    match receipts {
        PeerReceipts::Ignore => msg!(ui_policy_receipts_ignored),
        PeerReceipts::Count => {
            msg!(
                ui_policy_receipts_counted,
                members = items(peers.iter().map(|it| name(*it, charter)))
            )
        }
    }
}

fn activity_rows(policy: &Policy, rules: &[ActivityRule]) -> Vec<Row> {
    let lines = |wanted| {
        let line = |&ActivityRule {
                        kind,
                        within,
                        lenders,
                        measure,
                    }| {
            let period = duration(within);
            let measure = words::measure(measure);
            (kind == wanted).then(|| match kind {
                ActivityKind::Applied => msg!(ui_policy_applied, lenders, period, measure),
                ActivityKind::Granted => msg!(ui_policy_granted, lenders, period, measure),
            })
        };
        or_else(rules.iter().filter_map(line), msg!(ui_policy_no_activity))
    };
    let counting = if policy.counts_lender_once() {
        msg!(ui_policy_lender_once)
    } else {
        msg!(ui_policy_lender_per_journey)
    };
    vec![
        Row::fact(msg!(ui_policy_applied_label), lines(ActivityKind::Applied)),
        Row::fact(msg!(ui_policy_granted_label), lines(ActivityKind::Granted)),
        Row::fact(msg!(ui_policy_counting_label), [counting]),
    ]
}

fn dispute_scope(policy: &Policy) -> [Message; 2] {
    [
        if policy.has_case_disputes() {
            msg!(ui_policy_dispute_one)
        } else {
            msg!(ui_policy_dispute_all)
        },
        if policy.own_disputes() {
            msg!(ui_policy_dispute_anywhere)
        } else {
            msg!(ui_policy_dispute_elsewhere)
        },
    ]
}

fn cure(
    (
        kind,
        CurePolicy {
            reasons,
            scope,
            percent,
        },
    ): (&CureKind, &CurePolicy),
) -> Row {
    let line = items(reasons.iter().map(words::reason)).map(|reasons| match scope {
        CureScope::Own if *percent == 0 => msg!(ui_policy_cure_ends_own, reasons),
        CureScope::Any if *percent == 0 => msg!(ui_policy_cure_ends_any, reasons),
        CureScope::Own => msg!(ui_policy_cure_own, reasons, percent),
        CureScope::Any => msg!(ui_policy_cure_any, reasons, percent),
    });
    Row::fact(msg!(report_cure, kind), line)
}

fn limit_rows(limits: Limits) -> Vec<Row> {
    let Limits {
        max_clock_skew,
        min_keep,
        retention,
        statements_a_day,
        disputes_a_day,
    } = limits;
    let daily = [
        msg!(
            ui_policy_daily_statements,
            count = words::number(statements_a_day)
        ),
        msg!(
            ui_policy_daily_disputes,
            count = words::number(disputes_a_day)
        ),
    ];
    let kept = [
        msg!(ui_policy_retention, period = duration(retention)),
        msg!(ui_policy_min_keep, period = duration(min_keep)),
    ];
    vec![
        Row::fact(msg!(ui_policy_daily_label), daily),
        Row::fact(msg!(ui_policy_retention_label), kept),
        Row::fact(
            msg!(ui_policy_skew_label),
            [msg!(ui_policy_skew, period = duration(max_clock_skew))],
        ),
    ]
}

fn or_else(lines: impl IntoIterator<Item = Message>, empty: Message) -> Vec<Message> {
    let lines = Vec::from_iter(lines);
    if lines.is_empty() { vec![empty] } else { lines }
}
