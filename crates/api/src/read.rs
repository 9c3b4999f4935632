//! What a handler may use to read. It has no access to the writer: that needs a `WriteContext`.
//! A query that serves only one group of services is a function there, not a method.

pub(crate) mod cached;

use std::sync::Arc;

use interlock_engine::ledger::rows::{LocalRow, StoredRow};
use interlock_engine::ledger::{Changes, Result, row};
use interlock_engine::local::{IdentifierTags, LocalSettings};
use interlock_engine::replica::{EvidenceReader, StoredLoan, SubjectEvidence, subject_evidence};
use interlock_node::CharterWatch;
use interlock_node::checks::CheckLog;
use interlock_node::config::sandbox::Sandbox;
use interlock_node::counter::{Counter, CounterContext, CounterState};
use interlock_node::custody::external::ExternalSigner;
use interlock_node::custody::peppers::{Peppers, RequiredPeppers};
use interlock_node::peers::Links;
use interlock_node::readiness::cluster::ClusterNode;
use interlock_node::readiness::{Readiness, SigningProblem};
use interlock_node::storage::lookup_log::LookupLog;
use interlock_node::writer::{Freshness, Report, WriterView};
use interlock_node_transport::system::clock::Clock;
use interlock_node_transport::system::shared::Shared;
use interlock_record::{Country, FeedId, MemberId, Placeholders, Span, SubjectTag, Time};
use interlock_rules::charter::Charters;
use interlock_store::Store;
use interlock_wire::v1;
use jiff::tz::TimeZone;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use tonic::Status;

use crate::borrower::FirstRecord;
use crate::queries::journal_stream::RecentPages;
use crate::responses::OwnViews;
use crate::{responses, shutting_down};

/// How far the time of an answer may be ahead of the leader's last step, if the brake is on.
const MAX_UNBRAKED: Span = Span::from_secs(1);

/// Read access to the node, with the queries that several services share. Cheap to clone.
#[derive(Clone)]
pub struct ReadContext(Shared<ReadState>);

/// The contents of a [`ReadContext`].
#[derive(Clone)]
pub struct ReadState {
    /// This node's member.
    pub me: MemberId,
    /// The feed in which the node signs.
    pub feed: FeedId,
    /// The current charters.
    pub charters: CharterWatch,
    /// The consortium's peppers.
    pub peppers: Arc<Peppers>,
    /// Identifiers that are nobody's.
    pub placeholders: Arc<Placeholders>,
    /// The store.
    pub store: Store,
    /// Whether the node's answers can be relied on.
    pub readiness: Arc<Readiness>,
    /// The cluster that the node is in, if any.
    pub cluster: Option<Arc<dyn ClusterNode>>,
    /// The context for calls to the counter. Replace the fields that both have together.
    pub counter_context: CounterContext,
    /// What `[signer]` names, for its health.
    pub external_signer: Option<Arc<ExternalSigner>>,
    /// The log of look-ups.
    pub lookup_log: LookupLog,
    /// The application checks that wait to be stored.
    pub checks: Arc<CheckLog>,
    /// The writer's state.
    pub writer: WriterView,
    /// The member's own settings.
    pub settings: Arc<LocalSettings>,
    /// What is different in a sandbox.
    pub sandbox: Arc<Sandbox>,
    /// The member's own view of decisions.
    pub views: Arc<OwnViews>,
    /// What those who follow the journal have read last.
    pub recent_pages: Arc<RecentPages>,
    /// Each open stream of customers' decisions holds one of its receivers.
    pub customer_streams: watch::Sender<()>,
    /// When the consortium's history begins.
    pub first_record: Arc<FirstRecord>,
    /// What is known about the open disputes.
    pub disputes: Arc<super::review::EvaluatedDisputes>,
    /// The clock.
    pub clock: Clock,
    /// The time zone of the dates that borrowers are told.
    pub time_zone: TimeZone,
    /// The country of identity numbers and phones that name none.
    pub country: Country,
    /// The configured contact for borrowers, which takes precedence over the charter's.
    pub borrower_contact: Option<Arc<str>>,
    /// Tells when the node shuts down, which ends the streams.
    pub shutdown: CancellationToken,
}

impl From<ReadState> for ReadContext {
    fn from(state: ReadState) -> Self {
        Self(Shared::new(state))
    }
}

impl std::ops::Deref for ReadContext {
    type Target = ReadState;

    fn deref(&self) -> &ReadState {
        &self.0
    }
}

/// Lets a service use the [`ReadContext`] in its field `write` as its own.
macro_rules! deref_to_read_context {
    ($type:ty) => {
        impl std::ops::Deref for $type {
            type Target = $crate::ReadContext;

            fn deref(&self) -> &Self::Target {
                &self.write
            }
        }
    };
}
pub(crate) use deref_to_read_context;

impl ReadContext {
    /// The same context, reading the store with the changes of a preview on top.
    pub(super) fn with_changes(&self, changes: Changes) -> Self {
        let store = self.store.with_changes(changes);
        let counter = CounterState {
            store: store.clone(),
            ..CounterState::clone(&self.counter_context)
        };
        ReadState {
            store,
            counter_context: counter.into(),
            ..ReadState::clone(self)
        }
        .into()
    }

    /// See [`CounterContext::counter`].
    pub(super) fn counter(&self) -> Result<Option<&Arc<Counter>>, Status> {
        self.counter_context.counter()
    }

    pub(super) fn uses_counter(&self) -> bool {
        self.counter_context.uses_counter()
    }

    /// The time by which the node goes: that of its clock, unless that is known to be wrong.
    pub fn now(&self) -> Time {
        self.writer.time(self.clock.now())
    }

    /// The node's time, and the freshness of an answer that is read from the store after this call.
    pub(super) fn freshness(&self) -> (Time, v1::Freshness) {
        let (now, fresh, brief) = self.brief_freshness();
        (now, responses::full_freshness(brief, &fresh, now))
    }

    /// The same for a brief answer, with the state from which a full one is made.
    pub(super) fn brief_freshness(&self) -> (Time, Freshness, v1::Freshness) {
        let fresh = self.readiness.freshness();
        let mut now = fresh.clock.time(self.clock.now());
        let verdict = self.readiness.judge(&fresh);
        // Only a leader applies the brake. Without one, measures that fall due would pass it unchecked.
        if self.cluster.is_some() && self.settings.brake.is_some() {
            now = now.min(fresh.at.plus(MAX_UNBRAKED));
        }
        let brief = responses::brief_freshness(&fresh, verdict.into());
        (now, fresh, brief)
    }

    /// Why the node cannot sign, if it cannot.
    pub fn signing_problem(&self, report: &Report, links: &Links) -> Option<SigningProblem> {
        let signer = self.external_signer.as_deref();
        SigningProblem::find(signer, report, &self.writer.freshness(), links)
    }

    /// The epoch of the pepper with which tags are made now.
    pub(super) fn epoch(&self) -> u32 {
        self.charters.now().at(self.now()).pepper_epoch
    }

    /// The peppers under which customers need tags now.
    pub(super) fn required_peppers(&self) -> RequiredPeppers {
        self.peppers.required(&self.charters.now(), self.now())
    }

    pub(super) fn evidence_reader<'a>(&'a self, charters: &'a Charters) -> EvidenceReader<'a> {
        EvidenceReader {
            ledger: &self.store,
            charters,
            member: self.me,
            now: self.now(),
        }
    }

    /// A subject's row in the column of `R`.
    pub(super) fn row<R: StoredRow>(&self, subject: SubjectTag) -> Result<Option<R>> {
        row(&self.store, subject.as_bytes())
    }

    /// What only this member knows about a subject. Blocks.
    pub(super) fn local_row(&self, subject: SubjectTag) -> Result<LocalRow> {
        Ok(self.row(subject)?.unwrap_or_default())
    }

    /// The evidence on a subject, under the current charters. Blocks.
    pub(super) fn evidence_on(&self, subject: SubjectTag) -> Result<SubjectEvidence> {
        subject_evidence(&self.store, &self.charters.now(), subject)
    }

    /// This member's loan with this number. Blocks.
    pub(super) fn stored_loan(&self, number: &str) -> Result<Option<StoredLoan>> {
        self.evidence_reader(&self.charters.now()).loan(number)
    }

    /// The identifiers of that loan's borrower; empty if there is no such loan. Blocks.
    pub(super) fn loan_identifiers(&self, number: &str) -> Result<Vec<IdentifierTags>> {
        Ok(self
            .stored_loan(number)?
            .map_or_default(|it| it.identifiers()))
    }

    /// See [`WriterView::report`].
    pub(super) async fn report(&self) -> Result<Arc<Report>, Status> {
        self.writer.report().await.map_err(|_| shutting_down())
    }

    /// The number of the journal's last entry.
    pub(super) fn journal_end(&self) -> u64 {
        *self.writer.watch_journal().borrow()
    }
}
