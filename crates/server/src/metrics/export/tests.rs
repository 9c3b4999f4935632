//! The endpoint and its documentation agree, and nothing in it can name a subject.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::ledger::rows::{CountersRow, CustomerCountsRow};
use interlock_engine::replica::{
    BrakeState, ClockSample, ClockStatus, PeerView, QuotaUse, Withholding, WithholdingSign,
};
use interlock_node::peers::admission::AccountView;
use interlock_node_transport::system::clock::now;
use interlock_record::{MemberId, Span};
use interlock_rules::charter::{Charter, Charters};
use interlock_test_support::manual;
use interlock_trials::consortium::{Consortium, Shape};
use interlock_types::loss::LossRow;
use interlock_wire::v1::{
    Absence, ClusterNode, ReportingStatus, SilentMember, Token, UnprotectedCondition,
};

use super::*;
use crate::metrics::review_backlog::ReviewBacklog;

/// The part of a scrape that a standby lacks.
fn leader() -> LeaderScrape {
    let member: MemberId = "mallory".parse().expect("a member id");
    let feed = interlock_record::FeedId {
        member,
        number: interlock_record::FeedNumber(1),
    };
    let peer = PeerView {
        charter_version: None,
        known_charters: None,
        member,
        dialled: true,
        heard: false,
        heard_at: None,
        behind: 7,
        refused: 1,
        has_left: false,
    };
    let withholding = Withholding {
        member,
        lag_records: 3,
        lag_since: Some(now()),
        lag_feed: Some(feed),
        undelivered: 2,
        hidden: vec![feed],
        signs: vec![WithholdingSign::HiddenFeed],
    };
    let account = AccountView {
        standing: "SHUT",
        left: None,
        overdrawn: Some("REFUSED_FRAMES"),
        pauses: 6,
        shut_outs: 1,
        refused: vec![("BAD_SIGNATURE", 21)],
    };
    LeaderScrape {
        absence: Absence {
            blocks_votes: true,
            ..Absence::default()
        },
        open_drafts: 0,
        unavailable_statements: 0,
        report: Arc::new(Report {
            due: None,
            horizon: now(),
            heads: Vec::new(),
            peers: vec![peer],
            counters: CountersRow {
                arrivals: 5,
                statements: 9,
                last_equivocation_at: Some(1_000_000),
                ..CountersRow::default()
            },
            subjects: vec![0, 4],
            not_signing: None,
            has_own_records: true,
            awaits_answers: false,
            missing_head: None,
            awaited_members: Vec::new(),
            withholding: vec![withholding],
            late_feeds: vec![feed],
            quota: Some(QuotaUse {
                flags: 500,
                window: Span::from_secs(3_600),
                used: 12,
            }),
            customers: CustomerCountsRow {
                by_epoch: BTreeMap::from([(1, 3)]),
                cohorts: Vec::new(),
            },
            brake: BrakeState::default(),
            loss: Some(LossRow::of_restore(0, 1)),
            unreadable_charter: None,
            missing_statements: 0,
            pending_erasures: 0,
            clock: ClockStatus {
                ahead: Some(-1_500_000),
                ..ClockStatus::default()
            },
            clocks: vec![(
                member,
                ClockSample {
                    ahead: 2_000,
                    round_trip: Span::ZERO,
                },
            )],
        }),
        charters: charters(),
        accounts: vec![(member, account)],
        refusals: vec![("BAD_SIGNATURE", 21)],
        waiting: vec![(member, 4)],
        can_sign: true,
        queued: 1,
        expected_wait: std::time::Duration::from_millis(1_500),
        refused_writes: 7,
        timers_due: 2,
        backlog: ReviewBacklog {
            waiting: 6,
            oldest: Time::from_micros(1_800_000_000_999_999),
            disputes: 2,
            approvals: 3,
            dispute_timeout: Time::from_micros(1_850_000_000_000_000),
            deadline: Time::from_micros(1_900_000_000_000_000),
        },
        reporting: Some(reporting()),
        unprotected: vec![UnprotectedCondition {
            code: "REFUSED_REPORTS".to_owned(),
            count: 10,
            ..Default::default()
        }],
        tokens: vec![Token {
            name: "loans".to_owned(),
            expires_at: Time::from_micros(1_950_000_000_000_000).map(interlock_wire::timestamp),
            ..Default::default()
        }],
        at: now(),
    }
}

fn charters() -> Arc<Charters> {
    Arc::new(Charters::first(Charter::clone(
        &Consortium::new(&Shape::default()).charter,
    )))
}

fn reporting() -> ReportingStatus {
    let silent = SilentMember {
        member: "mallory".to_owned(),
        last_flag_at: None,
        unpaid_flags: 9,
    };
    ReportingStatus {
        stale_loans: 4,
        silent_members: vec![silent],
        ..Default::default()
    }
}

fn cluster() -> ClusterStatus {
    let node = |name: &str, eligible, seconds| ClusterNode {
        name: name.to_owned(),
        eligible,
        last_seen: Some(prost_types::Duration { seconds, nanos: 0 }),
        ..Default::default()
    };
    ClusterStatus {
        id: vec![0xab; 16],
        node: "a".to_owned(),
        is_leader: true,
        leader: "a".to_owned(),
        term: 3,
        lag: Some(prost_types::Duration {
            seconds: 1,
            nanos: 500_000_000,
        }),
        synchronous_replication: Some(false),
        nodes: vec![
            node("a", true, 0),
            node("b", true, 1),
            node("c", false, 1),
            node("d", true, 10),
        ],
        ..Default::default()
    }
}

/// A scrape with a value for every metric.
fn full() -> String {
    scrape(Some(leader()), Some(cluster()))
}

fn scrape(leading: Option<LeaderScrape>, cluster: Option<ClusterStatus>) -> String {
    let scrape = Scrape {
        report: leader().report,
        verdict: Verdict::default(),
        calls: vec![(("Lookup", "loans".to_owned(), "OK"), 34)],
        durations: CallDurations::default(),
        lookup_log: LookupLogState {
            waiting: 3,
            missing: 8,
        },
        checks: interlock_node::checks::CheckCounts {
            stored: 9,
            dropped: 2,
        },
        store_bytes: 1_000,
        disk: DiskSpace {
            free: 10_000,
            total: 20_000,
            state: DiskState::Enough,
        },
        certificate_ends: Time::from_micros(2_000_000_000_000_000),
        last_backup: None,
        leader: leading,
        cluster,
        counter: Some(CounterStatus::default()),
    };
    let meters = WriterMeters::default();
    meters.stepped(std::time::Duration::from_millis(3));
    scrape
        .durations
        .observe("Lookup", std::time::Duration::from_millis(3));
    scrape.text(&meters).expect("text")
}

#[test]
fn every_metric_is_in_the_manual() {
    let standby = scrape(None, Some(cluster()));
    let single = scrape(Some(leader()), None);
    let table = manual::metrics_table(&full(), |name| {
        let is_in = |scrape: &str| scrape.contains(&format!("# TYPE {name} "));
        match (is_in(&standby), is_in(&single)) {
            (true, true) => "",
            (true, false) => ", cluster",
            (false, _) => ", leader",
        }
    });
    manual::assert_generated("reference/metrics.md", "node", &table);
}

#[test]
fn values_and_labels_are_as_they_should_be() {
    let text = full();
    let lines: BTreeSet<&str> = text.lines().collect();
    for line in [
        "interlock_records_total 5",
        "interlock_unprotected{condition=\"REFUSED_REPORTS\"} 10",
        "interlock_unprotected{condition=\"BACKUP\"} 0",
        "interlock_token_end_timestamp_seconds{token=\"loans\"} 1950000000",
        "interlock_api_call_seconds_count{method=\"Lookup\"} 1",
        "interlock_absence_blocks{kind=\"VOTES\"} 1",
        "interlock_absence_blocks{kind=\"ERASURES\"} 0",
        "interlock_statements_total 9",
        "interlock_store_bytes 1000",
        "interlock_refusals_total{reason=\"BAD_SIGNATURE\"} 21",
        "interlock_api_calls_total{method=\"Lookup\",token=\"loans\",code=\"OK\"} 34",
        "interlock_peer_refusals_total{peer=\"mallory\",reason=\"BAD_SIGNATURE\"} 21",
        "interlock_peer_standing{peer=\"mallory\",standing=\"SHUT\"} 1",
        "interlock_peer_standing{peer=\"mallory\",standing=\"OPEN\"} 0",
        "interlock_peer_withholds{peer=\"mallory\",sign=\"HIDDEN_FEED\"} 1",
        "interlock_peer_waiting_frames{peer=\"mallory\"} 4",
        "interlock_writer_step_seconds_count 1",
        "interlock_writer_wait_seconds 1.5",
        "interlock_writer_refused_writes_total 7",
        "interlock_subjects{measure=\"OBSERVE\"} 4",
        "interlock_review_waiting 6",
        "interlock_approvals_pending 3",
        "interlock_review_oldest_timestamp_seconds 1800000000",
        "interlock_disputes_to_answer 2",
        "interlock_dispute_deadline_timestamp_seconds 1900000000",
        "interlock_api_certificate_end_timestamp_seconds 2000000000",
        "interlock_last_backup_timestamp_seconds 0",
        "interlock_cluster_elections_total 3",
        "interlock_cluster_lag_seconds 1.5",
        "interlock_cluster_database_up 1",
        "interlock_cluster_database_synchronous 0",
        "interlock_cluster_eligible_standbys 1",
    ] {
        assert!(lines.contains(line), "no {line} in\n{text}");
    }
    let labels = text
        .lines()
        .filter_map(|line| line.split_once('{'))
        .flat_map(|(_, rest)| {
            let labels = rest.split_once('}').map_or("", |(labels, _)| labels);
            labels
                .split(',')
                .filter_map(|label| label.split_once('='))
                .map(|(name, _)| name)
        });
    let known = [
        "cluster",
        "code",
        "condition",
        "kind",
        "le",
        "measure",
        "method",
        "node",
        "peer",
        "reason",
        "sign",
        "standing",
        "token",
    ];
    assert!(
        labels.into_iter().all(|label| known.contains(&label)),
        "{text}"
    );
}

const ALERTS: &str = include_str!("../../../../../node-config/alerts.yml");
const ALERT_CASES: &str = include_str!("../../../../../node-config/alerts-test.yml");
const DASHBOARD: &str = include_str!("../../../../../node-config/dashboard.json");

/// The names of metrics in a text.
fn named(text: &str) -> BTreeSet<&str> {
    let is_part = |letter: char| letter.is_ascii_alphanumeric() || letter == '_';
    text.split(|letter| !is_part(letter))
        .filter(|word| word.starts_with("interlock_"))
        .collect()
}

/// The values of a key in a file of YAML, one on each line.
fn values<'a>(yaml: &'a str, key: &'a str) -> impl Iterator<Item = &'a str> {
    yaml.lines()
        .filter_map(move |line| line.trim_start().strip_prefix(key))
        .map(str::trim)
}

#[test]
fn alerts_and_dashboard_use_metrics_that_a_node_has() {
    let text = full();
    // A histogram has three series, and its name is that of none.
    let samples = text.lines().filter(|line| !line.starts_with('#'));
    let samples: BTreeSet<&str> = samples
        .filter_map(|line| line.split(['{', ' ']).next())
        .collect();
    for (file, text) in [
        ("alerts", ALERTS),
        ("cases", ALERT_CASES),
        ("dashboard", DASHBOARD),
    ] {
        let names = named(text);
        assert!(names.len() > 10, "{file}: {names:?}");
        let unknown: Vec<_> = names.difference(&samples).collect();
        assert!(
            unknown.is_empty(),
            "{file} names what no node exports: {unknown:?}"
        );
    }
}

#[test]
fn every_alert_has_a_description_and_cases() {
    let alerts: Vec<&str> = values(ALERTS, "- alert:").collect();
    assert_eq!(values(ALERTS, "description:").count(), alerts.len());
    for alert in alerts {
        for case in [
            format!("alertname: {alert},"),
            format!("alertname=\"{alert}\""),
        ] {
            assert!(
                ALERT_CASES.contains(&case),
                "{alert} has no case with {case}"
            );
        }
    }
}

#[test]
fn every_runbook_is_a_heading_of_the_manual() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let runbooks: Vec<&str> = values(ALERTS, "runbook:").collect();
    assert_eq!(runbooks.len(), values(ALERTS, "- alert:").count());
    for runbook in runbooks {
        let (page, anchor) = runbook.split_once('#').expect("a page and a heading");
        let page = std::fs::read_to_string(root.join(page)).expect("the page is there");
        let headings = page.lines().filter(|line| line.starts_with('#'));
        let mut anchors = headings.map(|line| {
            let words = line
                .trim_start_matches('#')
                .trim()
                .to_lowercase()
                .replace(' ', "-");
            words.replace(
                |letter: char| !letter.is_alphanumeric() && letter != '-',
                "",
            )
        });
        assert!(anchors.any(|it| it == anchor), "no heading {runbook}");
    }
}
