//! Look-ups over one stream. What is in memory is answered by the task that sends the answers; a question that has to
//! wait for the disk gets a task of its own, so that those after it need not wait.

use std::collections::VecDeque;
use std::pin::Pin;
use std::sync::{Arc, OnceLock};
use std::task::{Context, Poll, ready};

use interlock_node::access::{Caller, take_call};
use interlock_record::saturating_u64;
use interlock_wire::{retry_delay, v1};
use tokio::task::{JoinSet, coop};
use tokio_stream::Stream;
use tonic::{Result, Status, Streaming};
use tonic_types::StatusExt as _;

use super::lookup::{ReadPoint, answer_lookup};
use crate::{ReadContext, shutting_down};

/// How many questions of one stream may wait for the disk, or for their answers to be sent. The node reads no further
/// question until there is room for a whole group; HTTP/2 then stops the client.
const MAX_IN_FLIGHT: usize = 96;

/// For how many people questions are taken from the stream at once. Their answers are sent before the next are taken, so
/// that the client can work on them meanwhile.
const MAX_GROUP: usize = 32;

type Answering = Pin<Box<dyn Future<Output = v1::StreamLookupResponse> + Send>>;

/// The answers to the questions of one stream, as they are ready.
pub(super) struct LookupAnswers {
    context: ReadContext,
    /// Whose rate each question counts towards.
    caller: Caller,
    /// None: the client has no more questions.
    questions: Option<Streaming<v1::StreamLookupRequest>>,
    /// Questions that were taken together, and then the stream's error if it had one.
    group: VecDeque<Result<v1::StreamLookupRequest>>,
    /// The read point of that group. It is set only after all of its questions have arrived, so each sees
    /// the writes that preceded it.
    point: Arc<OnceLock<ReadPoint>>,
    must_flush: bool,
    in_flight: JoinSet<v1::StreamLookupResponse>,
    shutdown: Pin<Box<dyn Future<Output = ()> + Send>>,
}

impl LookupAnswers {
    /// Answers questions on behalf of `caller`.
    pub(super) fn new(
        context: &ReadContext,
        caller: Caller,
        questions: Streaming<v1::StreamLookupRequest>,
    ) -> Self {
        Self {
            context: context.clone(),
            caller,
            questions: Some(questions),
            group: VecDeque::new(),
            point: Arc::default(),
            must_flush: false,
            in_flight: JoinSet::new(),
            shutdown: Box::pin(context.shutdown.clone().cancelled_owned()),
        }
    }

    fn answer(&self, v1::StreamLookupRequest { id, lookup }: v1::StreamLookupRequest) -> Answering {
        let context = self.context.clone();
        let caller = self.caller.clone();
        let point = self.point.clone();
        Box::pin(caller.clone().scope(async move {
            let admitted = caller.token().map_or(Ok(()), |token| take_call(token));
            let _overdue = match &context.cluster {
                Some(cluster) if admitted.is_ok() => Some(cluster.before_read().await),
                _ => None,
            };
            let answer = match admitted.and_then(|()| Caller::check_revoked()) {
                Ok(()) => answer_lookup(&context, lookup.unwrap_or_default(), &point).await,
                Err(refused) => Err(refused),
            };

            match answer {
                Ok(answer) => v1::StreamLookupResponse {
                    id,
                    answer: Some(answer),
                    refused: None,
                },
                Err(status) => {
                    let cluster = context.cluster.as_ref();
                    let status = cluster
                        .and_then(|it| it.correct_refusal(&status))
                        .unwrap_or(status);
                    v1::StreamLookupResponse {
                        id,
                        answer: None,
                        refused: Some(refused(&status)),
                    }
                }
            }
        }))
    }

    /// Takes the questions that have arrived.
    fn take_group(&mut self, cx: &mut Context<'_>) -> Poll<()> {
        // `Pending` makes tonic send the answers that it has buffered. It does not make the task yield.
        if std::mem::take(&mut self.must_flush) {
            cx.waker().wake_by_ref();
            return Poll::Pending;
        }
        let Some(questions) = &mut self.questions else {
            return Poll::Pending;
        };
        let mut subjects = 0;
        while subjects < MAX_GROUP {
            match Pin::new(&mut *questions).poll_next(cx) {
                Poll::Pending if self.group.is_empty() => return Poll::Pending,
                Poll::Pending => break,
                Poll::Ready(Some(Ok(question))) => {
                    let named = |it: &v1::LookupRequest| it.subjects.len() + it.applicants.len();
                    subjects += question.lookup.as_ref().map_or(0, named).max(1);
                    self.group.push_back(Ok(question));
                }
                Poll::Ready(end) => {
                    self.group.extend(end);
                    self.questions = None;
                    break;
                }
            }
        }
        self.must_flush = subjects >= MAX_GROUP;
        self.point = Arc::default();
        Poll::Ready(())
    }
}

impl Stream for LookupAnswers {
    type Item = Result<v1::StreamLookupResponse>;

    fn poll_next(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        let this = &mut *self;
        loop {
            if this.group.is_empty() && this.shutdown.as_mut().poll(cx).is_ready() {
                return Poll::Ready(Some(Err(shutting_down())));
            }

            let is_over = this.questions.is_none() && this.group.is_empty();
            match this.in_flight.poll_join_next(cx) {
                Poll::Ready(Some(Ok(answer))) => return Poll::Ready(Some(Ok(answer))),
                // The runtime is shutting down.
                Poll::Ready(Some(Err(_))) => return Poll::Ready(Some(Err(shutting_down()))),
                Poll::Ready(None) if is_over => return Poll::Ready(None),
                Poll::Ready(None) | Poll::Pending => {}
            }

            // A client that always has a next question leaves the thread to others now and then.
            let turn = ready!(coop::poll_proceed(cx));
            let question = match this.group.pop_front() {
                Some(Ok(question)) => question,
                Some(Err(status)) => return Poll::Ready(Some(Err(status))),
                None if this.in_flight.len() + MAX_GROUP > MAX_IN_FLIGHT => return Poll::Pending,
                None => {
                    ready!(this.take_group(cx));
                    continue;
                }
            };
            turn.made_progress();

            let mut answering = this.answer(question);
            match answering.as_mut().poll(cx) {
                Poll::Ready(answer) => return Poll::Ready(Some(Ok(answer))),
                Poll::Pending => {
                    this.in_flight.spawn(answering);
                }
            }
        }
    }
}

/// What a single call would say in its status.
fn refused(status: &Status) -> v1::Refused {
    let retry_after = retry_delay(status).unwrap_or_default();
    v1::Refused {
        code: status.code().into(),
        reason: status
            .get_details_error_info()
            .map_or_default(|info| info.reason),
        message: status.message().to_owned(),
        retry_after_micros: saturating_u64(retry_after.as_micros()),
    }
}
