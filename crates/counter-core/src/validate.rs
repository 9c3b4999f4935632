//! The limits on a call. Operations rely on what is checked here.

use interlock_record::{MemberId, Time};
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::list::Of;
use interlock_wire::counter::update::Action;
use interlock_wire::counter::{
    Copies, Draft, Entry, Identifier, MAX_BATCH, MAX_IDENTIFIERS, MAX_IDS, MAX_MARKS, Update,
};
use interlock_wire::v1::{self, ActivityKind};
use tonic::Status;

use crate::index::HASH_BYTES;
use crate::operations::{identifiers, is_shareable};

const MAX_SEALED_BYTES: usize = 256;
/// The most pseudonyms of one identifier.
const MAX_PEPPERS: usize = 64;
const MAX_TOMBSTONES: usize = MAX_BATCH * MAX_IDENTIFIERS;
const MAX_PAGE_TOKEN_BYTES: usize = 64;

type Checked = Result<(), Status>;

/// Checks a member's operation.
///
/// # Errors
/// `INVALID_ARGUMENT`, which names what was expected.
pub fn operation(operation: &Operation, member: &str) -> Checked {
    match operation {
        Operation::Check(check) => {
            let identifiers = identifiers(check.person.as_ref());
            person(identifiers, &check.shared)?;
            let is_named = |subject| identifiers.iter().any(|it| it.pseudonyms.contains(subject));
            let is_valid = check.application.as_ref().is_some_and(|it| {
                it.kind() == ActivityKind::Applied
                    && it.documents.iter().chain([&it.subject]).all(is_named)
            });
            require(is_valid, "an application of the person")?;
            check.application.iter().try_for_each(draft)
        }
        Operation::Drawdown(drawdown) => {
            hashes(&drawdown.loan_ids, MAX_IDS)?;
            person(identifiers(drawdown.person.as_ref()), &drawdown.shared)
        }
        Operation::Dispute(dispute) => {
            require(dispute.token.len() == 16, "a token of 16 bytes")?;
            person(identifiers(dispute.person.as_ref()), &dispute.shared)
        }
        Operation::Read(read) => person(&read.identifiers, &[]),
        Operation::Put(put) => {
            require(put.updates.len() <= MAX_BATCH, "at most 256 updates")?;
            put.held.iter().try_for_each(|it| copies(it, member))?;
            put.updates.iter().try_for_each(update)
        }
        Operation::Get(get) => hashes(&get.ids, MAX_IDS),
        Operation::List(list) => {
            let is_long = matches!(&list.of, Some(Of::Prefix(prefix)) if prefix.len() > HASH_BYTES);
            require(
                list.of.is_some() && !is_long && list.from.len() <= MAX_PAGE_TOKEN_BYTES,
                "a list and its page",
            )
        }
        Operation::Undo(undo) => require(undo.repeats.len() <= MAX_IDS, "at most 2048 repeats"),
        Operation::Offer(_) => Ok(()),
        Operation::Sync(sync) => require(sync.marks.len() <= MAX_MARKS, "at most 4096 marks"),
        Operation::Fetch(fetch) => hashes(&fetch.subjects, MAX_BATCH),
        Operation::Resend(resent) => copies(resent, member),
        Operation::CopyFrom(token) => require(token.len() <= MAX_PAGE_TOKEN_BYTES, "a page token"),
    }
}

/// With `accept_unproven`, nothing else examines a copy.
fn copies(
    Copies {
        entries,
        tombstones,
    }: &Copies,
    member: &str,
) -> Checked {
    require(tombstones.len() <= MAX_TOMBSTONES, "fewer tombstones")?;
    let are_valid = tombstones
        .iter()
        .all(|it| it.id.len() == HASH_BYTES && it.at >= 0);
    require(are_valid, "tombstones with an id and a time")?;
    let are_valid = tombstones
        .iter()
        .all(|it| [0, HASH_BYTES].contains(&it.moved_to.len()));
    require(are_valid, "an id in moved_to")?;

    let are_own = entries.iter().all(|copy| {
        copy.subject.len() == HASH_BYTES
            && copy
                .read()
                .is_some_and(|it| it.member == member && is_well_formed(&it))
    });
    require(are_own, "copies of the caller's entries")
}

fn is_well_formed(entry: &Entry) -> bool {
    let mut hashes = entry
        .documents
        .iter()
        .chain(&entry.joined)
        .chain([&entry.id]);
    let mut times = [entry.observed_at, entry.changed_at]
        .into_iter()
        .chain(entry.defaulted_at);
    hashes.all(|it| it.len() == HASH_BYTES)
        && entry.is_link() == (entry.linked.len() == HASH_BYTES)
        && times.all(|it| Time::from_micros(it).is_some())
}

fn person(identifiers: &[Identifier], shared: &[u32]) -> Checked {
    require(
        (1..=MAX_IDENTIFIERS).contains(&identifiers.len()),
        "1 to 128 identifiers",
    )?;
    for Identifier { pseudonyms, .. } in identifiers {
        require(!pseudonyms.is_empty(), "a pseudonym for each identifier")?;
        hashes(pseudonyms, MAX_PEPPERS)?;
    }

    let are_shared = shared
        .iter()
        .all(|index| identifiers.get(*index as usize).is_some_and(is_shareable));
    require(
        are_shared && shared.is_sorted_by(|a, b| a < b),
        "ascending indexes of phones, cards and devices",
    )
}

/// Checks one update of a `Put`.
///
/// # Errors
/// As [`operation`].
pub fn update(update: &Update) -> Checked {
    let is_valid = match &update.action {
        Some(Action::Record(record)) => return draft(record),
        Some(Action::Loan(loan)) => {
            hashes(&loan.former_ids, MAX_IDS)?;
            if let Some(recorded) = &loan.recorded {
                draft(recorded)?;
                let is_named = loan
                    .draft
                    .iter()
                    .any(|it| it.ids.contains(&recorded.ids[0]));
                let is_loan = recorded.kind() == ActivityKind::Granted;
                require(is_named && is_loan, "a loan with one of the report's ids")?;
            }
            return match &loan.draft {
                Some(only_ids) if only_ids.subject.is_empty() && only_ids.documents.is_empty() => {
                    hashes(&only_ids.ids, MAX_IDS)
                }
                Some(whole) if whole.kind() == ActivityKind::Granted => draft(whole),
                _ => require(false, "a loan"),
            };
        }
        Some(Action::Close(cause)) => *cause != 0 && v1::WithdrawCause::try_from(*cause).is_ok(),
        Some(Action::Resolve(outcome)) => *outcome != 0 && v1::Outcome::try_from(*outcome).is_ok(),
        Some(Action::Dispute(_) | Action::Erase(_)) => true,
        Some(Action::Carry(it)) => {
            it.member.parse::<MemberId>().is_ok() && (0..=it.deadline).contains(&it.since)
        }
        None => false,
    };

    require(
        is_valid && update.id.len() == HASH_BYTES,
        "a known action, and an id of 32 bytes",
    )
}

fn draft(draft: &Draft) -> Checked {
    hashes(&draft.ids, MAX_IDS)?;
    hashes(&draft.documents, MAX_IDENTIFIERS)?;
    require(
        !draft.ids.is_empty() && draft.subject.len() == HASH_BYTES,
        "an id and a pseudonym",
    )?;
    require(
        draft.kind() != ActivityKind::Unspecified && draft.id_type() != v1::IdType::Unspecified,
        "a kind and a type",
    )?;
    require(draft.lost_senders.len() <= MAX_IDS, "fewer lost senders")?;
    require(draft.observed_at >= 0, "a time after 1970")?;
    require(
        draft.journey.len() <= HASH_BYTES && draft.sealed.len() <= MAX_SEALED_BYTES,
        "a shorter journey or case number",
    )
}

fn hashes(hashes: &[Vec<u8>], most: usize) -> Checked {
    require(hashes.len() <= most, "fewer ids or pseudonyms")?;
    require(
        hashes.iter().all(|it| it.len() == HASH_BYTES),
        "ids and pseudonyms of 32 bytes",
    )
}

fn require(is_valid: bool, expected: &str) -> Checked {
    if is_valid {
        Ok(())
    } else {
        Err(Status::invalid_argument(format!(
            "the counter expected {expected}"
        )))
    }
}

#[cfg(test)]
mod tests {
    use interlock_wire::counter::{EntryCopy, Put, Tombstone};
    use prost::Message as _;

    use super::*;

    /// Both operations that take copies must agree.
    fn is_accepted(held: Copies) -> bool {
        let put = Operation::Put(Put {
            held: Some(held.clone()),
            ..Put::default()
        });
        let [put, resend] = [put, Operation::Resend(held)].map(|it| operation(&it, "acme").is_ok());
        assert_eq!(put, resend);
        put
    }

    #[test]
    fn a_call_takes_a_limited_number_of_valid_tombstones() {
        for (count, id_bytes, at, expected) in [
            (MAX_TOMBSTONES, HASH_BYTES, 0, true),
            (MAX_TOMBSTONES + 1, HASH_BYTES, 0, false),
            (1, HASH_BYTES - 1, 0, false),
            (1, HASH_BYTES, -1, false),
        ] {
            let tombstones = vec![
                Tombstone {
                    id: vec![1; id_bytes],
                    at,
                    ..Tombstone::default()
                };
                count
            ];
            assert_eq!(
                is_accepted(Copies {
                    entries: Vec::new(),
                    tombstones
                }),
                expected
            );
        }
    }

    #[test]
    fn a_copy_without_a_proof_must_be_well_formed() {
        let accepts = |subject_bytes: usize, entry: Vec<u8>| {
            let copy = EntryCopy {
                subject: vec![1; subject_bytes],
                entry,
                proof: Vec::new(),
            };
            is_accepted(Copies {
                entries: vec![copy],
                tombstones: Vec::new(),
            })
        };
        let valid = || Entry {
            id: vec![2; HASH_BYTES],
            member: "acme".into(),
            kind: ActivityKind::Granted.into(),
            ..Entry::default()
        };
        assert!(accepts(HASH_BYTES, valid().encode_to_vec()));
        assert!(!accepts(1, valid().encode_to_vec()) && !accepts(HASH_BYTES, vec![0xff]));
        for entry in [
            Entry {
                member: "bolt".into(),
                ..valid()
            },
            Entry {
                id: vec![2],
                ..valid()
            },
            Entry {
                documents: vec![vec![3]],
                ..valid()
            },
            Entry {
                joined: vec![vec![3]],
                ..valid()
            },
            Entry { kind: 0, ..valid() },
            Entry {
                linked: vec![3; HASH_BYTES],
                ..valid()
            },
            Entry {
                observed_at: i64::MAX,
                ..valid()
            },
            Entry {
                changed_at: i64::MAX,
                ..valid()
            },
            Entry {
                defaulted_at: Some(i64::MAX),
                ..valid()
            },
        ] {
            assert!(!accepts(HASH_BYTES, entry.encode_to_vec()), "{entry:?}");
        }
    }
}
