//! What must hold once everything is repaired.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use interlock_wire::v1;

use crate::backend::{Id, Pages, Reading};
use crate::member::Member;

/// Whether nobody waits for anything, and all are complete and know the same.
pub(crate) fn is_settled(members: &[impl AsRef<Member>]) -> bool {
    let frontiers: BTreeSet<Option<Id>> = members
        .iter()
        .map(|member| {
            let book = member.as_ref().book.open();
            let status = book.status.as_ref().filter(|_| book.is_done());
            // No operator acknowledges the loss after a restore or a reinstallation.
            let status = status.filter(|it| {
                let lost = it
                    .loss
                    .iter()
                    .map(|_| i32::from(v1::DegradedReason::DataLoss));
                let is_ready = it
                    .readiness
                    .as_ref()
                    .is_some_and(|it| it.reasons.iter().copied().eq(lost));
                is_ready && it.missing_statements == 0
            });
            status.map(|status| status.frontier_digest.clone())
        })
        .collect();
    frontiers.len() == 1 && !frontiers.contains(&None)
}

/// Who waits for what, for people.
pub(crate) fn unsettled(members: &[impl AsRef<Member>]) -> String {
    let mut text = "they never came to know the same:".to_owned();
    for (number, member) in members.iter().enumerate() {
        let book = member.as_ref().book.open();
        let status = book.status.clone().unwrap_or_default();
        let heads = status
            .frontier
            .iter()
            .map(|head| head.sequence)
            .collect::<Vec<_>>();
        let (told, refused) = (book.journal.len(), &status.not_signing);
        let journal = status.journal;
        let _ = write!(
            text,
            "\nm{number}: heads {heads:?}, told of {told} of {journal} {refused}"
        );
        let _ = write!(text, ", lacks {} statements", status.missing_statements);
        let _ = write!(
            text,
            ", waits for {:?}, {:?}",
            book.pending, status.readiness
        );
    }
    text
}

/// Checks what every member's node said in the end.
///
/// # Errors
/// What is wrong.
pub(crate) fn check(members: &[impl AsRef<Member>]) -> Result<(), String> {
    let books: Vec<_> = members
        .iter()
        .map(|member| member.as_ref().book.open())
        .collect();
    let readings: Vec<&Reading> = books
        .iter()
        .filter_map(|book| book.reading.as_ref())
        .collect();
    let [first, others @ ..] = readings.as_slice() else {
        return Err("nobody read".to_owned());
    };
    for (number, other) in (1..).zip(others) {
        for (one, other) in first.accounts.iter().zip(&other.accounts) {
            alike(one, other).map_err(|wrong| format!("m0 and m{number} differ: {wrong}"))?;
        }
    }
    for (number, (book, reading)) in books.iter().zip(&readings).enumerate() {
        own_flags(book, reading, first).map_err(|wrong| format!("m{number}: {wrong}"))?;
        journal(book, reading).map_err(|wrong| format!("m{number}: {wrong}"))?;
    }
    Ok(())
}

/// Two members say the same of a borrower.
fn alike(one: &v1::ExplainResponse, other: &v1::ExplainResponse) -> Result<(), String> {
    // Only its issuer knows a flag's case number and notice.
    let [ours, theirs] = [one, other].map(|it| {
        let shared = it.flags.iter().map(|flag| v1::FlagAccount {
            case_ref: String::new(),
            notice_ref: String::new(),
            ..flag.clone()
        });
        shared.collect::<Vec<_>>()
    });
    all_alike(&ours, &theirs)?;
    all_alike(&[one.counts], &[other.counts])?;
    all_alike(&one.measures, &other.measures)?;
    all_alike(&one.transitions, &other.transitions)
}

fn all_alike<T: PartialEq + std::fmt::Debug>(one: &[T], other: &[T]) -> Result<(), String> {
    let places = 0..one.len().max(other.len());
    match places
        .into_iter()
        .find(|place| one.get(*place) != other.get(*place))
    {
        Some(place) => Err(format!("{:?}\nand {:?}", one.get(place), other.get(place))),
        None => Ok(()),
    }
}

/// Every write that was acknowledged is there, once, and what was taken back counts no more.
fn own_flags(book: &Pages, own: &Reading, anywhere: &Reading) -> Result<(), String> {
    let acknowledged: BTreeSet<Id> = book.flags.keys().cloned().collect();
    if own.own != acknowledged {
        let (there, known) = (own.own.len(), acknowledged.len());
        return Err(format!(
            "{known} flags were acknowledged, {there} are there"
        ));
    }
    for (flag, about) in &book.flags {
        let account = &anywhere.accounts[usize::from(*about)];
        let Some(found) = account.flags.iter().find(|found| found.statement == *flag) else {
            return Err(format!("an acknowledged flag on {about} is lost"));
        };
        if book.withdrawn.contains(flag) && found.standing() == v1::Standing::Counts {
            return Err(format!("a flag on {about} counts though it was withdrawn"));
        }
    }
    Ok(())
}

/// The journal has no gap, and is what was told while it was written.
fn journal(book: &Pages, reading: &Reading) -> Result<(), String> {
    for (expected, entry) in (1..).zip(&reading.journal) {
        if entry.number != expected {
            return Err(format!("expected journal entry {expected}, got {entry:?}"));
        }
    }
    let told = book.journal.iter().zip(&reading.journal);
    match told.into_iter().find(|(told, read)| told != read) {
        Some((told, read)) => Err(format!("it was told {told:?}, and reads {read:?}")),
        None => Ok(()),
    }
}
