//! Look-ups over one stream. What is in memory is answered by the task that sends the answers; a question that has to
//! wait for the disk gets a task of its own, so that those after it need not wait.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use interlock_wire::{retry_delay, v1};
use tokio::task::{JoinSet, coop};
use tokio_stream::Stream;
use tonic::{Status, Streaming};
use tonic_types::StatusExt as _;

use super::super::{Services, shutting_down};
use crate::access::{Caller, take_call};

/// How many questions of one stream may wait for the disk, or for their answers to be sent. The node reads no further
/// question until there is room; HTTP/2 then stops the client.
const MAX_IN_FLIGHT: usize = 64;

type Answering = Pin<Box<dyn Future<Output = v1::StreamLookupResponse> + Send>>;

/// The answers to the questions of one stream, as they are ready.
pub(super) struct LookupAnswers {
    services: Arc<Services>,
    /// Whose rate each question counts towards.
    caller: Caller,
    /// None: the client has no more questions.
    questions: Option<Streaming<v1::StreamLookupRequest>>,
    in_flight: JoinSet<v1::StreamLookupResponse>,
    shutdown: Pin<Box<dyn Future<Output = ()> + Send>>,
}

impl LookupAnswers {
    /// Answers questions on behalf of `caller`.
    pub(super) fn new(
        services: &Services,
        caller: Caller,
        questions: Streaming<v1::StreamLookupRequest>,
    ) -> Self {
        Self {
            services: Arc::new(services.clone()),
            caller,
            questions: Some(questions),
            in_flight: JoinSet::new(),
            shutdown: Box::pin(services.shutdown.begun()),
        }
    }

    fn answer(&self, v1::StreamLookupRequest { id, lookup }: v1::StreamLookupRequest) -> Answering {
        let (services, caller) = (self.services.clone(), self.caller.clone());
        Box::pin(caller.clone().scope(async move {
            let admitted = caller.token().map_or(Ok(()), |token| take_call(token));
            let _overdue = match services.cluster.as_ref().filter(|_| admitted.is_ok()) {
                Some(cluster) => Some(cluster.before_read().await),
                None => None,
            };
            let answer = match admitted.and_then(|()| Caller::check_revoked()) {
                Ok(()) => services.answer_lookup(lookup.unwrap_or_default()).await,
                Err(refused) => Err(refused),
            };
            match answer {
                Ok(answer) => v1::StreamLookupResponse { id, answer: Some(answer), refused: None },
                Err(status) => {
                    let cluster = services.cluster.as_ref();
                    let status =
                        cluster.and_then(|it| it.correct_refusal(&status)).unwrap_or(status);
                    v1::StreamLookupResponse { id, answer: None, refused: Some(refused(&status)) }
                }
            }
        }))
    }
}

impl Stream for LookupAnswers {
    type Item = Result<v1::StreamLookupResponse, Status>;

    fn poll_next(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        let this = &mut *self;
        if this.shutdown.as_mut().poll(cx).is_ready() {
            return Poll::Ready(Some(Err(shutting_down())));
        }
        loop {
            match this.in_flight.poll_join_next(cx) {
                Poll::Ready(Some(Ok(answer))) => return Poll::Ready(Some(Ok(answer))),
                // The runtime ends.
                Poll::Ready(Some(Err(_))) => return Poll::Ready(Some(Err(shutting_down()))),
                Poll::Ready(None) if this.questions.is_none() => return Poll::Ready(None),
                Poll::Ready(None) | Poll::Pending => {}
            }
            let Some(questions) = &mut this.questions else { return Poll::Pending };
            if this.in_flight.len() >= MAX_IN_FLIGHT {
                return Poll::Pending;
            }
            // A client that always has a next question leaves the thread to others now and then.
            let turn = ready!(coop::poll_proceed(cx));
            let question = match ready!(Pin::new(questions).poll_next(cx)) {
                Some(Ok(question)) => question,
                Some(Err(status)) => return Poll::Ready(Some(Err(status))),
                None => {
                    this.questions = None;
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
        reason: status.get_details_error_info().map(|info| info.reason).unwrap_or_default(),
        message: status.message().to_owned(),
        retry_after_micros: u64::try_from(retry_after.as_micros()).unwrap_or(u64::MAX),
    }
}
