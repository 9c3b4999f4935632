//! A play, written as an evidence file and evaluated by the engine alone, gives the same decisions.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use interlock_record::{Measure, MemberId, Statement, StatementId, Time};
use interlock_rules::evidence::jsonl::EvidenceFile;
use interlock_rules::policy::{Confirm, Policy};
use interlock_rules::timeline::{EvaluationContext, Perspective, timeline};
use interlock_sim::cascade::{Change, Play, Scenario, tag};

use crate::cascade::shipped;

/// A play as an evidence file.
fn file(scenario: &Scenario, play: &Play) -> String {
    let name = |id: &StatementId| format!("{id}");
    let names = |ids: &[StatementId]| {
        ids.iter()
            .map(|id| format!("{:?}", name(id)))
            .collect::<Vec<_>>()
            .join(",")
    };
    let case = |case_ref: Option<&str>| {
        case_ref.map_or(String::new(), |case| format!(r#","case":"{case}""#))
    };
    let mut released = BTreeSet::new();
    let mut text = String::new();
    for said in &play.lines {
        let (id, at, issuer) = (name(&said.id), said.at, scenario.member(said.platform));
        let line = match &said.statement {
            Statement::Flag(flag) => {
                let expires = flag
                    .expires_at
                    .map_or(String::new(), |at| format!(r#","expires_at":"{at}""#));
                let rule = flag
                    .rule_version
                    .as_ref()
                    .map_or(String::new(), |rule| format!(r#","rule_version":"{rule}""#));
                format!(
                    r#"{{"kind":"flag","id":"{id}","issuer":"{issuer}","subject":"{}","reason":"{}","severity":"{}","confidence":{},"applied_measure":"{}","time":"{at}","observed_at":"{}","id_type":"{}","derived_from":[{}],"held":{}{expires}{rule}{}}}"#,
                    flag.subject,
                    flag.reason,
                    flag.severity,
                    flag.confidence,
                    flag.applied_measure,
                    flag.observed_at,
                    flag.id_type,
                    names(&flag.derived_from),
                    said.held,
                    case(flag.case_ref.as_deref()),
                )
            }
            Statement::Withdraw(withdraw) => format!(
                r#"{{"kind":"withdraw","target":"{}","issuer":"{issuer}","cause":"{}","time":"{at}"}}"#,
                name(&withdraw.statement),
                withdraw.cause
            ),
            Statement::Recall(recall) => format!(
                r#"{{"kind":"recall","issuer":"{issuer}","from":null,"to":null,"reason":null,"rule_version":"{}","cause":"{}","time":"{at}"}}"#,
                recall.rule_version.as_deref().unwrap_or_default(),
                recall.cause
            ),
            Statement::Dispute(dispute) => format!(
                r#"{{"kind":"dispute","id":"{id}","flag":"{}","issuer":"{issuer}","time":"{at}"}}"#,
                name(&dispute.flag)
            ),
            Statement::Resolve(resolve) => format!(
                r#"{{"kind":"resolve","flag":"{}","issuer":"{issuer}","outcome":"{}","time":"{at}"}}"#,
                name(&resolve.flag),
                resolve.outcome
            ),
            Statement::Cure(cure) => format!(
                r#"{{"kind":"cure","id":"{id}","issuer":"{issuer}","subject":"{}","cure":"{}","time":"{at}"{}}}"#,
                cure.subject,
                cure.kind,
                case(cure.case_ref.as_deref())
            ),
            Statement::Release(_) => {
                // One line stands for the quorum's: the one that makes it.
                let flag = said.releases.expect("it names a record");
                if released.insert(flag) {
                    continue;
                }
                format!(
                    r#"{{"kind":"release","issuer":"{issuer}","flag":"{}","time":"{at}"}}"#,
                    name(&flag)
                )
            }
            Statement::Receipt(receipt) => format!(
                r#"{{"kind":"receipt","issuer":"{issuer}","subject":"{}","measure":"{}","caused_by":[{}],"time":"{at}"}}"#,
                receipt.subject,
                receipt.measure,
                names(&receipt.caused_by)
            ),
            other => panic!("no part of a plan: {}", other.kind()),
        };
        writeln!(text, "{line}").expect("written");
    }
    text
}

/// What a member applies, as long as nobody confirms what waits for a person.
fn applied(policy: &Policy, measure: Measure) -> Measure {
    let free =
        |lesser: &&Measure| **lesser <= measure && policy.confirm_of(**lesser) == Confirm::Auto;
    Measure::ALL
        .iter()
        .rev()
        .find(free)
        .copied()
        .unwrap_or(Measure::None)
}

fn check(scenario: &Scenario) -> usize {
    // An evidence file has no answers of people: here they refuse everything.
    let mut scenario = scenario.clone();
    scenario.review.confirms_true_ppm = 0;
    scenario.review.confirms_false_ppm = 0;
    let scenario = &scenario;
    let members: BTreeSet<MemberId> = (0..scenario.platforms.count)
        .map(|platform| scenario.member(platform))
        .collect();
    let play = Play::of(scenario, 3).expect("a world");
    let text = file(scenario, &play);
    let file = EvidenceFile::parse("play.jsonl", &text).unwrap_or_else(|error| panic!("{error}"));
    let subjects = file.subjects(&members);
    assert_eq!(subjects.len(), play.decided.len());
    // In an evidence file one line of a release stands for the quorum's.
    let policies = scenario.policies.map(|policy| Policy {
        release_k: 1,
        ..policy.clone()
    });
    let mut transitions = 0;
    for decided in &play.decided {
        let evidence = &subjects[&tag(decided.borrower).to_string()];
        let ask = |view: Perspective| {
            let setting = EvaluationContext {
                policies: &policies,
                members: &members,
                view,
            };
            let timeline = timeline(&setting, &evidence.evidence);
            let in_force = timeline.effective_changes(&policies);
            let in_force: Vec<(Time, Measure)> = in_force
                .into_iter()
                .filter(|(at, _)| *at <= play.end)
                .collect();
            (timeline, in_force)
        };
        let (timeline, in_force) = ask(Perspective::Consortium);
        let steps = timeline
            .transitions
            .iter()
            .filter(|step| step.at <= play.end);
        let announced: Vec<_> = steps
            .map(|step| {
                let because = step
                    .because
                    .iter()
                    .map(|index| evidence.ids.flags[*index].clone());
                (step.at, step.to, because.collect::<Vec<_>>())
            })
            .collect();
        let told = decided.announced.iter().map(|step| {
            let because = step.because.iter().map(ToString::to_string);
            (step.at, step.measure, because.collect::<Vec<_>>())
        });
        assert_eq!(
            told.collect::<Vec<_>>(),
            announced,
            "borrower {}",
            decided.borrower
        );
        let pairs = |changes: &[Change]| -> Vec<(Time, Measure)> {
            changes
                .iter()
                .map(|change| (change.at, change.measure))
                .collect()
        };
        assert_eq!(pairs(&decided.in_force), in_force);
        for (platform, told) in (0u32..).zip(&decided.applied) {
            let (_, in_force) = ask(Perspective::Member(scenario.member(platform)));
            let mut expected: Vec<(Time, Measure)> = in_force
                .into_iter()
                .map(|(at, measure)| (at, applied(policies.at(at), measure)))
                .collect();
            expected.dedup_by_key(|(_, measure)| *measure);
            assert_eq!(
                pairs(told),
                expected,
                "borrower {} at {platform}",
                decided.borrower
            );
        }
        transitions += announced.len();
    }
    transitions
}

#[test]
fn a_play_as_an_evidence_file_is_decided_alike() {
    for name in [
        "deserved-locks",
        "zeroed-after-settlement",
        "missed-payments",
        "frozen-account",
        "cut-after-repayment",
        "one-platform-fault",
    ] {
        let scenario = shipped(name, &["borrowers.count=1500"]);
        assert!(check(&scenario) > 20, "{name}");
    }
    let reviewed = [
        "borrowers.count=1500",
        "policy.measure.FREEZE.confirm=manual",
    ];
    assert!(check(&shipped("shared-vendor", &reviewed)) > 20);
    for version in ["policy.version=1", "policy.version=2"] {
        let scenario = shipped("frozen-account", &["borrowers.count=1500", version]);
        assert!(check(&scenario) > 20, "{version}");
    }
    let released = [
        "borrowers.count=1500",
        "platforms.breaker.releases=all",
        "platforms.breaker.flags=5",
    ];
    assert!(check(&shipped("one-platform-fault", &released)) > 20);
    let herds = [
        "borrowers.count=600",
        "platforms.count=8",
        "platforms.receipts=unnamed",
    ];
    assert!(check(&shipped("herding", &herds[..2])) > 20);
    assert!(check(&shipped("herding", &herds)) > 20);
}

#[test]
fn a_platform_says_one_thing_at_a_time() {
    // A fault that flags all at one instant, a recall of all, and platforms that open at one instant.
    let scenario = shipped(
        "zeroed-after-settlement",
        &[
            "borrowers.count=800",
            "policy.peer_receipts=count",
            "delays.react=5s",
            "cause.settlement-fault.onset=40d",
            "cause.settlement-fault.noticed=0s",
            "cause.default-at-one.seers=p1",
            "cause.default-at-one.recalled={at='100d',cause='OTHER'}",
        ],
    );
    let play = Play::of(&scenario, 3).expect("a world");
    let mut said = BTreeSet::new();
    for line in &play.lines {
        assert!(said.insert((line.platform, line.at)), "{line:?}");
    }
    assert!(play.lines.windows(2).all(|pair| pair[0].at <= pair[1].at));
    let recalls =
        |line: &&interlock_sim::cascade::Line| matches!(line.statement, Statement::Recall(_));
    assert_eq!(
        play.lines.iter().filter(recalls).count(),
        2,
        "one for each cause"
    );
}
