//! Encoding journal events as rows, and decoding them.

use interlock_record::{Digest, FeedId, MemberId, RecordId, StatementId, SubjectTag, Time};
use interlock_types::claims::{MissingHead, SignedHead};

use crate::ledger::LedgerError;
use crate::ledger::rows::{JournalRow, WrongfulRow, measure};
use crate::replica::step::interface::{EndCause, Ending, WrongfulMeasure};
use crate::replica::step::journal::event::{DecidedMeasure, JournalEntry, JournalEvent};
use crate::replica::step::journal::local_event::{self, LocalEvent};
use crate::replica::step::journal::{LogPlace, contains_subject};

/// The kinds of statements that are journaled, by their number in the journal.
pub(super) const STATEMENT_KINDS: [&str; 10] = [
    "flag", "withdraw", "recall", "dispute", "resolve", "cure", "receipt", "seen", "release",
    "erase",
];
pub(crate) const STATEMENT: u32 = 1;
pub(crate) const INERT: u32 = 2;
const ANNOUNCED: u32 = 3;
const EFFECTIVE: u32 = 4;
const REVISED: u32 = 5;
const TRIPPED: u32 = 6;
const EQUIVOCATION: u32 = 7;
const VOID: u32 = 8;
const BRANCH_TAKEN: u32 = 9;
const CHARTER_CHANGED: u32 = 10;
const CHARTER_FORKED: u32 = 11;
const ERASED: u32 = 12;
const SIGNING_FORCED: u32 = 20;
const BACKUP_MADE: u32 = 40;
const RESTORED: u32 = 41;
const COMMITS_LOST: u32 = 42;
const LOSS_ACKNOWLEDGED: u32 = 43;
const LATE: u32 = 21;
const LATE_BURST: u32 = 22;
/// A row with several entries.
pub(crate) const BATCH: u32 = 100;

/// A kind of statement by its name.
pub(crate) fn kind_of(name: &str) -> Option<&'static str> {
    STATEMENT_KINDS.into_iter().find(|kind| *kind == name)
}

impl JournalEvent {
    /// The event's row.
    pub(crate) fn to_row(&self, recorded_at: Time) -> JournalRow {
        let plain = |kind| JournalRow {
            kind,
            ..JournalRow::default()
        };
        let in_feed = |kind, feed: &FeedId, sequence: &u64| JournalRow {
            member: feed.member.to_string(),
            feed: feed.number.0,
            sequence: *sequence,
            ..plain(kind)
        };
        let in_log = |kind, code: &str, place: &LogPlace| JournalRow {
            code: code.to_owned(),
            arrivals: place.arrival,
            index: place.index,
            count: 1,
            ..plain(kind)
        };

        let mut row = match self {
            Self::Statement {
                kind,
                subject,
                place,
                ..
            } => JournalRow {
                // Kinds that contain their subject are read from the log.
                subject: match subject {
                    Some(tag) if !contains_subject(kind) => tag.to_vec(),
                    _ => Vec::new(),
                },
                ..in_log(STATEMENT, kind, place)
            },
            Self::Inert { code, place, .. } => in_log(INERT, code, place),
            Self::Announced(decided) => decided.to_row(ANNOUNCED),
            Self::Effective(decided) => decided.to_row(EFFECTIVE),
            Self::Revised { decided, corrects } => JournalRow {
                corrects: *corrects,
                ..decided.to_row(REVISED)
            },
            Self::Tripped { feed, sequence } => in_feed(TRIPPED, feed, sequence),
            Self::Equivocation { feed, sequence } => in_feed(EQUIVOCATION, feed, sequence),
            Self::Void { feed, from } => in_feed(VOID, feed, from),
            Self::BranchTaken { feed, sequence } => in_feed(BRANCH_TAKEN, feed, sequence),
            Self::CharterChanged { version, id, from } => JournalRow {
                to: *version,
                from: *from,
                because: vec![id.to_vec()],
                ..plain(CHARTER_CHANGED)
            },
            Self::CharterForked { version, ids } => JournalRow {
                to: *version,
                because: ids.iter().map(|id| id.to_vec()).collect(),
                ..plain(CHARTER_FORKED)
            },
            Self::Erased { id, feed, sequence } => JournalRow {
                statement: id.to_vec(),
                ..in_feed(ERASED, feed, sequence)
            },
            Self::Local(event) => event.to_row(),
            Self::SigningForced { reason, given_up } => {
                let mut row = plain(SIGNING_FORCED);
                row.code.clone_from(reason);
                if let Some(missing) = given_up {
                    row.because = vec![missing.head.id.to_vec()];
                    row.sequence = missing.head.sequence;
                    row.count = missing.ledger_ends;
                    row.member = missing.shown_by.map_or_default(|member| member.to_string());
                }
                row
            }
            Self::BackupMade { backup, records } => JournalRow {
                backup: backup.to_vec(),
                count: *records,
                ..plain(BACKUP_MADE)
            },
            Self::Restored {
                backup,
                made_at,
                erased,
            } => JournalRow {
                backup: backup.to_vec(),
                at: made_at.micros(),
                count: *erased,
                ..plain(RESTORED)
            },
            Self::CommitsLost {
                entries,
                records,
                since,
                committed_at,
            } => JournalRow {
                count: *entries,
                arrivals: *records,
                at: since.map_or(0, Time::micros),
                until: committed_at.map(Time::micros),
                ..plain(COMMITS_LOST)
            },
            Self::LossAcknowledged { reason } => JournalRow {
                code: reason.clone(),
                ..plain(LOSS_ACKNOWLEDGED)
            },
            Self::Late {
                feed,
                sequence,
                time,
            } => JournalRow {
                at: time.micros(),
                ..in_feed(LATE, feed, sequence)
            },
            Self::LateBurst {
                feed,
                sequence,
                flags,
            } => JournalRow {
                flags: *flags,
                ..in_feed(LATE_BURST, feed, sequence)
            },
        };
        row.recorded_at = recorded_at.micros();
        row
    }
}

impl DecidedMeasure {
    fn to_row(&self, kind: u32) -> JournalRow {
        JournalRow {
            kind,
            subject: self.subject.to_vec(),
            own: self.own,
            from: self.from.number().into(),
            to: self.to.number().into(),
            at: self.at.micros(),
            because: self.because.iter().map(|id| id.to_vec()).collect(),
            frontier: self.frontier.to_vec(),
            arrivals: self.arrivals,
            ..JournalRow::default()
        }
    }

    fn of(row: &JournalRow) -> Option<Self> {
        Some(Self {
            subject: SubjectTag::from_slice(&row.subject)?,
            own: row.own,
            from: measure(row.from),
            to: measure(row.to),
            at: Time::from_micros(row.at)?,
            because: row
                .because
                .iter()
                .map(|id| StatementId::from_slice(id))
                .collect::<Option<_>>()?,
            frontier: Digest::from_slice(&row.frontier)?,
            arrivals: row.arrivals,
        })
    }
}

impl WrongfulMeasure {
    pub(crate) fn to_row(self) -> WrongfulRow {
        WrongfulRow {
            measure: self.measure.number().into(),
            journaled_at: self.journaled_at.micros(),
            lifted_at: self.lifted_at.micros(),
            corrected_at: self.corrected_at.micros(),
            since: self.ending.since.map(Time::micros),
            flag: self.ending.flag.map_or_default(StatementId::to_vec),
            upheld: self.ending.cause == EndCause::Upheld,
        }
    }

    fn from_row(row: &WrongfulRow) -> Option<Self> {
        Some(Self {
            measure: measure(row.measure),
            journaled_at: Time::from_micros(row.journaled_at)?,
            lifted_at: Time::from_micros(row.lifted_at)?,
            corrected_at: Time::from_micros(row.corrected_at)?,
            ending: Ending {
                cause: if row.upheld {
                    EndCause::Upheld
                } else {
                    EndCause::Mistake
                },
                flag: StatementId::from_slice(&row.flag),
                since: row.since.and_then(Time::from_micros),
            },
        })
    }
}

impl JournalEntry {
    /// The entry of a row. Entries of accepted statements need their record: see
    /// [`read_journal`](crate::replica::read_journal).
    ///
    /// # Errors
    /// [`LedgerError::Corrupt`].
    pub(crate) fn from_row(number: u64, row: &JournalRow) -> Result<Self, LedgerError> {
        read(row)
            .and_then(|event| {
                let recorded_at = Time::from_micros(row.recorded_at)?;
                let wrongful = row.wrongful.iter().map(|it| {
                    SubjectTag::from_slice(&row.subject).zip(WrongfulMeasure::from_row(it))
                });
                let simulated = row.simulated;
                let wrongful = wrongful.collect::<Option<_>>()?;
                Some(Self {
                    number,
                    recorded_at,
                    event,
                    simulated,
                    ended: None,
                    wrongful,
                })
            })
            .ok_or_else(|| {
                LedgerError::corrupt(crate::ledger::Column::Journal, format!("entry {number}"))
            })
    }
}

/// The record that a forced start does without.
fn given_up(row: &JournalRow) -> Option<MissingHead> {
    let id = RecordId::from_slice(row.because.first()?)?;
    Some(MissingHead {
        head: SignedHead {
            sequence: row.sequence,
            id,
        },
        shown_by: row.member.parse().ok(),
        ledger_ends: row.count,
    })
}

fn read(row: &JournalRow) -> Option<JournalEvent> {
    let feed = || {
        let member: MemberId = row.member.parse().ok()?;
        Some(FeedId::new(member, row.feed))
    };
    let id = || StatementId::from_slice(&row.statement);
    let sequence = row.sequence;
    Some(match row.kind {
        ANNOUNCED => JournalEvent::Announced(DecidedMeasure::of(row)?),
        EFFECTIVE => JournalEvent::Effective(DecidedMeasure::of(row)?),
        REVISED => JournalEvent::Revised {
            decided: DecidedMeasure::of(row)?,
            corrects: row.corrects,
        },
        TRIPPED => JournalEvent::Tripped {
            feed: feed()?,
            sequence,
        },
        EQUIVOCATION => JournalEvent::Equivocation {
            feed: feed()?,
            sequence,
        },
        VOID => JournalEvent::Void {
            feed: feed()?,
            from: sequence,
        },
        BRANCH_TAKEN => JournalEvent::BranchTaken {
            feed: feed()?,
            sequence,
        },
        CHARTER_CHANGED => JournalEvent::CharterChanged {
            version: row.to,
            id: Digest::from_slice(row.because.first()?)?,
            from: row.from,
        },
        CHARTER_FORKED => JournalEvent::CharterForked {
            version: row.to,
            ids: row
                .because
                .iter()
                .map(|id| Digest::from_slice(id))
                .collect::<Option<_>>()?,
        },
        ERASED => JournalEvent::Erased {
            id: id()?,
            feed: feed()?,
            sequence,
        },
        kind if local_event::KINDS.contains(&kind) => JournalEvent::Local(LocalEvent::of(row)?),
        SIGNING_FORCED => JournalEvent::SigningForced {
            reason: row.code.clone(),
            given_up: given_up(row),
        },
        BACKUP_MADE => JournalEvent::BackupMade {
            backup: Digest::from_slice(&row.backup)?,
            records: row.count,
        },
        RESTORED => JournalEvent::Restored {
            backup: Digest::from_slice(&row.backup)?,
            made_at: Time::from_micros(row.at)?,
            erased: row.count,
        },
        COMMITS_LOST => JournalEvent::CommitsLost {
            entries: row.count,
            records: row.arrivals,
            since: if row.at == 0 {
                None
            } else {
                Time::from_micros(row.at)
            },
            committed_at: row.until.and_then(Time::from_micros),
        },
        LOSS_ACKNOWLEDGED => JournalEvent::LossAcknowledged {
            reason: row.code.clone(),
        },
        LATE => JournalEvent::Late {
            feed: feed()?,
            sequence,
            time: Time::from_micros(row.at)?,
        },
        LATE_BURST => JournalEvent::LateBurst {
            feed: feed()?,
            sequence,
            flags: row.flags,
        },
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::local::{ActKind, AppliedReason, ManualAction};

    /// Rows of all kinds that there may be.
    fn rows() -> impl Iterator<Item = JournalRow> {
        let codes = ManualAction::NAMES.into_iter().chain(["ANSWERED", ""]);
        let codes = codes.chain(AppliedReason::ALL.iter().map(|because| because.name()));
        let codes: Vec<&str> = codes
            .chain(ActKind::ALL.iter().map(|kind| kind.name()))
            .collect();
        let row = move |kind: u32, code: &str, is_first: bool| JournalRow {
            kind,
            code: code.to_owned(),
            own: is_first,
            sequence: u64::from(is_first),
            member: "acme".to_owned(),
            feed: 1,
            reason: 1,
            until: Some(0),
            subject: vec![1; 32],
            statement: vec![1; 32],
            because: vec![vec![1; 32]],
            frontier: vec![1; 32],
            backup: vec![1; 32],
            ..JournalRow::default()
        };
        let codes = move |kind: u32| {
            let of_code = move |code: &str| [row(kind, code, true), row(kind, code, false)];
            codes.iter().copied().flat_map(of_code).collect::<Vec<_>>()
        };
        (0..100).flat_map(codes).flat_map(|row| {
            [
                JournalRow {
                    reason: 0,
                    ..row.clone()
                },
                row,
            ]
        })
    }

    #[test]
    fn all_names_are_known() {
        let read = rows()
            .filter_map(|row| read(&row))
            .map(|event| event.name());
        // Entries of statements are read together with their records.
        let is_other = |name: &String| !name.ends_with("_ACCEPTED") && name != "STATEMENT_INERT";
        let known: BTreeSet<String> = JournalEvent::names().filter(is_other).collect();
        assert_eq!(read.collect::<BTreeSet<_>>(), known);
    }
}
