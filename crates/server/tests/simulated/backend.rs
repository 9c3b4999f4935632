//! The backend of a member: it writes, follows the journal and asks how things are, over gRPC. What
//! it was told it keeps, whatever becomes of the node.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use hyper_util::rt::TokioIo;
use interlock_trials::dice::Dice;
use interlock_trials::random_statements::subject;
use interlock_wire::v1::operator_client::OperatorClient;
use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::v1::{self, subject::By};
use tokio::time::sleep;
use tonic::service::interceptor::InterceptedService;
use tonic::transport::{Endpoint, Uri};
use tonic::{Code, Request, Response, Status};
use turmoil::net::TcpStream;

/// Where a node's API is on its host.
pub(crate) const API: &str = "127.0.0.1:2";
/// The token of every backend.
pub(crate) const TOKEN: &str = "ilk_simulated";
/// How many borrowers there are.
const SUBJECTS: u8 = 6;
/// How often a backend asks its node how it is.
const ASK_EVERY: Duration = Duration::from_millis(250);
/// The longest pause between two writes, in milliseconds.
const PAUSE_MS: u64 = 900;

/// A connection whose calls carry [`TOKEN`].
pub(crate) type Channel = InterceptedService<tonic::transport::Channel, Authorise>;
type Authorise = fn(Request<()>) -> Result<Request<()>, Status>;

/// A statement's id.
pub(crate) type Id = Vec<u8>;

/// What a backend knows.
pub(crate) struct Book(RefCell<Pages>);

/// The pages of a [`Book`].
pub(crate) struct Pages {
    name: String,
    dice: Dice,
    /// Whether it still begins to write.
    pub(crate) writes: bool,
    begun: u64,
    /// A write that was not acknowledged yet. It is tried until it is.
    pub(crate) pending: Option<Write>,
    /// Acknowledged flags, and whom each is about.
    pub(crate) flags: BTreeMap<Id, u8>,
    /// Acknowledged withdrawals, by flag.
    pub(crate) withdrawn: BTreeSet<Id>,
    /// How often a write was found to be on disk though its acknowledgement was lost.
    pub(crate) found_again: usize,
    /// Whether the node was reinstalled, and its store will get another id once its records return.
    pub(crate) expects_new_store_id: bool,
    /// The journal as it was told.
    pub(crate) journal: Vec<v1::WatchJournalResponse>,
    /// How the node said it is.
    pub(crate) status: Option<v1::GetStatusResponse>,
    /// The instant as of which everything is to be read again.
    pub(crate) asked: Option<prost_types::Timestamp>,
    /// What was read then.
    pub(crate) reading: Option<Reading>,
}

/// All that a node says in the end.
#[derive(Debug, Default)]
pub(crate) struct Reading {
    /// What is known and decided of each borrower.
    pub(crate) accounts: Vec<v1::ExplainResponse>,
    /// The member's own flags.
    pub(crate) own: BTreeSet<Id>,
    /// The whole journal.
    pub(crate) journal: Vec<v1::WatchJournalResponse>,
}

/// Something to be written.
#[derive(Debug, Clone)]
pub(crate) enum Write {
    Raise(u8, v1::RaiseFlagsRequest),
    Withdraw(v1::WithdrawRequest),
}

impl Book {
    pub(crate) fn new(number: u32, dice: Dice) -> Self {
        Self(RefCell::new(Pages {
            name: format!("m{number}"),
            dice,
            writes: true,
            begun: 0,
            pending: None,
            flags: BTreeMap::new(),
            withdrawn: BTreeSet::new(),
            found_again: 0,
            expects_new_store_id: false,
            journal: Vec::new(),
            status: None,
            asked: None,
            reading: None,
        }))
    }

    /// The book, open. Not across an `await`.
    pub(crate) fn open(&self) -> std::cell::RefMut<'_, Pages> {
        self.0.borrow_mut()
    }
}

impl Pages {
    /// Whether nothing waits to be acknowledged, and nothing to be read.
    pub(crate) fn is_done(&self) -> bool {
        let told = u64::try_from(self.journal.len()).expect("a short journal");
        let status = self.status.as_ref();
        !self.writes && self.pending.is_none() && status.is_some_and(|now| now.journal <= told)
    }

    fn next_write(&mut self) -> Option<Write> {
        if self.pending.is_none() && self.writes {
            self.begun += 1;
            self.pending = Some(self.any_write());
        }
        self.pending.clone()
    }

    fn any_write(&mut self) -> Write {
        let idempotency_key = format!("{}-{}", self.name, self.begun);
        let standing: Vec<&Id> = self
            .flags
            .keys()
            .filter(|flag| !self.withdrawn.contains(*flag))
            .collect();
        if !standing.is_empty() && self.dice.permille(300) {
            let one = self.dice.below(u64::try_from(standing.len()).expect("few"));
            return Write::Withdraw(v1::WithdrawRequest {
                statement: standing[usize::try_from(one).expect("few")].clone(),
                cause: v1::WithdrawCause::Error.into(),
                idempotency_key,
                ..v1::WithdrawRequest::default()
            });
        }
        let about = u8::try_from(self.dice.below(SUBJECTS.into())).expect("few");
        let reasons = [(v1::Reason::Overdue, 2), (v1::Reason::FraudSuspected, 1)];
        let severities = [(v1::Severity::Medium, 1), (v1::Severity::High, 2)];
        let flag = v1::FlagDraft {
            subject: Some(tagged(about)),
            id_type: v1::IdType::IdNumber.into(),
            reason: self.dice.weighted(&reasons).into(),
            severity: self.dice.weighted(&severities).into(),
            confidence: 100,
            applied_measure: Some(v1::Measure::Lock.into()),
            case_ref: idempotency_key.clone(),
            notice_ref: "N-1".to_owned(),
            ..v1::FlagDraft::default()
        };
        Write::Raise(
            about,
            v1::RaiseFlagsRequest {
                flags: vec![flag],
                idempotency_key,
                ..Default::default()
            },
        )
    }

    fn acknowledged(&mut self, write: Write, answer: v1::PublishResponse) {
        self.pending = None;
        // How it was before is of no interest any more.
        self.status = None;
        self.found_again += usize::from(answer.repeated_request);
        match write {
            Write::Raise(about, _) => {
                self.flags
                    .extend(answer.statements.into_iter().map(|flag| (flag, about)));
            }
            Write::Withdraw(withdrawn) => {
                self.withdrawn.insert(withdrawn.statement);
            }
        }
    }

    /// From where on to follow the journal: mostly on from what is known, now and then from before.
    fn resume(&mut self) -> usize {
        let known = u64::try_from(self.journal.len()).expect("a short journal");
        let forgotten = if self.dice.permille(300) {
            self.dice.below(known + 1)
        } else {
            0
        };
        usize::try_from(known - forgotten).expect("a short journal")
    }

    /// Takes the next journal entry after `before`.
    fn told(&mut self, before: usize, entry: v1::WatchJournalResponse) -> Result<(), String> {
        let name = &self.name;
        if entry.number != u64::try_from(before + 1).expect("a short journal") {
            return Err(format!(
                "{name} was told of entry {} after {before}",
                entry.number
            ));
        }
        match self.journal.get(before) {
            None => self.journal.push(entry),
            Some(known) if *known == entry => {}
            Some(known) => return Err(format!("{name} was told {known:?} first, then {entry:?}")),
        }
        Ok(())
    }
}

fn tagged(about: u8) -> v1::Subject {
    v1::Subject {
        by: Some(By::Tag(subject(about).0.to_vec())),
    }
}

/// Connects to the API of this host's node.
pub(crate) async fn connect() -> Result<Channel, tonic::transport::Error> {
    let connector =
        tower::service_fn(|_: Uri| async { TcpStream::connect(API).await.map(TokioIo::new) });
    let channel = Endpoint::from_static("http://api")
        .connect_with_connector(connector)
        .await?;
    let authorise: Authorise = |mut request| {
        let value = format!("Bearer {TOKEN}").parse().expect("it is ASCII");
        request.metadata_mut().insert("authorization", value);
        Ok(request)
    };
    Ok(InterceptedService::new(channel, authorise))
}

/// Uses the node of this host, for as long as it lives.
pub(crate) async fn work(book: &Book) -> turmoil::Result {
    let channel = connect().await?;
    tokio::try_join!(
        write(book, &channel),
        follow(book, &channel),
        ask(book, &channel)
    )?;
    Ok(())
}

async fn write(book: &Book, channel: &Channel) -> turmoil::Result {
    let mut platform = PlatformClient::new(channel.clone());
    loop {
        let next = book.open().next_write();
        if let Some(write) = next {
            let answer = match write.clone() {
                Write::Raise(_, request) => platform.raise_flags(request).await,
                Write::Withdraw(request) => platform.withdraw(request).await,
            };
            match answer.map(Response::into_inner) {
                Ok(answer) => book.open().acknowledged(write, answer),
                // It has not heard enough of the others yet to sign, or its queue is full.
                Err(status)
                    if matches!(status.code(), Code::Unavailable | Code::ResourceExhausted) => {}
                Err(status) => return Err(format!("{write:?}: {status}"))?,
            }
        }
        let pause = book.open().dice.below(PAUSE_MS);
        sleep(Duration::from_millis(pause)).await;
    }
}

async fn follow(book: &Book, channel: &Channel) -> turmoil::Result {
    loop {
        follow_store(book, channel).await?;
        let mut pages = book.open();
        if !std::mem::take(&mut pages.expects_new_store_id) {
            return Err(format!("{}'s store has another id", pages.name).into());
        }
        pages.journal.clear();
    }
}

/// Follows the journal until the store has another id.
async fn follow_store(book: &Book, channel: &Channel) -> turmoil::Result {
    let mut operator = OperatorClient::new(channel.clone());
    let mut known = book.open().resume();
    let cursor = known
        .checked_sub(1)
        .map(|last| book.open().journal[last].cursor.clone());
    let request = v1::WatchJournalRequest {
        cursor: cursor.unwrap_or_default(),
        ..Default::default()
    };
    let mut entries = match operator.watch_journal(request).await {
        Err(status) if is_other_store(&status) => return Ok(()),
        response => response?.into_inner(),
    };

    loop {
        let entry = match entries.message().await {
            Err(status) if is_other_store(&status) => return Ok(()),
            message => message?.ok_or("the journal has ended")?,
        };
        let mut pages = book.open();
        if pages
            .journal
            .first()
            .is_some_and(|first| store_of(first) != store_of(&entry))
        {
            return Ok(());
        }
        pages.told(known, entry)?;
        known += 1;
    }
}

fn is_other_store(status: &Status) -> bool {
    status.message().contains("belongs to another store")
}

fn store_of(entry: &v1::WatchJournalResponse) -> Option<&str> {
    entry.cursor.split('.').next()
}

async fn ask(book: &Book, channel: &Channel) -> turmoil::Result {
    let mut operator = OperatorClient::new(channel.clone());
    loop {
        let status = operator
            .get_status(v1::GetStatusRequest {})
            .await?
            .into_inner();
        let asked = {
            let mut pages = book.open();
            pages.status = Some(status);
            pages.asked.take()
        };
        if let Some(at) = asked {
            let reading = read(channel, at).await?;
            book.open().reading = Some(reading);
        }
        sleep(ASK_EVERY).await;
    }
}

/// Reads everything that a node knows, as of `at`.
async fn read(channel: &Channel, at: prost_types::Timestamp) -> Result<Reading, Status> {
    let mut platform = PlatformClient::new(channel.clone());
    let mut operator = OperatorClient::new(channel.clone());
    let mut reading = Reading::default();
    for about in 0..SUBJECTS {
        let request = v1::ExplainRequest {
            subject: Some(tagged(about)),
            at: Some(at),
            ..Default::default()
        };
        reading
            .accounts
            .push(platform.explain(request).await?.into_inner());
    }
    let request = v1::ListFlagsRequest {
        limit: 1_000,
        ..v1::ListFlagsRequest::default()
    };
    let own = platform.list_flags(request).await?.into_inner();
    reading.own = own.flags.into_iter().map(|flag| flag.statement).collect();
    let end = operator
        .get_status(v1::GetStatusRequest {})
        .await?
        .into_inner()
        .journal;
    let request = v1::WatchJournalRequest::default();
    let mut entries = operator.watch_journal(request).await?.into_inner();
    while u64::try_from(reading.journal.len()).expect("a short journal") < end {
        let entry = entries.message().await?;
        reading
            .journal
            .push(entry.ok_or_else(|| Status::data_loss("the journal has ended"))?);
    }
    Ok(reading)
}
