//! A busy service looks borrowers up over one stream.

use std::collections::BTreeMap;

use interlock_wire::v1::{self, Severity, subject::By};
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Code, Request, Streaming};

use crate::support::calls::{flag, lookup_request, subject, tag};
use crate::support::consortium::Consortium;
use crate::support::hostile::reason;
use crate::support::node::Node;
use crate::support::tokens::{create, guarded, with_token};
use crate::{eventually, soon};

/// So many subjects are not looked up at once: the disk may have to be read for them.
const BATCH: u8 = 200;

fn asking(subjects: impl IntoIterator<Item = u8>) -> v1::LookupRequest {
    let subjects = subjects
        .into_iter()
        .map(|number| subject(tag(number)))
        .collect();
    v1::LookupRequest {
        subjects,
        ..lookup_request()
    }
}

/// A stream whose questions a test sends one by one.
struct Asking {
    questions: mpsc::Sender<v1::StreamLookupRequest>,
    answers: Streaming<v1::StreamLookupResponse>,
}

impl Asking {
    async fn open(node: &Node) -> Self {
        let (questions, receiver) = mpsc::channel(16);
        let asked = node
            .platform()
            .await
            .stream_lookup(ReceiverStream::new(receiver))
            .await;
        Self {
            questions,
            answers: asked.expect("it answers").into_inner(),
        }
    }

    async fn ask(&mut self, id: u64, lookup: v1::LookupRequest) -> v1::StreamLookupResponse {
        let question = v1::StreamLookupRequest {
            id,
            lookup: Some(lookup),
        };
        self.questions
            .send(question)
            .await
            .expect("the stream is open");
        self.answer().await.expect("the stream goes on")
    }

    async fn answer(&mut self) -> Option<v1::StreamLookupResponse> {
        soon("an answer", self.answers.message())
            .await
            .expect("the stream goes on")
    }
}

/// Sends all questions at once; the answers as they come.
async fn all_at_once(
    node: &Node,
    questions: Vec<v1::StreamLookupRequest>,
) -> Vec<v1::StreamLookupResponse> {
    let asked = node
        .platform()
        .await
        .stream_lookup(tokio_stream::iter(questions))
        .await;
    let mut stream = asked.expect("it answers").into_inner();
    let mut answers = Vec::new();
    while let Some(answer) = soon("an answer", stream.message())
        .await
        .expect("it goes on")
    {
        answers.push(answer);
    }
    answers
}

#[tokio::test]
async fn a_stream_answers_as_single_calls_do() {
    let consortium = Consortium::start(&["acme", "bolt"], 1).await;
    let acme = &consortium.nodes[0];
    acme.raise(flag(tag(1), Severity::High)).await;
    let mut platform = acme.platform().await;
    let mut stream = Asking::open(acme).await;
    let bad_tag = v1::Subject {
        by: Some(By::Tag(vec![1; 3])),
    };
    let malformed = v1::LookupRequest {
        subjects: vec![bad_tag],
        ..lookup_request()
    };
    let applicants = vec![v1::Applicant {
        identifiers: asking([1, 2]).subjects,
        customer: String::new(),
    }];
    let questions = [
        asking([1]),
        malformed.clone(),
        asking(0..BATCH),
        asking([]),
        v1::LookupRequest {
            partial: true,
            applicants,
            ..malformed
        },
    ];
    for (id, question) in (u64::MAX - 9..).zip(questions) {
        // Once the measure is in force both say the same.
        eventually("a stream and a call say the same", async || {
            let streamed = stream.ask(id, question.clone()).await;
            assert_eq!(streamed.id, id);
            match platform.lookup(question.clone()).await {
                Ok(answer) => {
                    let (single, streamed) = (answer.into_inner(), streamed.answer);
                    let streamed = streamed.expect("it is answered too");
                    assert!(streamed.freshness.is_some() && !streamed.cursor.is_empty());
                    let same = single.decisions == streamed.decisions
                        && single.applicants == streamed.applicants;
                    if same {
                        Ok(())
                    } else {
                        Err(format!("{single:?}\n{streamed:?}"))
                    }
                }
                Err(status) => {
                    let refused = streamed.refused.expect("it is refused too");
                    assert_eq!((refused.code, &*refused.message), (3, status.message()));
                    assert_eq!(refused.reason, reason(&status));
                    assert_eq!(
                        (refused.reason.as_str(), streamed.answer),
                        ("BAD_REQUEST", None)
                    );
                    Ok(())
                }
            }
        })
        .await;
    }
    drop(stream.questions);
    let end = soon("the end", stream.answers.message())
        .await
        .expect("a good end");
    assert_eq!(end, None, "it ends with its questions");
}

#[tokio::test]
async fn thousands_of_questions_get_each_its_answer_and_quick_ones_do_not_wait() {
    let consortium = Consortium::start(&["acme", "bolt"], 1).await;
    // Every tenth has to wait, so that there are more of them than may wait at once.
    let is_slow = |id: u64| id.is_multiple_of(10);
    let question = |id: u64| {
        let number = u8::try_from(id % 251).expect("it is less");
        let lookup = if is_slow(id) {
            asking(0..BATCH)
        } else {
            asking([number])
        };
        // Without attributes, the filter would answer for these subjects.
        let lookup = v1::LookupRequest {
            attributes: is_slow(id),
            ..lookup
        };
        v1::StreamLookupRequest {
            id,
            lookup: Some(lookup),
        }
    };
    eventually("a quick question overtakes a slow one", async || {
        let answers = all_at_once(&consortium.nodes[0], (0..5_000).map(question).collect()).await;
        let order: Vec<u64> = answers.iter().map(|answer| answer.id).collect();
        let by_id: BTreeMap<u64, v1::LookupResponse> = answers
            .into_iter()
            .map(|it| (it.id, it.answer.expect("a good question")))
            .collect();
        assert_eq!(
            (order.len(), by_id.len()),
            (5_000, 5_000),
            "one answer for each"
        );
        for (id, answer) in by_id {
            let asked = question(id).lookup.expect("it asks").subjects;
            let told = answer
                .decisions
                .into_iter()
                .map(|it| Some(By::Tag(it.subject)));
            let asked = asked.into_iter().map(|subject| subject.by);
            assert!(told.eq(asked), "{id} got the answer of another question");
        }
        let quick: Vec<u64> = order.iter().copied().filter(|id| !is_slow(*id)).collect();
        assert!(
            quick.is_sorted(),
            "what can be answered at once is answered in order"
        );
        if order.is_sorted() {
            Err("none did".to_owned())
        } else {
            Ok(())
        }
    })
    .await;
}

#[tokio::test]
async fn a_stream_has_no_more_calls_than_its_token_and_ends_with_the_node() {
    let (mut consortium, api) = guarded().await;
    let token = create(
        &consortium.nodes[0],
        "loans",
        &["--role", "lookup", "--rate", "20"],
    );
    let endpoint = tonic::transport::Endpoint::from_shared(api).expect("an address");
    let channel = endpoint.connect().await.expect("it listens");
    let mut client = v1::platform_client::PlatformClient::new(channel);
    let (questions, receiver) = mpsc::channel(1_000);
    let ask = async |id| {
        let question = v1::StreamLookupRequest {
            id,
            lookup: Some(asking([1])),
        };
        questions.send(question).await.expect("the stream is open");
    };
    for id in 0..1_000 {
        ask(id).await;
    }
    let request: Request<_> = with_token(ReceiverStream::new(receiver), &token);
    let mut answers = client
        .stream_lookup(request)
        .await
        .expect("it may")
        .into_inner();
    let (mut answered, mut refused) = (0, 0);
    for _ in 0..1_000 {
        let answer = soon("an answer", answers.message())
            .await
            .expect("it goes on");
        let Some(why) = answer.expect("it goes on").refused else {
            answered += 1;
            continue;
        };
        refused += 1;
        let code = Code::from(why.code);
        assert_eq!(
            (code, why.reason.as_str()),
            (Code::ResourceExhausted, "TOO_MANY_CALLS")
        );
        assert!((1..=50_000).contains(&why.retry_after_micros), "{why:?}");
    }
    assert!(
        answered > 0 && refused > 0,
        "{answered} answered, {refused} refused"
    );
    eventually("there is room again", async || {
        ask(7).await;
        let answer = soon("an answer", answers.message())
            .await
            .expect("it goes on");
        answer
            .expect("it goes on")
            .answer
            .map(drop)
            .ok_or_else(|| "refused".to_owned())
    })
    .await;

    assert!(consortium.nodes[0].terminate().await.success());
    let ended = soon("the end", answers.message())
        .await
        .expect_err("it says why");
    assert_eq!(
        (ended.code(), reason(&ended).as_str()),
        (Code::Unavailable, "SHUTTING_DOWN")
    );
}

#[tokio::test]
async fn a_brief_answer_enforces_the_same() {
    let consortium = Consortium::start(&["acme", "bolt"], 1).await;
    consortium.nodes[0]
        .raise(flag(tag(1), Severity::High))
        .await;
    let mut stream = Asking::open(&consortium.nodes[0]).await;
    let bad_tag = v1::Subject {
        by: Some(By::Tag(vec![1; 3])),
    };
    let mut full = v1::LookupRequest {
        partial: true,
        ..asking([1, 2])
    };
    full.applicants = vec![v1::Applicant {
        identifiers: full.subjects.clone(),
        ..Default::default()
    }];
    full.subjects.push(bad_tag);
    let brief = v1::LookupRequest {
        brief: true,
        ..full.clone()
    };
    eventually("only the details are missing", async || {
        let mut full = stream
            .ask(1, full.clone())
            .await
            .answer
            .expect("it is answered");
        let brief = stream
            .ask(2, brief.clone())
            .await
            .answer
            .expect("it is answered");
        for decision in full
            .decisions
            .iter_mut()
            .chain(&mut full.applicants[0].identifiers)
        {
            assert!(
                decision
                    .consortium
                    .take()
                    .and(decision.own.take())
                    .is_some()
            );
        }
        full.cursor.clear();
        let freshness = full.freshness.as_mut().expect("a full answer");
        (freshness.as_of, freshness.frontier_digest) = Default::default();
        freshness
            .clock
            .take_if(|it| it.state() == v1::ClockState::Good);
        let is_settled = freshness.members_unheard == ["bolt"] && full.decisions[0].apply > 0;
        if is_settled && brief == full {
            Ok(())
        } else {
            Err(format!("{full:?}\n{brief:?}"))
        }
    })
    .await;
}

#[tokio::test]
async fn a_question_on_a_busy_stream_sees_the_write_before_it() {
    let consortium = Consortium::start(&["acme"], 1).await;
    let acme = &consortium.nodes[0];
    let Asking {
        questions,
        mut answers,
    } = Asking::open(acme).await;
    let question = |id, number| v1::StreamLookupRequest {
        id,
        lookup: Some(asking([number])),
    };
    let others = questions.clone();
    let busy = tokio::spawn(async move { while others.send(question(0, 0)).await.is_ok() {} });
    let (found, mut next) = mpsc::channel(1);
    let reader = tokio::spawn(async move {
        while let Some(answer) = answers.message().await.expect("the stream goes on") {
            if answer.id > 0 {
                found.send(answer).await.expect("the test waits for it");
            }
        }
    });
    for number in 1..=3 {
        acme.raise(flag(tag(number), Severity::High)).await;
        questions
            .send(question(1, number))
            .await
            .expect("the stream is open");
        let answer = soon("an answer", next.recv())
            .await
            .and_then(|it| it.answer);
        let decision = answer
            .expect("it is answered")
            .decisions
            .remove(0)
            .consortium;
        assert_ne!(
            decision.expect("a full answer").announced(),
            v1::Measure::None
        );
    }
    busy.abort();
    reader.abort();
}
