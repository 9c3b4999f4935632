//! Scans flags and loans in the background when somebody asks for the result, and keeps the last one.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use interlock_engine::ledger::Column;
use interlock_record::{Span, Time};
use interlock_wire::{timestamp, v1};
use tokio::sync::{Mutex, OwnedMutexGuard, watch};
use tonic::Status;

use super::book::BookCounts;
use super::former_members::FlagsWithoutTrustee;
use super::summary::Summary;
use super::{ArrearsReader, ROWS_PER_STEP};
use crate::queries::absent::ReportSchedule;
use crate::queries::exposure::LinkedDocuments;
use crate::{ReadContext, SubjectScan, read_for_stream};

/// How long a call waits for a scan.
const MAX_WAIT: Duration = Duration::from_secs(3);
/// How long the list of conditions waits for one, which is enough for a small store.
const BRIEF_WAIT: Duration = Duration::from_millis(100);
/// A result is kept this many times as long as its scan took, so that scans use 1% of a core.
const KEEP_FACTOR: u32 = 100;
/// A scan that takes longer than this would be noticed by look-ups.
const SHORT_SCAN: Duration = Duration::from_secs(1);
/// Its result is kept at least this long.
const MIN_KEEP: Duration = Duration::from_secs(3_600);
/// It is kept at most this long, so that a warning still comes before the decay.
const MAX_KEEP: Duration = Duration::from_hours(12);

/// The state that all scans of a node share.
#[derive(Default)]
pub struct ArrearsMonitor {
    /// The setting `loans.report_interval`.
    pub(crate) report_interval: Option<Span>,
    /// Held by the one scan that is running.
    running: Arc<Mutex<()>>,
    last: watch::Sender<Option<FinishedScan>>,
    /// Whether the last scan must be repeated, however recent it is.
    is_outdated: AtomicBool,
    /// The loans at risk, and when they were counted by a scan or an export.
    exposure: watch::Sender<Option<(u64, Time)>>,
}

#[derive(Clone)]
struct FinishedScan {
    status: v1::ReportingStatus,
    finished_at: Time,
    /// The same on a clock that runs even while the node's is stepped.
    finished: Instant,
    took: Duration,
}

impl FinishedScan {
    fn age(&self, now: Time) -> Duration {
        let age = Duration::from_micros(now.micros().abs_diff(self.finished_at.micros()));
        age.max(self.finished.elapsed())
    }

    /// After how long the scan is repeated.
    fn kept_for(&self) -> Duration {
        let kept = self.took * KEEP_FACTOR;
        if self.took < SHORT_SCAN {
            return kept;
        }
        kept.clamp(MIN_KEEP, MAX_KEEP)
    }

    /// Whether the result may still be shown while the scan is repeated.
    fn is_recent(&self, now: Time) -> bool {
        self.age(now) < self.kept_for() + MIN_KEEP
    }
}

impl ArrearsMonitor {
    /// A monitor that has not scanned the book yet.
    pub fn new(report_interval: Option<Span>) -> Self {
        Self {
            report_interval,
            ..Self::default()
        }
    }

    /// The latest count of loans at risk.
    pub(crate) fn exposure(&self) -> Option<v1::ExposureCount> {
        self.exposure.borrow().map(|(loans, at)| v1::ExposureCount {
            loans,
            counted_at: Some(timestamp(at)),
        })
    }

    /// Keeps a count of loans at risk that began at `counted_at`.
    pub(crate) fn note_exposure(&self, loans: u64, counted_at: Time) {
        self.exposure.send_replace(Some((loans, counted_at)));
    }

    /// Has the next caller scan again, because a list has changed which loans are absent.
    pub(crate) fn invalidate(&self) {
        self.is_outdated.store(true, Ordering::Relaxed);
    }

    /// The result of the last scan.
    pub fn last_reporting_status(&self) -> Option<v1::ReportingStatus> {
        self.last_scan().map(|it| it.status)
    }

    /// Starts a scan if one is due, and waits for it if it is brief. Returns the last result, if that is recent.
    pub async fn update(self: &Arc<Self>, context: &ReadContext) -> Option<v1::ReportingStatus> {
        let last = self.last_scan();
        let may_be_brief = last.as_ref().is_none_or(|it| it.took < BRIEF_WAIT);
        let is_old = last.is_none_or(|it| it.age(context.now()) >= it.kept_for());
        if (is_old || self.is_outdated.load(Ordering::Relaxed))
            && let Ok(turn) = self.running.clone().try_lock_owned()
        {
            let scan = tokio::spawn(self.clone().refresh(context.clone(), turn));
            if may_be_brief {
                let _ = tokio::time::timeout(BRIEF_WAIT, scan).await;
            }
        }
        self.recent_status(context.now())
    }

    /// Scans now. If that takes too long, the scan continues, and a recent result is returned.
    pub(crate) async fn reporting_status(
        self: &Arc<Self>,
        context: &ReadContext,
    ) -> Result<Option<v1::ReportingStatus>, Status> {
        let refresh = async {
            let turn = self.running.clone().lock_owned().await;
            // A caller that polls for a long scan must not start the next one.
            if self
                .last_scan()
                .is_some_and(|it| it.took > MAX_WAIT && it.age(context.now()) < it.took)
            {
                return Ok(Ok(()));
            }
            tokio::spawn(self.clone().refresh(context.clone(), turn)).await
        };
        if let Ok(Ok(Err(failure))) = tokio::time::timeout(MAX_WAIT, refresh).await {
            return Err(failure);
        }
        Ok(self.recent_status(context.now()))
    }

    fn recent_status(&self, now: Time) -> Option<v1::ReportingStatus> {
        let recent = self.last_scan().filter(|it| it.is_recent(now));
        recent.map(|it| it.status)
    }

    fn last_scan(&self) -> Option<FinishedScan> {
        self.last.borrow().clone()
    }

    async fn refresh(
        self: Arc<Self>,
        context: ReadContext,
        _turn: OwnedMutexGuard<()>,
    ) -> Result<(), Status> {
        let started = Instant::now();
        self.is_outdated.store(false, Ordering::Relaxed);
        let status = tokio::select! {
            status = self.scan_store(&context) => status?,
            () = context.shutdown.cancelled() => return Ok(()),
        };
        let scan = FinishedScan {
            status,
            finished_at: context.now(),
            finished: Instant::now(),
            took: started.elapsed(),
        };
        self.last.send_replace(Some(scan));
        Ok(())
    }

    async fn scan_store(&self, context: &ReadContext) -> Result<v1::ReportingStatus, Status> {
        let mut status = scan_arrears(context).await?;

        let loans = SubjectScan::loans(&context.store, ROWS_PER_STEP);
        let reader = context.clone();
        let interval = self.report_interval;
        let schedule = read_for_stream(move || ReportSchedule::read(&reader, interval)).await?;
        let linked = SubjectScan::customers(&context.store, ROWS_PER_STEP)
            .add_to(LinkedDocuments::default(), LinkedDocuments::add)
            .await?;
        let book = BookCounts::new(context, schedule, linked);
        let book = loans.add_to(book, BookCounts::add).await?;
        self.note_exposure(book.at_risk, book.now);
        book.finish(&mut status);

        if let Some(flags) = FlagsWithoutTrustee::new(context) {
            let scan = SubjectScan::new(&context.store, Column::Evidence, ROWS_PER_STEP);
            status.flags_without_trustee =
                scan.add_to(flags, FlagsWithoutTrustee::add).await?.counts;
        }
        Ok(status)
    }
}

async fn scan_arrears(context: &ReadContext) -> Result<v1::ReportingStatus, Status> {
    let Some(reader) = ArrearsReader::new(context) else {
        let checked_at = Some(timestamp(context.now()));
        return Ok(v1::ReportingStatus {
            checked_at,
            ..Default::default()
        });
    };
    let summary = reader
        .scan()
        .add_to(Summary::new(reader), Summary::add)
        .await?;
    Ok(summary.finish())
}
