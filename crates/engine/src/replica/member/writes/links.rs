//! Links imports and requests for approval to the borrowers whom they affect, for searches of the audit log.

use interlock_record::{Span, Time};

use super::WriteExecutor;
use crate::ledger::rows::AuditLinkRow;
use crate::ledger::{Column, Ledger as _, Result};

const SWEEP_INTERVAL: Span = Span::from_secs(3_600);
/// The most links that one step removes.
const MAX_REMOVED: usize = 64;

impl WriteExecutor<'_, '_> {
    /// Links an import or request to tags or statement ids, for the charter's retention period.
    pub(super) fn link(&mut self, id: u64, names: impl Iterator<Item = [u8; 32]>) -> Result<()> {
        let mut prefixes: Vec<_> = names.map(AuditLinkRow::prefix).collect();
        if !prefixes.is_empty() {
            let now = self.work.now;
            let key = AuditLinkRow::key(now.plus(self.feeds.charters.limits_at(now).retention), id);
            prefixes.extend(
                self.work
                    .draft
                    .row::<AuditLinkRow>(&key)?
                    .unwrap_or_default()
                    .prefixes,
            );
            self.work.draft.put(key, &AuditLinkRow { id, prefixes });
        }
        Ok(())
    }

    pub(super) fn remove_expired_links(&mut self) -> Result<()> {
        let now = self.work.horizon();
        let is_recent = |at: Time| (at..at.plus(SWEEP_INTERVAL)).contains(&now);
        if !self.timers.links_swept_at.is_some_and(is_recent) {
            let from = AuditLinkRow::PREFIX;
            let to = AuditLinkRow::key(now, 0);
            let expired = self
                .work
                .draft
                .range(Column::Meta, from, &to, MAX_REMOVED)?;
            self.timers.links_swept_at = (expired.len() < MAX_REMOVED).then_some(now);
            for (key, _) in expired {
                self.work.draft.remove(Column::Meta, key);
            }
        }
        Ok(())
    }
}
