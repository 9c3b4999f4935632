//! Somebody applies at many lenders on one evening: each sees how many, and nobody learns which.

use interlock_record::SubjectTag;
use interlock_wire::v1::{self, DecisionChange::Applied, Measure, subject::By};
use tonic::Status;

use crate::counter::fixture::{StoredActivity, applied};
use crate::eventually;
use crate::support::calls::{check_request, lookup_request, tag};
use crate::support::consortium::{Consortium, POLICY};
use crate::support::hostile::reason;
use crate::support::node::Node;

/// Three lenders within a day make a REVIEW; a notice delay of an hour shows that it is not waited for.
pub(crate) fn policy() -> String {
    let rule =
        "[[activity]]\nkind = \"APPLIED\"\nwithin = \"1d\"\nlenders = 3\nmeasure = \"REVIEW\"\n";
    POLICY.replacen("version = 1", "version = 2", 1) + rule
}

fn patient() -> String {
    policy().replace("1050ms", "1h")
}

fn subject(tag: SubjectTag) -> v1::Subject {
    v1::Subject {
        by: Some(By::Tag(tag.0.to_vec())),
    }
}

pub(crate) async fn check(node: &Node, case: &str) -> v1::CheckApplicationResponse {
    let request = v1::CheckApplicationRequest {
        applicant: Some(v1::Applicant {
            identifiers: vec![subject(tag(1))],
            customer: String::new(),
        }),
        id_type: v1::IdType::IdNumber.into(),
        case_ref: case.to_owned(),
        ..check_request()
    };
    node.activities()
        .await
        .check_application(request)
        .await
        .expect("it answers")
        .into_inner()
}

/// Puts an application into a node's feed, as stored data has it.
async fn store(node: &mut Node, case: &str) {
    let application = StoredActivity {
        subject: subject(tag(1)),
        ..applied("", case)
    };
    node.store_activity(&[application]).await;
}

/// How many lenders a node has heard of in the feeds.
pub(crate) async fn heard(node: &Node, lenders: u32) {
    eventually("it has heard of them", async || {
        let request = v1::ExplainRequest {
            subject: Some(subject(tag(1))),
            ..Default::default()
        };
        let explained = node
            .platform()
            .await
            .explain(request)
            .await
            .expect("it answers");
        let counts = explained.into_inner().counts.unwrap_or_default();
        if counts.lenders == lenders {
            Ok(())
        } else {
            Err(format!("{counts:?}"))
        }
    })
    .await;
}

#[tokio::test]
async fn the_third_lender_knows_while_the_form_is_open() {
    let consortium = Consortium::found_with(&["acme", "bolt", "coil"], &patient())
        .with_counter()
        .run(3)
        .await;
    for (place, lenders) in [(0, 1), (1, 2)] {
        let answer = check(&consortium.nodes[place], "A-1").await;
        assert_eq!(answer.apply(), Measure::None);
        assert_eq!(answer.counts.unwrap_or_default().lenders, lenders);
    }
    let [_, _, coil] = &consortium.nodes[..] else {
        unreachable!("three members")
    };
    let third = check(coil, "A-1").await;
    assert_eq!(
        (third.apply(), third.decided_by),
        (Measure::Review, Some(0))
    );
    assert_eq!(
        (third.counts.unwrap_or_default().lenders, third.known),
        (3, false)
    );
    let again = check(coil, "A-1").await;
    assert_eq!((again.activity, again.known), (third.activity, true));
    // A look-up does not ask the counter.
    let subjects = vec![subject(tag(1))];
    let request = v1::LookupRequest {
        subjects,
        ..lookup_request()
    };
    let looked_up = coil
        .platform()
        .await
        .lookup(request)
        .await
        .expect("it answers")
        .into_inner();
    assert_eq!(looked_up.decisions[0].apply(), Measure::None);
}

/// Everything that a node says to people, programs and operators about the subject.
async fn told(node: &Node, since: &str) -> Vec<(&'static str, String)> {
    let whom = Some(subject(tag(1)));
    let mut platform = node.platform().await;
    let mut told = Vec::new();
    let subjects = vec![subject(tag(1))];
    let request = v1::LookupRequest {
        subjects,
        ..lookup_request()
    };
    let answer = platform
        .lookup(request)
        .await
        .expect("it answers")
        .into_inner();
    told.push(("a look-up", format!("{:?}", answer.decisions)));
    let request = v1::ExplainRequest {
        subject: whom.clone(),
        ..Default::default()
    };
    let answer = platform
        .explain(request)
        .await
        .expect("it answers")
        .into_inner();
    told.push(("an explanation", format!("{answer:?}")));
    for language in ["zh", "en"] {
        let request = v1::GetNoticeRequest {
            subject: whom.clone(),
            language: language.to_owned(),
            ..Default::default()
        };
        let answer = platform
            .get_notice(request)
            .await
            .expect("it answers")
            .into_inner();
        told.push(("a notice", format!("{answer:?}")));
    }
    for event in node.all_events(tag(1)).await {
        told.push(("an event", format!("{event:?}")));
    }
    let request = v1::ListDisputesRequest::default();
    let answer = node
        .review()
        .await
        .list_disputes(request)
        .await
        .expect("it answers");
    told.push(("the open disputes", format!("{answer:?}")));
    // Entries about feeds name members, and must not name the subject.
    let hex = tag(1).to_string();
    for entry in node.journal_after(since).await {
        if entry.detail.contains(&hex) {
            told.push(("the journal", entry.detail));
        }
    }
    for line in node.log().lines().filter(|line| line.contains(&hex[..12])) {
        told.push(("the log", line.to_owned()));
    }
    told
}

#[tokio::test]
async fn no_answer_names_a_lender() {
    let members = ["acme", "bolt", "coil", "dora"];
    let mut consortium = Consortium::found_with(&members, &policy());
    consortium.nodes[3].start_talkative();
    for node in &mut consortium.nodes[..3] {
        node.start();
    }
    consortium.connected(4).await;
    let since = consortium.nodes[3]
        .journal_after("")
        .await
        .pop()
        .map_or_else(String::new, |last| last.cursor);
    for node in &mut consortium.nodes[..3] {
        store(node, "A-1").await;
    }
    let [acme, .., dora] = &consortium.nodes[..] else {
        unreachable!("four members")
    };
    dora.told(tag(1), Applied, Measure::Review).await;
    let request = v1::DisputeActivityRequest {
        subject: Some(subject(tag(1))),
        ..Default::default()
    };
    let disputed = dora
        .activities()
        .await
        .dispute_activity(request)
        .await
        .expect("it answers");
    assert_eq!(disputed.into_inner().disputed, 3);
    eventually(
        "acme sees the objection to its own application",
        async || {
            let request = v1::ListDisputesRequest::default();
            let open = acme
                .review()
                .await
                .list_disputes(request)
                .await
                .expect("it answers");
            let open = open.into_inner().disputes;
            let is_own = open.len() == 1 && open[0].own && open[0].case_ref == "A-1";
            if is_own {
                Ok(())
            } else {
                Err(format!("{open:?}"))
            }
        },
    )
    .await;
    let told = told(dora, &since).await;
    assert!(told.len() > 6, "{told:?}");
    for (what, text) in told {
        for member in &members[..3] {
            assert!(!text.contains(member), "{what} names {member}: {text}");
        }
    }
    // A proof has to name them, and is made only for whoever asks for that.
    let mut proof = v1::proof_client::ProofClient::new(dora.channel().await.expect("it listens"));
    let request = v1::ExportDecisionRequest {
        subject: Some(subject(tag(1))),
        ..Default::default()
    };
    let refused = proof
        .export_decision(request.clone())
        .await
        .expect_err("it was not asked for");
    assert_eq!(reason(&refused), "NAMES_LENDERS");
    let request = v1::ExportDecisionRequest {
        names_lenders: true,
        purpose: "test".to_owned(),
        consent: "K-1".to_owned(),
        ..request
    };
    proof.export_decision(request).await.expect("now it was");
}

/// With a policy of version 1 nobody objects to what his own member has said.
#[tokio::test]
async fn an_objection_leaves_out_what_this_member_may_not_dispute() {
    for (policy, disputed) in [(POLICY.to_owned(), 1), (policy(), 2)] {
        let mut consortium = Consortium::found_with(&["acme", "bolt"], &policy)
            .run(2)
            .await;
        for node in &mut consortium.nodes {
            store(node, "A-1").await;
        }
        heard(&consortium.nodes[0], 2).await;
        let request = v1::DisputeActivityRequest {
            subject: Some(subject(tag(1))),
            ..Default::default()
        };
        let answer = consortium.nodes[0]
            .activities()
            .await
            .dispute_activity(request)
            .await;
        assert_eq!(answer.expect("it answers").into_inner().disputed, disputed);
    }
}

async fn close(node: &Node, case: &str, key: &str) -> Result<v1::CloseActivityResponse, Status> {
    let named = |case_ref: &str| v1::ActivityCase {
        subject: Some(subject(tag(1))),
        case_ref: case_ref.to_owned(),
        ..Default::default()
    };
    let request = v1::CloseActivityRequest {
        activities: vec![named("nothing"), named(case)],
        cause: v1::WithdrawCause::Error.into(),
        idempotency_key: key.to_owned(),
    };
    Ok(node
        .activities()
        .await
        .close_activity(request)
        .await?
        .into_inner())
}

#[tokio::test]
async fn a_repeated_close_gets_the_first_answer() {
    let mut consortium = Consortium::found_with(&["acme", "bolt"], &policy())
        .run(2)
        .await;
    let acme = &mut consortium.nodes[0];
    store(acme, "A-1").await;
    let answer = |closed, unknown: &[u32]| v1::CloseActivityResponse {
        closed,
        unknown: unknown.to_vec(),
    };
    for is_repeat in [false, true] {
        assert_eq!(
            close(acme, "A-1", "one").await.expect("it answers"),
            answer(1, &[0])
        );
        assert_eq!(
            close(acme, "A-2", "two").await.expect("it answers"),
            answer(0, &[0, 1])
        );
        // What is recorded in between changes nothing.
        if !is_repeat {
            store(acme, "A-2").await;
        }
    }
    assert_eq!(
        close(acme, "A-2", "three").await.expect("it answers"),
        answer(1, &[0])
    );
}

#[tokio::test]
async fn rules_that_do_not_know_applications_are_named() {
    let consortium = Consortium::found_with(&["acme", "bolt"], POLICY);
    let consortium = consortium.with_rules(1);
    let consortium = consortium.run(2).await;
    let acme = &consortium.nodes[0];
    let request = v1::DisputeActivityRequest {
        subject: Some(subject(tag(1))),
        ..Default::default()
    };
    let disputed = acme
        .activities()
        .await
        .dispute_activity(request)
        .await
        .map(drop);
    let closed = close(acme, "A-1", "").await.map(drop);
    for answer in [disputed, closed] {
        let refused = answer.expect_err("they are unknown");
        assert_eq!(reason(&refused), "NEEDS_RULES");
        assert!(
            refused.message().contains("expected rules = 2"),
            "{refused}"
        );
    }
}

#[tokio::test]
async fn errors_name_the_fields_of_the_request() {
    let consortium = Consortium::found_with(&["acme", "bolt"], &policy())
        .with_counter()
        .run(1)
        .await;
    let acme = &consortium.nodes[0];
    let good = || v1::CheckApplicationRequest {
        applicant: Some(v1::Applicant {
            identifiers: vec![subject(tag(1))],
            customer: String::new(),
        }),
        id_type: v1::IdType::IdNumber.into(),
        case_ref: "A-1".to_owned(),
        ..check_request()
    };
    let of = |identifiers| v1::CheckApplicationRequest {
        applicant: Some(v1::Applicant {
            identifiers,
            customer: String::new(),
        }),
        ..good()
    };
    let short = v1::Subject {
        by: Some(By::Tag(vec![1])),
    };
    let checks = [
        (
            of(vec![subject(tag(1)), short]),
            "applicant.identifiers[1].tag: expected a tag",
        ),
        (
            of(vec![v1::Subject::default()]),
            "applicant.identifiers[0]: expected identifier or tag",
        ),
        (
            of(Vec::new()),
            "applicant.identifiers: expected 1 to 16 identifiers, got 0",
        ),
        (
            of(vec![subject(tag(1)); 17]),
            "applicant.identifiers: expected 1 to 16 identifiers",
        ),
        (
            v1::CheckApplicationRequest {
                journey: "j".repeat(65),
                ..good()
            },
            "journey: expected",
        ),
        (
            v1::CheckApplicationRequest {
                case_ref: "c".repeat(129),
                ..good()
            },
            "case_ref: expected",
        ),
        (
            v1::CheckApplicationRequest {
                case_ref: String::new(),
                ..good()
            },
            "case_ref: required",
        ),
        (
            v1::CheckApplicationRequest {
                id_type: 0,
                ..good()
            },
            "id_type: ",
        ),
    ];
    for (request, expected) in checks {
        let refused = acme.activities().await.check_application(request).await;
        let refused = refused.expect_err(expected);
        assert!(
            refused.message().starts_with(expected),
            "{expected}: {}",
            refused.message()
        );
    }
    let draft = v1::ActivityDraft {
        subject: Some(subject(tag(1))),
        id_type: v1::IdType::IdNumber.into(),
        kind: v1::ActivityKind::Applied.into(),
        journey: "j".repeat(65),
        ..Default::default()
    };
    let request = v1::RecordActivityRequest {
        activities: vec![draft],
        ..Default::default()
    };
    let refused = acme
        .activities()
        .await
        .record_activity(request)
        .await
        .expect_err("too long");
    let expected = "activities[0].journey: expected";
    assert!(
        refused.message().starts_with(expected),
        "{}",
        refused.message()
    );
}
