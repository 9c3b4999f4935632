//! Removes what has expired, and looks for a loss of the instance's own commits or of all tables.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use interlock_counter_core::recovery;
use interlock_counter_core::store::{HistoryQuery, Query};
use interlock_counter_core::transaction::Transaction;
use interlock_record::Span;
use interlock_wire::counter::Mark;

use crate::store::StoreError;
use crate::worker::Worker;

/// How often expired rows are looked for. That also shows whether the database works.
const SWEEP_EVERY: Duration = Duration::from_secs(1);
const MAX_SWEPT: usize = 256;
/// A node that has not polled for longer compares all its entries.
const CHANGES_KEPT: i64 = Span::from_days(7).micros();

impl Worker {
    pub(crate) async fn sweep_forever(self) {
        let mut empty_since = None;
        loop {
            let mut swept = self.sweep().await;
            if !matches!(swept, Err(StoreError::NotInitialised)) {
                empty_since = None;
            } else if empty_since.get_or_insert_with(Instant::now).elapsed()
                >= self.shared.options.limits.empty_grace
            {
                swept = self.create_tables().await.map(|()| 0);
            }
            self.shared.note_database(swept.as_ref().err());
            if !matches!(swept, Ok(MAX_SWEPT)) {
                tokio::time::sleep(SWEEP_EVERY).await;
            }
        }
    }

    /// Returns how many rows were due.
    async fn sweep(&self) -> Result<usize, StoreError> {
        self.verify_own_marks().await?;

        let want = |rows: &Transaction, query: &mut Query| {
            query.due = if rows.subjects().is_empty() {
                MAX_SWEPT
            } else {
                0
            };
            rows.want_expired_tombstones(query);
        };
        let expire = |rows: &mut Transaction| {
            let due = rows.subjects();
            for subject in &due {
                rows.rewrite(subject, |_| ());
            }
            rows.expire_tombstones();
            (due.len(), rows.now, rows.consortium.clone())
        };
        let Some(((count, now, consortium), _)) = self.attempt(want, expire).await? else {
            return Ok(0);
        };

        self.store
            .trim_log(now - self.shared.options.limits.log_retention.micros())
            .await?;
        let members: Vec<_> = consortium
            .charters
            .member_ids()
            .iter()
            .map(ToString::to_string)
            .collect();
        self.store
            .trim_changes(&members, now - CHANGES_KEPT)
            .await?;
        Ok(count)
    }

    /// Detects a loss even if the members that it concerns are offline.
    async fn verify_own_marks(&self) -> Result<(), StoreError> {
        let unverified = self.shared.unverified_marks().clone();
        let count = unverified.len();
        let mut by_member = BTreeMap::<String, Vec<Mark>>::new();
        for (member, mark) in unverified {
            by_member.entry(member).or_default().push(mark);
        }

        let mut queries = BTreeMap::new();
        for (member, marks) in by_member {
            let numbers = marks.iter().map(|it| it.number).collect();
            queries.insert(
                HistoryQuery {
                    member,
                    numbers,
                    after: None,
                },
                marks,
            );
        }

        let window = self.shared.options.limits.recovery_window;
        let want = |_: &Transaction, query: &mut Query| {
            query.histories.extend(queries.keys().cloned());
        };
        let verify = |rows: &mut Transaction| {
            for (query, marks) in &queries {
                rows.verify_marks(query, marks.iter(), window);
            }
        };
        while self.attempt(want, verify).await?.is_none() {}

        // The last one stays, to show a restore while the instance is idle.
        self.shared
            .unverified_marks()
            .drain(..count.saturating_sub(1));
        Ok(())
    }

    /// Tables without settings are left alone, because a restore may be filling them.
    async fn create_tables(&self) -> Result<(), StoreError> {
        let options = &self.shared.options;
        let known = self.shared.consortium.borrow().clone();
        if self.store.has_tables().await? {
            return Err(StoreError::NotInitialised);
        }
        let now = self.store.stamps().next(options.clock.now().micros());
        let recovery = recovery::begin(&known.charters, now, options.limits.recovery_window);
        options
            .create_tables(&known.file, known.created_at, Some(&recovery))
            .await?;
        self.shared.note_loss();
        Ok(())
    }
}
