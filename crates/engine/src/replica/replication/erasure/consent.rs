//! Remembers the cases whose flag or entry this member has erased because consent was withdrawn.

use interlock_record::{Erase, EraseGround, MemberId, Statement, SubjectTag, Time};

use crate::ledger::rows::RequestRow;
use crate::ledger::{Column, Ledger, Result, marker_key, row};
use crate::replica::evidence::index::known_statement;
use crate::replica::evidence::known::{case_digest, history_digest};
use crate::replica::step::work::Work;

/// The domain of the marker. It does not expire, because a loan can run for decades.
const WITHDRAWN: &str = "interlock/consent-withdrawn/v1\0";

/// The markers of one loan of a member.
pub(crate) struct WithdrawnConsent(Vec<Vec<u8>>);

impl WithdrawnConsent {
    /// A flag's marker has the case as it was signed, so each spelling of the number has a key.
    pub(crate) fn of(
        member: MemberId,
        number: &str,
        tags: impl Iterator<Item = SubjectTag>,
    ) -> Self {
        let keys = tags.flat_map(|tag| {
            let current = case_digest(member, tag, number);
            let history = history_digest(member, tag, number);
            [number, &current, &history].map(|case| marker_key(WITHDRAWN, case, tag))
        });
        Self(keys.collect())
    }

    /// When consent was last withdrawn, in µs.
    pub(crate) fn latest(&self, ledger: &dyn Ledger) -> Result<Option<i64>> {
        let mut latest = None;
        for key in &self.0 {
            latest = latest.max(row::<RequestRow>(ledger, key)?.map(|it| it.time));
        }
        Ok(latest)
    }

    pub(crate) fn forget(self, work: &mut Work<'_>) {
        for key in self.0 {
            work.draft.remove(Column::Requests, key);
        }
    }

    pub(crate) fn keep(case: &str, tag: SubjectTag, at: Time, work: &mut Work<'_>) {
        let row = RequestRow {
            time: at.micros(),
            kept_until: Some(i64::MAX),
            ..RequestRow::default()
        };
        work.draft.put(marker_key(WITHDRAWN, case, tag), &row);
    }

    /// Notes an erasure that `member`, which is this node's, has signed at `signed_at`. It counts even
    /// while it waits for a quorum.
    pub(crate) fn note_erasure(
        erase: &Erase,
        member: MemberId,
        signed_at: Time,
        work: &mut Work<'_>,
    ) -> Result<()> {
        if erase.ground != EraseGround::ConsentWithdrawn {
            return Ok(());
        }

        let known = known_statement(&work.draft, erase.statement)?;
        let own = known.filter(|it| it.position.member == member);
        let statement = own.and_then(|it| Statement::reread(it.kept()?.1));
        if let Some(Statement::Flag(flag)) = statement
            && let Some(case) = &flag.case_ref
        {
            Self::keep(case, flag.subject, signed_at, work);
        }
        Ok(())
    }
}
