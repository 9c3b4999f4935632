//! A node's services without its listeners; and how they answer while the writer is busy.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use interlock_node::access::{Access, Caller};
use interlock_node::counter::CounterState;
use interlock_node::custody::SecretAccess;
use interlock_node::custody::peppers::Peppers;
use interlock_node::custody::salts::Salts;
use interlock_node::readiness::Readiness;
use interlock_node::readiness::disk_space::DiskWatch;
use interlock_node::storage::lookup_log::{LookupLog, LookupsConfig};
use interlock_node::writer::{WriterSide, WriterView};
use interlock_record::{Country, SubjectTag};
use interlock_store::{ContentKeys, Store};
use interlock_wire::v1::operator_server::Operator as _;
use interlock_wire::v1::platform_server::Platform as _;
use interlock_wire::v1::review_server::Review as _;
use interlock_wire::v1::{self, subject::By};
use tokio::sync::watch;
use tokio_stream::StreamExt as _;
use tonic::{Code, Request, Response, Status};
use tonic_types::StatusExt as _;

use super::stopped_writer::StoppedWriter;
use super::{ReadState, ReviewService, ServiceHandles, WriteContext};
use crate::requests::person::origin;

const MAX_QUEUED: usize = interlock_engine::replica::BatchLimits::DEFAULT.queued_commands;

/// A node of which nothing runs.
pub(crate) struct StoppedNode {
    pub(crate) handles: ServiceHandles,
    writer: StoppedWriter,
}

impl StoppedNode {
    pub(crate) fn new(store: Store, directory: &Path) -> Self {
        let stopped = StoppedWriter::new(store, directory);
        let counter = stopped.state.clone();
        let CounterState {
            charters,
            store,
            checks,
            clock,
            shutdown,
            ..
        } = counter.clone();
        let feed = stopped.feed;
        let writer = stopped.handle.clone();
        let (disk, _) = DiskWatch::begin(directory, &shutdown).expect("the disk has a size");
        let peppers = Arc::new(Peppers::new(BTreeMap::new()));
        let side = WriterSide {
            writer: writer.clone(),
            links: Arc::default(),
            charters: charters.clone(),
        };
        let lookups = LookupsConfig {
            log: directory.join("lookups"),
            keep: None,
            require: Vec::new(),
        };
        let read = ReadState {
            counter_context: counter.into(),
            external_signer: None,
            readiness: Readiness::new(feed, side, &disk, &peppers, &clock, None),
            cluster: None,
            me: feed.member,
            feed,
            charters,
            peppers,
            placeholders: Arc::default(),
            store,
            lookup_log: LookupLog::open(&lookups).expect("it opens"),
            checks,
            writer: WriterView::clone(&writer),
            settings: Arc::default(),
            sandbox: Arc::default(),
            views: Arc::default(),
            recent_pages: Arc::default(),
            customer_streams: watch::Sender::default(),
            first_record: Arc::default(),
            disputes: Arc::default(),
            country: Country::CHINA,
            time_zone: jiff::tz::TimeZone::UTC,
            borrower_contact: None,
            clock: clock.clone(),
            shutdown,
        };
        let access = Access::open(&directory.join("tokens.toml"), SecretAccess::Owner)
            .expect("no tokens yet");
        let handles = ServiceHandles {
            protection: super::ProtectionMonitor::new(
                &access,
                super::ArrearsMonitor::new(None),
                clock.now(),
            ),
            read: read.into(),
            writer,
            access,
            disk,
            salts: Salts::new([0; 32]),
            content_keys: ContentKeys::open(&directory.join("keys")).expect("it opens"),
            links: stopped.links.clone(),
            needs_notice: false,
            loans: interlock_node::config::LoansConfig::default(),
            started_at: clock.now(),
        };
        Self {
            handles,
            writer: stopped,
        }
    }

    /// Starts its writer.
    fn write(self) {
        self.writer.start();
    }
}

/// The source files below a directory.
fn sources(directory: &Path) -> Vec<PathBuf> {
    let paths = std::fs::read_dir(directory)
        .expect("a directory")
        .map(|it| it.expect("read").path());
    paths
        .flat_map(|path| {
            if path.is_dir() {
                sources(&path)
            } else {
                vec![path]
            }
        })
        .collect()
}

#[test]
fn handlers_do_not_reach_the_writer_directly() {
    let services = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    for path in sources(&services)
        .iter()
        .filter(|path| !path.ends_with("tests.rs"))
    {
        let text = std::fs::read_to_string(path).expect("a source file");
        let source = text.split("#[cfg(test)]").next().unwrap_or_default();
        for name in ["WriterHandle", "store.commit("] {
            let may_hold_writer =
                path.ends_with("src/write.rs") || path.ends_with("src/handles.rs");
            let is_allowed = name == "WriterHandle" && may_hold_writer;
            assert!(
                is_allowed || !source.contains(name),
                "{} uses {name}",
                path.display()
            );
        }
    }
}

fn empty<T: Default>() -> Request<T> {
    Request::new(T::default())
}

fn subject(number: usize) -> v1::Subject {
    let mut tag = [0; 32];
    tag[..8].copy_from_slice(&number.to_be_bytes());
    v1::Subject {
        by: Some(By::Tag(SubjectTag(tag).0.to_vec())),
    }
}

/// A request to raise a flag, always the same one for a number.
fn flag_request(number: usize) -> Request<v1::RaiseFlagsRequest> {
    let flag = v1::FlagDraft {
        subject: Some(subject(number)),
        id_type: v1::IdType::Device.into(),
        reason: v1::Reason::Overdue.into(),
        severity: v1::Severity::High.into(),
        confidence: 100,
        applied_measure: Some(v1::Measure::Lock.into()),
        ..v1::FlagDraft::default()
    };
    let idempotency_key = format!("flag {number}");
    let request = v1::RaiseFlagsRequest {
        flags: vec![flag],
        idempotency_key,
        ..Default::default()
    };
    Request::new(request)
}

async fn raise(
    handles: ServiceHandles,
    number: usize,
) -> Result<Response<v1::PublishResponse>, Status> {
    Caller::Owner
        .scope(handles.platform_service().raise_flags(flag_request(number)))
        .await
}

/// An answer that must not wait for the writer.
async fn unhindered<T>(
    answer: impl Future<Output = Result<Response<T>, Status>>,
) -> Result<T, Status> {
    let answer = tokio::time::timeout(Duration::from_secs(2), answer).await;
    answer.expect("it does not wait").map(Response::into_inner)
}

#[tokio::test(start_paused = true)]
async fn a_busy_node_answers_and_refuses_what_it_cannot_write_in_time() {
    let directory = tempfile::tempdir().expect("a directory");
    let store = Store::open(&directory.path().join("data"), [1; 8]).expect("it opens");
    let node = StoppedNode::new(store, directory.path());
    let handles = node.handles.clone();
    let (platform, operator) = (handles.platform_service(), handles.operator_service());
    let queued: Vec<_> = (0..MAX_QUEUED)
        .map(|number| tokio::spawn(raise(handles.clone(), number)))
        .collect();
    while handles.writer.queued() < MAX_QUEUED {
        tokio::task::yield_now().await;
    }

    let refused = unhindered(raise(handles.clone(), MAX_QUEUED))
        .await
        .expect_err("there is no room");
    assert_eq!(refused.code(), Code::ResourceExhausted);
    let details = refused.get_error_details();
    assert_eq!(
        details.error_info().map(|info| info.reason.as_str()),
        Some("OVERLOADED")
    );
    let delay = details
        .retry_info()
        .and_then(|info| info.retry_delay)
        .expect("it is told when");
    assert!(delay > Duration::ZERO);
    let status = unhindered(Caller::Owner.scope(operator.get_status(empty())))
        .await
        .expect("it answers");
    assert_eq!((status.records, status.not_signing.as_str()), (0, ""));
    let peers = unhindered(Caller::Owner.scope(operator.list_peers(empty())))
        .await
        .expect("it answers");
    assert_eq!(peers.peers.len(), 3);
    let request = v1::LookupRequest {
        subjects: vec![subject(0)],
        ..Default::default()
    };
    let lookup = Caller::Owner.scope(platform.lookup(Request::new(request)));
    let found = unhindered(lookup).await.expect("it answers");
    assert_eq!(found.decisions.len(), 1);

    node.write();
    for write in queued {
        write
            .await
            .expect("it does not panic")
            .expect("what was queued is written");
    }
    let status = unhindered(Caller::Owner.scope(operator.get_status(empty())))
        .await
        .expect("it answers");
    assert!(status.records > 0, "what was acknowledged is in it");
    // Nothing of the refused request was written: sent again, it is the first with its key.
    for repeated in [false, true] {
        let raised = unhindered(raise(handles.clone(), MAX_QUEUED))
            .await
            .expect("there is room");
        assert_eq!(raised.repeated_request, repeated);
    }
}

#[tokio::test(start_paused = true)]
async fn a_request_without_a_caller_is_refused() {
    let directory = tempfile::tempdir().expect("a directory");
    let store = Store::open(&directory.path().join("data"), [1; 8]).expect("it opens");
    let node = StoppedNode::new(store, directory.path());
    let all_refused = |handles: ServiceHandles| async move {
        let lookup = v1::LookupRequest {
            subjects: vec![subject(0)],
            ..Default::default()
        };
        let explain = v1::ExplainRequest {
            subject: Some(subject(0)),
            ..Default::default()
        };
        let (platform, operator) = (handles.platform_service(), handles.operator_service());
        let review = ReviewService {
            write: WriteContext::new(&handles),
        };
        let mut journal = unhindered(operator.watch_journal(empty()))
            .await
            .expect("a stream");
        for error in [
            unhindered(platform.lookup(Request::new(lookup)))
                .await
                .err(),
            unhindered(platform.explain(Request::new(explain)))
                .await
                .err(),
            unhindered(platform.raise_flags(flag_request(0)))
                .await
                .err(),
            unhindered(review.exempt(empty())).await.err(),
            unhindered(review.list_audit(empty())).await.err(),
            unhindered(operator.get_status(empty())).await.err(),
            journal.next().await.and_then(Result::err),
        ] {
            assert_eq!(
                error.map(|status| status.code()),
                Some(Code::PermissionDenied)
            );
        }
        assert_eq!(handles.writer.queued(), 0);
    };
    all_refused(node.handles.clone()).await;
    Caller::Guest.scope(all_refused(node.handles.clone())).await;
    let spawned = async { tokio::spawn(all_refused(node.handles.clone())).await };
    Caller::Owner
        .scope(spawned)
        .await
        .expect("a spawned task does not inherit the caller");
}

#[tokio::test(start_paused = true)]
async fn a_write_that_contradicts_the_method_table_is_refused() {
    let directory = tempfile::tempdir().expect("a directory");
    let store = Store::open(&directory.path().join("data"), [1; 8]).expect("it opens");
    let handles = StoppedNode::new(store, directory.path()).handles;
    let write = WriteContext::new(&handles);
    let refusals = Caller::Owner.scope(async {
        let read = origin(&empty::<v1::LookupRequest>(), Country::CHINA).expect("a caller");
        let export = origin(&empty::<v1::ExportFlagsRequest>(), Country::CHINA).expect("a caller");
        let unaudited =
            origin(&empty::<v1::RaiseFlagsRequest>(), Country::CHINA).expect("a caller");
        let audited = origin(&empty::<v1::WithdrawRequest>(), Country::CHINA).expect("a caller");
        let publish = |person| {
            let nothing = write.statements(None, &[]).expect("no salts are needed");
            Box::new(super::write::Submission::new(nothing, person, None))
        };
        [
            write.submit(&read, publish(None)).await.err(),
            write
                .submit(&export, publish(Some(export.account())))
                .await
                .err(),
            write.submit(&audited, publish(None)).await.err(),
            write
                .submit(&unaudited, publish(Some(unaudited.account())))
                .await
                .err(),
        ]
    });
    let refusals = tokio::time::timeout(Duration::from_secs(1), refusals).await;
    for refusal in refusals.expect("none reaches the stopped writer") {
        assert_eq!(refusal.map(|status| status.code()), Some(Code::Internal));
    }
    assert_eq!(handles.writer.queued(), 0);
}

#[tokio::test(start_paused = true)]
async fn the_verdict_does_not_wait_for_the_writer() {
    use v1::DegradedReason::{Behind, Clock};
    let directory = tempfile::tempdir().expect("a directory");
    let store = Store::open(&directory.path().join("data"), [1; 8]).expect("it opens");
    let handles = StoppedNode::new(store, directory.path()).handles;
    let has = |fresh: &_| {
        [Behind, Clock].map(|it| handles.read.readiness.judge(fresh).reasons.contains(&it))
    };
    let mut fresh = handles.writer.freshness();
    fresh.at = handles.read.now();
    assert_eq!(has(&fresh), [false, false]);
    fresh.at = fresh.at.minus(interlock_record::Span::from_days(1));
    assert_eq!(has(&fresh), [false, true]);
    tokio::time::advance(std::time::Duration::from_secs(11)).await;
    assert_eq!(has(&fresh), [true, false]);
}
