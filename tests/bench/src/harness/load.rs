//! Callers of a node's gRPC API. Each checks its answers, so that errors are never timed.

use std::ops::Range;
use std::time::Duration;

use anyhow::{Context as _, bail, ensure};
use interlock_client::Client;
use interlock_record::Measure;
use interlock_torture::consent::{check_request, lookup_request};
use interlock_torture::consortium::settled;
use interlock_wire::v1::activities_client::ActivitiesClient;
use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::{retry_delay, v1};
use tokio::runtime::Builder;
use tokio::sync::{mpsc, oneshot};
use tokio::task::spawn_blocking;
use tokio::time::{Instant, timeout_at};
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::Channel;
use tonic::{Response, Status, Streaming};
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_client::HealthClient;

use crate::harness::api::{Backend, Link};
use crate::harness::borrowers::{Applicants, Borrower, MEASURE, check_answer};
use crate::harness::callers::Caller;

/// The most flags in one call.
pub(crate) const BATCH: u64 = 1_000;
/// How many callers send batches at the same time.
pub(crate) const BATCH_CALLERS: usize = 4;
/// How many borrowers a pipelining caller has in flight.
pub(crate) const IN_FLIGHT: u64 = 64;
/// How often a write is sent to a node that is too busy.
const MAX_ATTEMPTS: usize = 100;

/// Health checks, which cost what the transport costs.
pub(crate) struct EmptyCalls(HealthClient<Channel>);

impl EmptyCalls {
    pub(crate) fn new(channel: Channel) -> Self {
        Self(HealthClient::new(channel))
    }
}

impl Caller for EmptyCalls {
    async fn call(&mut self) -> anyhow::Result<u64> {
        self.0.check(HealthCheckRequest::default()).await?;
        Ok(1)
    }
}

/// What a caller asks for in each look-up request.
#[derive(Debug)]
pub(crate) struct Questions {
    applicants: Applicants,
    /// Borrowers per request, at most 64.
    borrowers: u64,
    brief: bool,
}

impl Questions {
    /// One borrower per request.
    pub(crate) const fn new(applicants: Applicants) -> Self {
        Self {
            applicants,
            borrowers: 1,
            brief: false,
        }
    }

    /// Asks for brief answers.
    pub(crate) const fn brief(mut self) -> Self {
        self.brief = true;
        self
    }

    pub(crate) const fn per_request(mut self, borrowers: u64) -> Self {
        self.borrowers = borrowers;
        self
    }

    /// The next request, and a bit for each of its borrowers that is flagged.
    fn next(&mut self) -> (v1::LookupRequest, u64) {
        let mut flagged = 0;
        let subjects = (0..self.borrowers).map(|place| {
            let borrower = self.applicants.pick();
            flagged |= u64::from(borrower.is_flagged()) << place;
            borrower.subject()
        });
        let request = v1::LookupRequest {
            brief: self.brief,
            ..lookup_request(subjects.collect())
        };
        (request, flagged)
    }

    fn check(&self, answer: &v1::LookupResponse, flagged: u64) -> anyhow::Result<u64> {
        ensure!(
            answer.decisions.len() as u64 == self.borrowers,
            "expected a decision for each"
        );
        for (place, decision) in answer.decisions.iter().enumerate() {
            ensure!(decision.problem.is_empty(), "{}", decision.problem);
            check_answer(flagged >> place & 1 == 1, decision.apply() == MEASURE)?;
        }
        Ok(self.borrowers)
    }
}

/// One `Lookup` call after the other.
pub(crate) struct Lookups {
    client: PlatformClient<Channel>,
    link: Link,
    questions: Questions,
}

impl Lookups {
    pub(crate) fn new(link: &Link, questions: Questions) -> Self {
        Self {
            client: PlatformClient::new(link.channel.clone()),
            link: link.clone(),
            questions,
        }
    }
}

impl Caller for Lookups {
    async fn call(&mut self) -> anyhow::Result<u64> {
        let (question, flagged) = self.questions.next();
        let answer = self.client.lookup(self.link.request(question)).await?;
        self.questions.check(answer.get_ref(), flagged)
    }
}

/// One look-up after the other through the Rust client, whose clones share a stream.
pub(crate) struct ClientLookups(pub Client, pub Questions);

impl Caller for ClientLookups {
    async fn call(&mut self) -> anyhow::Result<u64> {
        let (question, flagged) = self.1.next();
        let answer = self.0.lookup(question).await?;
        check_answer(
            flagged == 1,
            answer.decisions[0].apply == Measure::try_from(MEASURE)?,
        )?;
        Ok(1)
    }
}

/// One `StreamLookup`, on which each answer makes room for another request.
pub(crate) struct StreamedLookups {
    requests: mpsc::Sender<v1::StreamLookupRequest>,
    answers: Streaming<v1::StreamLookupResponse>,
    questions: Questions,
    /// How many more borrowers may be in flight.
    room: u64,
}

impl StreamedLookups {
    /// Opens a stream that keeps `in_flight` borrowers in flight, however many a request has.
    pub(crate) async fn open(
        link: &Link,
        questions: Questions,
        in_flight: u64,
    ) -> anyhow::Result<Self> {
        let (requests, receiver) = mpsc::channel(usize::try_from(in_flight)?);
        let stream = link.request(ReceiverStream::new(receiver));
        let answers = PlatformClient::new(link.channel.clone())
            .stream_lookup(stream)
            .await?;
        Ok(Self {
            requests,
            answers: answers.into_inner(),
            questions,
            room: in_flight,
        })
    }
}

impl Caller for StreamedLookups {
    async fn call(&mut self) -> anyhow::Result<u64> {
        while self.room >= self.questions.borrowers {
            // The node echoes the id, so it can carry the expected answer.
            let (lookup, id) = self.questions.next();
            self.requests.try_send(v1::StreamLookupRequest {
                id,
                lookup: Some(lookup),
            })?;
            self.room -= self.questions.borrowers;
        }
        let response = self
            .answers
            .message()
            .await?
            .context("the stream has ended")?;
        let Some(answer) = &response.answer else {
            bail!("refused: {:?}", response.refused)
        };
        self.room += self.questions.borrowers;
        self.questions.check(answer, response.id)
    }
}

/// `RaiseFlags` on new borrowers.
pub(crate) struct Flags {
    client: PlatformClient<Channel>,
    link: Link,
    per_call: u64,
    per_borrower: u64,
    /// The borrowers of the last call, and how many flags each has.
    flagged: (Range<u64>, u64),
}

impl Flags {
    pub(crate) fn new(link: Link, per_call: u64) -> Self {
        Self {
            client: PlatformClient::new(link.channel.clone()),
            link,
            per_call,
            per_borrower: 1,
            flagged: (0..0, 0),
        }
    }

    /// Flags the same borrowers in this many consecutive calls, each time for another loan.
    pub(crate) const fn per_borrower(mut self, flags: u64) -> Self {
        self.per_borrower = flags;
        self
    }

    /// Flags the given borrowers in one call.
    pub(crate) async fn raise(
        &mut self,
        borrowers: Range<u64>,
        idempotency_key: &str,
    ) -> anyhow::Result<()> {
        let mut attempts = Attempts::default();
        let loan = self.flagged.1;
        let flag = |number| {
            let mut flag = Borrower(number).flag();
            flag.case_ref.extend((0..loan).map(|_| 'R'));
            flag
        };
        let answer = loop {
            let flags = v1::RaiseFlagsRequest {
                flags: borrowers.clone().map(flag).collect(),
                idempotency_key: idempotency_key.to_owned(),
                ..Default::default()
            };
            let request = self.link.request(flags);
            if let Some(answer) = attempts
                .settle(self.client.raise_flags(request).await)
                .await?
            {
                break answer;
            }
        };
        let counted = answer.outcomes.iter().filter(|it| it.why.is_empty());
        let triggered = counted.filter(|outcome| outcome.after() >= MEASURE);
        ensure!(
            triggered.count() == borrowers.count(),
            "expected {MEASURE:?} for each flag"
        );
        Ok(())
    }

    /// Raises flags at a steady rate until `work` ends. Returns its result and their number.
    ///
    /// They have a thread and a connection of their own, so that `work` never waits for the client to encode them.
    pub(crate) async fn during<T>(
        backend: Backend,
        (per_call, per_second): (u64, u32),
        work: impl Future<Output = anyhow::Result<T>>,
    ) -> anyhow::Result<(T, u64)> {
        let (running, mut is_over) = oneshot::channel::<()>();
        let raise = async move {
            let mut flags = Self::new(backend.link().await?, per_call);
            let begun = Instant::now();
            let mut raised = 0;
            loop {
                raised += flags.call().await?;
                let due = begun + Duration::from_secs_f64(raised as f64 / f64::from(per_second));
                if timeout_at(due, &mut is_over).await.is_ok() {
                    return anyhow::Ok(raised);
                }
            }
        };
        let runtime = Builder::new_current_thread().enable_all().build()?;
        let raised = spawn_blocking(move || runtime.block_on(raise));
        let result = work.await;
        drop(running);
        Ok((result?, raised.await??))
    }
}

impl Caller for Flags {
    async fn call(&mut self) -> anyhow::Result<u64> {
        if self.flagged.1 == 0 {
            self.flagged.0 = Borrower::fresh(self.per_call);
        }
        self.raise(self.flagged.0.clone(), "").await?;
        self.flagged.1 = (self.flagged.1 + 1) % self.per_borrower;
        Ok(self.per_call)
    }
}

/// Flags the first `count` borrowers, and waits until the last measure is in force.
pub(crate) async fn flag_borrowers(socket: &str, count: u64) -> anyhow::Result<()> {
    let link = Backend::register(socket).await?.link().await?;
    let mut flags = Flags::new(link.clone(), BATCH);
    for first in (0..count).step_by(usize::try_from(BATCH)?) {
        flags.raise(first..count.min(first + BATCH), "").await?;
    }
    in_force(link.channel, Borrower(count - 1)).await
}

/// Looks up each of the first `count` borrowers, which fills the node's cache as use would.
pub(crate) async fn look_up_borrowers(channel: Channel, count: u64) -> anyhow::Result<()> {
    let mut client = PlatformClient::new(channel);
    for first in (0..count).step_by(usize::try_from(BATCH)?) {
        let borrowers = first..count.min(first + BATCH);
        let subjects = borrowers.map(|number| Borrower(number).subject()).collect();
        let answer = client.lookup(lookup_request(subjects)).await?;
        check_answer(
            true,
            answer
                .get_ref()
                .decisions
                .iter()
                .all(|it| it.apply() == MEASURE),
        )?;
    }
    Ok(())
}

/// Waits until a flagged borrower's measure is in force.
pub(crate) async fn in_force(channel: Channel, borrower: Borrower) -> anyhow::Result<()> {
    let mut client = PlatformClient::new(channel);
    settled("a measure takes effect", async || {
        let subjects = vec![borrower.subject()];
        let answer = client.lookup(lookup_request(subjects)).await?;
        check_answer(
            true,
            answer
                .get_ref()
                .decisions
                .iter()
                .any(|it| it.apply() == MEASURE),
        )
    })
    .await
}

/// `CheckApplication` for new borrowers.
pub(crate) struct Applications(ActivitiesClient<Channel>, Link);

impl Applications {
    pub(crate) fn new(link: Link) -> Self {
        Self(ActivitiesClient::new(link.channel.clone()), link)
    }
}

impl Caller for Applications {
    async fn call(&mut self) -> anyhow::Result<u64> {
        let borrower = Borrower::next();
        let mut attempts = Attempts::default();
        let answer = loop {
            let request = check_request(vec![borrower.subject()], borrower.case_ref());
            let request = self.1.request(request);
            if let Some(answer) = attempts
                .settle(self.0.check_application(request).await)
                .await?
            {
                break answer;
            }
        };
        ensure!(
            !answer.known && answer.complete,
            "expected a complete check of a new application, got {answer:?}"
        );
        Ok(1)
    }
}

/// The attempts at one write. The caller builds its request again, so the first needs no copy.
#[derive(Debug, Default)]
struct Attempts(usize);

impl Attempts {
    /// The answer, or `None` after waiting for as long as a busy node has asked.
    async fn settle<T>(
        &mut self,
        result: Result<Response<T>, Status>,
    ) -> Result<Option<T>, Status> {
        self.0 += 1;
        match result.as_ref().err().and_then(retry_delay) {
            Some(delay) if self.0 < MAX_ATTEMPTS => {
                tokio::time::sleep(delay).await;
                Ok(None)
            }
            _ => Ok(Some(result?.into_inner())),
        }
    }
}
