//! Who writes is told what became of it, and of the decision on the borrower.

use interlock_record::hex;
use interlock_wire::v1::{self, Measure, Severity, StatementEffect};
use tonic::Code;
use tonic_types::StatusExt as _;

use crate::program::terminal::{terminal, typing};
use crate::support::calls::{flag, instant, raising, tag};
use crate::support::consortium::{Consortium, run};
use crate::support::governed::said;
use crate::support::hostile::reason;
use crate::support::node::Node;

async fn raise(node: &Node, request: v1::RaiseFlagsRequest) -> v1::PublishResponse {
    node.platform()
        .await
        .raise_flags(request)
        .await
        .expect("a good request")
        .into_inner()
}

fn flags(subjects: std::ops::Range<u8>) -> Vec<v1::FlagDraft> {
    subjects
        .map(|number| flag(tag(number), Severity::High))
        .collect()
}

fn effects(answer: &v1::PublishResponse) -> Vec<StatementEffect> {
    answer
        .outcomes
        .iter()
        .map(v1::StatementOutcome::effect)
        .collect()
}

#[tokio::test]
async fn an_answer_says_what_was_announced_and_from_when_it_is_in_force() {
    let consortium = Consortium::start(&["acme", "bolt"], 1).await;
    let acme = &consortium.nodes[0];
    let answer = raise(acme, raising(flag(tag(1), Severity::High))).await;
    let outcome = &answer.outcomes[0];
    assert_eq!(outcome.effect(), StatementEffect::InEffect);
    assert_eq!(
        (outcome.before(), outcome.after()),
        (Measure::None, Measure::Review)
    );
    assert_eq!(
        (outcome.supports(), outcome.why.as_str()),
        (Measure::Lock, "")
    );
    let notice = instant(outcome.in_force_at).since(instant(answer.time));
    assert_eq!(notice.to_string(), "1050ms", "as the policy has it");

    // A flag of a member that did nothing itself supports nothing.
    let idle = v1::FlagDraft {
        applied_measure: Some(Measure::None.into()),
        ..flag(tag(2), Severity::High)
    };
    let outcome = raise(acme, raising(idle)).await.outcomes.remove(0);
    assert_eq!(
        (outcome.after(), outcome.supports()),
        (Measure::None, Measure::None)
    );
    assert!(
        outcome.why.contains("applied_measure is NONE"),
        "{outcome:?}"
    );
    assert_eq!(
        outcome.why_diagnostic,
        Some(v1::DiagnosticCode::NoAppliedMeasure.into())
    );

    // A withdrawal opens at once.
    let statement = answer.statements[0].clone();
    let cause = v1::WithdrawCause::Error.into();
    let request = v1::WithdrawRequest {
        statement: statement.clone(),
        cause,
        ..Default::default()
    };
    let withdrawn = acme.platform().await.withdraw(request.clone()).await;
    let withdrawn = withdrawn.expect("its own flag").into_inner();
    let outcome = &withdrawn.outcomes[0];
    assert_eq!(
        (outcome.before(), outcome.after()),
        (Measure::Review, Measure::None)
    );
    assert_eq!(outcome.in_force_at, withdrawn.time);
    let again = acme
        .platform()
        .await
        .withdraw(request)
        .await
        .expect("it changes nothing");
    let again = again.into_inner();
    assert_eq!(
        (effects(&again), &again.statements),
        (vec![StatementEffect::NoEffect], &vec![statement])
    );
}

#[tokio::test]
async fn a_malformed_flag_costs_itself_where_that_is_wanted() {
    let consortium = Consortium::start(&["acme", "bolt"], 1).await;
    let acme = &consortium.nodes[0];
    let mut all = flags(1..4);
    all[1].confidence = 0;
    let request = v1::RaiseFlagsRequest {
        flags: all,
        ..Default::default()
    };
    let refused = acme
        .platform()
        .await
        .raise_flags(request.clone())
        .await
        .expect_err("one is wrong");
    assert_eq!(refused.code(), Code::InvalidArgument);
    let answer = raise(
        acme,
        v1::RaiseFlagsRequest {
            partial: true,
            ..request.clone()
        },
    )
    .await;
    let fine = StatementEffect::InEffect;
    assert_eq!(effects(&answer), [fine, StatementEffect::Refused, fine]);
    assert!(
        answer.outcomes[1].why.contains("flags[1].confidence"),
        "{answer:?}"
    );
    let invalid = answer.outcomes[1].why_diagnostic.as_ref().expect("a code");
    assert_eq!(invalid.code(), v1::DiagnosticCode::InvalidField);
    assert_eq!(invalid.arg("field"), Some("flags[1].confidence"));
    let lengths: Vec<usize> = answer.statements.iter().map(Vec::len).collect();
    assert_eq!(lengths, [32, 0, 32]);
    let mut all_wrong = v1::RaiseFlagsRequest {
        partial: true,
        ..request
    };
    all_wrong.flags = vec![all_wrong.flags.remove(1)];
    let refused = acme
        .platform()
        .await
        .raise_flags(all_wrong)
        .await
        .expect_err("nothing is right");
    assert_eq!(refused.code(), Code::InvalidArgument);
}

#[tokio::test]
async fn flags_over_the_quota_are_told_and_may_be_refused() {
    let consortium = Consortium::with_quota("3/1h").await;
    let acme = &consortium.nodes[0];
    let asked = |subjects| v1::RaiseFlagsRequest {
        flags: flags(subjects),
        over_quota: v1::OverQuota::Refuse.into(),
        ..Default::default()
    };
    let answer = raise(acme, asked(1..5)).await;
    let fits = StatementEffect::InEffect;
    assert_eq!(
        effects(&answer),
        [fits, fits, fits, StatementEffect::Refused]
    );
    let wait = instant(answer.outcomes[3].room_at)
        .since(instant(answer.time))
        .micros();
    assert!((3_599_000_000..=3_600_000_000).contains(&wait), "{wait}");
    let refused = acme
        .platform()
        .await
        .raise_flags(asked(5..6))
        .await
        .expect_err("no room");
    assert_eq!(
        (refused.code(), reason(&refused).as_str()),
        (Code::ResourceExhausted, "OVER_QUOTA")
    );
    assert!(refused.get_details_retry_info().is_some());
    let pushback = refused
        .metadata()
        .get("grpc-retry-pushback-ms")
        .expect("a trailer");
    assert_eq!(
        pushback, "-1",
        "no library should hold a call back for an hour"
    );

    // A caller without `within_quota` gets an id for each flag, and its operator hears of it.
    let held = raise(acme, raising(flag(tag(2), Severity::High))).await;
    assert_eq!(
        (effects(&held), held.statements[0].len()),
        (vec![StatementEffect::Held], 32)
    );
    assert_eq!(
        held.outcomes[0].after(),
        Measure::Review,
        "the flag before it stands"
    );
    assert_eq!(
        held.quota.map(|quota| (quota.flags, quota.used)),
        Some((3, 4))
    );
    let status = said(&["node", "status", "--node", &acme.api()]);
    assert_eq!(
        status["quota"],
        serde_json::json!({"flags": 3, "window": "1h", "used": 4})
    );

    // Who withdraws by borrower means the held one too: it would count once it is accepted.
    let (subject, node) = (tag(2).to_string(), acme.api());
    let words = [
        "flag", "withdraw", "--reason", "OVERDUE", "--cause", "REPAID",
    ];
    run(&[&words[..], &["--tag", &subject, "--node", &node]].concat());
    let live = said(&["flag", "list", "--live", "--tag", &subject, "--node", &node]);
    assert_eq!(live["flags"], serde_json::json!([]));
}

#[tokio::test]
async fn a_report_of_the_past_does_not_weaken_what_stands() {
    let consortium = Consortium::start(&["acme", "bolt"], 1).await;
    let acme = &consortium.nodes[0];
    let day = 86_400;
    let flagged = async |severity: Severity, days: i64| {
        let mut draft = flag(tag(1), severity);
        let now = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH);
        let now = i64::try_from(now.expect("after 1970").as_secs()).expect("before 292 billion");
        draft.observed_at = Some(prost_types::Timestamp {
            seconds: now - days * day,
            nanos: 123_456_789,
        });
        raise(acme, raising(draft)).await
    };
    let stands = flagged(Severity::Medium, 30).await;
    let older = flagged(Severity::Medium, 90).await;
    assert_eq!(effects(&older), [StatementEffect::NoEffect]);
    let outcome = &older.outcomes[0];
    assert_eq!(outcome.stands, stands.statements[0]);
    assert_eq!(
        (outcome.before, outcome.after),
        (stands.outcomes[0].after, stands.outcomes[0].after)
    );
    let graver = flagged(Severity::Critical, 90).await;
    assert_eq!(effects(&graver), [StatementEffect::InEffect]);

    // Nothing stands on the other borrower, and what is over before it is raised counts for nothing.
    let mut over = flag(tag(2), Severity::High);
    over.expires_at = Some(prost_types::Timestamp {
        seconds: 1_600_000_000,
        nanos: 0,
    });
    let over = raise(acme, raising(over)).await;
    assert_eq!(effects(&over), [StatementEffect::Inert]);
    assert_eq!(over.outcomes[0].supports(), Measure::None);
}

#[tokio::test]
async fn what_a_recall_cannot_restore_for_want_of_room_is_restored_later() {
    let consortium = Consortium::with_quota("4/8s").await;
    let acme = &consortium.nodes[0];
    for rule in ["true", "import"] {
        let by = |flag| v1::FlagDraft {
            rule_version: rule.to_owned(),
            ..flag
        };
        let flags = flags(1..3).into_iter().map(by).collect();
        raise(
            acme,
            v1::RaiseFlagsRequest {
                flags,
                ..Default::default()
            },
        )
        .await;
    }
    crate::eventually("the quota has room", async || {
        let words = [
            "flag",
            "recall",
            "--rule-version",
            "import",
            "--cause",
            "ERROR",
            "--restore",
        ];
        let ended = crate::support::node::program()
            .args(words)
            .args(["--node", &acme.api()])
            .output()
            .expect("the program starts");
        ended
            .status
            .success()
            .then_some(())
            .ok_or_else(|| format!("{ended:?}"))
    })
    .await;
    for subject in [1, 2] {
        assert_eq!(
            acme.decision(tag(subject)).await.announced(),
            Measure::Review
        );
    }
}

#[tokio::test]
async fn a_flag_is_withdrawn_by_person() {
    let consortium = Consortium::start(&["acme", "bolt"], 1).await;
    let acme = &consortium.nodes[0];
    let person = ["--id-number", "11010519491231002X", "--node", &acme.api()];
    let raise = |more: &[&str]| {
        let words = [
            "flag",
            "raise",
            "--severity",
            "HIGH",
            "--confidence",
            "90",
            "--applied-measure",
            "LOCK",
            "--notice-ref",
            "N-1",
        ];
        said(&[&words, more, &person].concat())
    };
    raise(&["--reason", "OVERDUE", "--case-ref", "L-1"]);
    raise(&["--reason", "FRAUD_SUSPECTED"]);
    let words = [
        "flag", "withdraw", "--reason", "OVERDUE", "--cause", "REPAID",
    ];
    let withdraw = || run(&[&words[..], &["--idempotency-key", "k-1"], &person].concat());
    let text = withdraw();
    assert!(text.contains("1 statement in record"), "{text}");
    let text = withdraw();
    assert!(text.contains("written by an earlier call"), "{text}");
    let left = said(&[&["flag", "list", "--live"], &person[..]].concat());
    let left = left["flags"].as_array().expect("a list");
    assert_eq!(left.len(), 1, "{left:?}");
    assert_eq!(left[0]["reason"], "FRAUD_SUSPECTED");
}

#[tokio::test]
async fn flags_are_found_and_withdrawn_by_case_number() {
    let consortium = Consortium::start(&["acme", "bolt"], 2).await;
    let [acme, bolt] = &consortium.nodes[..] else {
        panic!("two nodes")
    };
    let cases = ["L-1", "L-2", "L-2", "L-3"];
    let flags = (1..).zip(cases).map(|(number, case)| v1::FlagDraft {
        case_ref: case.to_owned(),
        ..flag(tag(number), Severity::High)
    });
    let request = v1::RaiseFlagsRequest {
        flags: flags.collect(),
        ..Default::default()
    };
    let raised: Vec<String> = raise(acme, request)
        .await
        .statements
        .iter()
        .map(|id| hex(id))
        .collect();
    let found = |node: &Node, words: &[&str]| {
        let said = said(&[&["flag", "get"], words, &["--node", &node.api()]].concat());
        let flags = said["flags"].as_array().expect("a list").clone();
        flags
            .iter()
            .map(|flag| flag["statement"].as_str().expect("an id").to_owned())
            .collect()
    };
    let by_case: Vec<String> = found(acme, &["--case-ref", "L-2"]);
    assert_eq!(by_case, [&raised[2][..], &raised[1]]);
    let by_both: Vec<String> = found(acme, &["--case-ref", "L-2", "--tag", &tag(2).to_string()]);
    assert_eq!(by_both, [&raised[1][..]]);
    let by_id: Vec<String> = found(acme, &[&raised[3], &raised[0]]);
    assert_eq!(by_id, [&raised[3][..], &raised[0]]);
    bolt.told(tag(4), v1::DecisionChange::Announced, Measure::Review)
        .await;
    let of_others: Vec<String> = found(bolt, &[&raised[0]]);
    assert_eq!(of_others, [""; 0], "bolt has not raised it");
    let words = [
        "flag", "withdraw", "--reason", "OVERDUE", "--cause", "REPAID",
    ];
    let one = ["--case-ref", "L-3", "--node", &acme.api()];
    run(&[&words[..], &one].concat());
    let listed = said(&["flag", "list", "--live", "--node", &acme.api()]);
    assert_eq!(listed["flags"].as_array().map(Vec::len), Some(3));
}

#[tokio::test]
async fn a_case_number_is_shown_to_its_own_member_only() {
    let consortium = Consortium::start(&["acme", "bolt"], 2).await;
    let [acme, bolt] = &consortium.nodes[..] else {
        panic!("two nodes")
    };
    // One in ten loan numbers looks like a phone.
    let case = "13800138001";
    let draft = v1::FlagDraft {
        case_ref: case.to_owned(),
        ..flag(tag(1), Severity::High)
    };
    raise(acme, raising(draft)).await;
    bolt.told(tag(1), v1::DecisionChange::Announced, Measure::Review)
        .await;
    let shown = |node: &Node| {
        said(&[
            "explain",
            "--tag",
            &tag(1).to_string(),
            "--node",
            &node.api(),
        ])
    };
    assert_eq!(shown(acme)["flags"][0]["case_ref"], case);
    let digest = shown(bolt)["flags"][0]["case_ref"]
        .as_str()
        .expect("a text")
        .to_owned();
    assert!(
        digest.starts_with("sha256:") && !digest.contains(case),
        "{digest}"
    );
    let listed = said(&["flag", "list", "--node", &acme.api()]);
    assert_eq!(listed["flags"][0]["case_ref"], case);
}

#[tokio::test]
async fn a_recall_is_previewed_and_restores_what_had_stood() {
    let consortium = Consortium::start(&["acme", "bolt"], 1).await;
    let acme = &consortium.nodes[0];
    let by = |rule: &str, subjects: std::ops::Range<u8>| {
        let flags = flags(subjects).into_iter();
        let flags = flags.map(|flag| v1::FlagDraft {
            rule_version: rule.to_owned(),
            ..flag
        });
        v1::RaiseFlagsRequest {
            flags: flags.collect(),
            ..Default::default()
        }
    };
    raise(acme, by("true", 1..2)).await;
    raise(acme, by("import-7", 1..4)).await;
    let node = acme.api();
    let recall = |more: &str| {
        said(&[
            "flag",
            "recall",
            "--rule-version",
            "import-7",
            "--cause",
            "SYSTEM_FAULT",
            "--node",
            &node,
            more,
        ])
    };
    let change = serde_json::json!([{"from": "REVIEW", "to": "NONE", "subjects": 3}]);
    let mut planned = recall("--dry-run");
    let effect = planned
        .as_object_mut()
        .and_then(|it| it.remove("effect"))
        .expect("an effect");
    assert_eq!(effect["measures"], change);
    assert_eq!(
        planned,
        serde_json::json!({"flags": 3, "subjects": 3, "changes": change, "replaced": 1})
    );
    assert_eq!(
        acme.decision(tag(2)).await.announced(),
        Measure::Review,
        "nothing was written"
    );
    let text = run(&[
        "flag",
        "recall",
        "--rule-version",
        "import-7",
        "--cause",
        "SYSTEM_FAULT",
        "--restore",
        "--node",
        &node,
    ]);
    assert_eq!(text.matches("1 statement in record 3").count(), 2, "{text}");
    for (subject, expected) in [(1, Measure::Review), (2, Measure::None), (3, Measure::None)] {
        let what = format!("{subject} is at {expected:?}");
        crate::eventually(&what, async || {
            let saw = acme.decision(tag(subject)).await.announced();
            (saw == expected)
                .then_some(())
                .ok_or_else(|| format!("{saw:?}"))
        })
        .await;
    }
}

#[tokio::test]
async fn a_terminal_is_told_how_many_flags_were_recalled_before_others_are_restored() {
    let consortium = Consortium::start(&["acme", "bolt"], 1).await;
    let acme = &consortium.nodes[0];
    for rule in ["true", "import"] {
        acme.raise(v1::FlagDraft {
            rule_version: rule.to_owned(),
            ..flag(tag(1), Severity::High)
        })
        .await;
    }
    let recall = [
        "flag",
        "recall",
        "--rule-version",
        "import",
        "--cause",
        "ERROR",
        "--restore",
    ];
    let seen = typing(
        terminal(&[&recall[..], &["--yes", "--node", &acme.api()]].concat()),
        "",
    );
    assert_eq!(seen.code, Some(0), "{seen:?}");
    assert!(
        seen.stdout.contains("1 flag on 1 borrower recalled"),
        "{seen:?}"
    );
}

#[tokio::test]
async fn a_platform_hears_why_a_measure_ended_and_what_was_wrong() {
    let consortium = Consortium::start(&["acme", "bolt"], 2).await;
    let [acme, bolt] = &consortium.nodes[..] else {
        panic!("two nodes")
    };
    for (cause, because) in [
        (v1::WithdrawCause::Error, v1::EndedBecause::Mistake),
        (v1::WithdrawCause::Repaid, v1::EndedBecause::Repaid),
    ] {
        let (flag, _) = acme.raise(flag(tag(1), Severity::High)).await;
        crate::eventually("it is in force", async || {
            let decision = bolt.decision(tag(1)).await;
            let is_in_force = decision.effective() == Measure::Review;
            is_in_force
                .then_some(())
                .ok_or_else(|| format!("{decision:?}"))
        })
        .await;
        let request = v1::WithdrawRequest {
            statement: flag.0.to_vec(),
            cause: cause.into(),
            ..Default::default()
        };
        acme.platform()
            .await
            .withdraw(request)
            .await
            .expect("its own flag");
        crate::eventually("bolt hears why", async || {
            let event = bolt
                .told(tag(1), v1::DecisionChange::Applied, Measure::None)
                .await;
            let ended = event.ended.clone().unwrap_or_default();
            let is_this =
                ended.because() == because && ended.flag == flag.0 && ended.since.is_some();
            is_this.then_some(()).ok_or_else(|| format!("{event:?}"))
        })
        .await;
    }
    let words = [
        "explain",
        "--tag",
        &tag(1).to_string(),
        "--borrower",
        "--lang",
        "en",
        "--node",
        &bolt.api(),
    ];
    let text = run(&words);
    assert!(
        text.contains("ended on") && text.contains("a lender reported a repayment"),
        "{text}"
    );
}
