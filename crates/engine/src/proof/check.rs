//! Checking a bundle: charters, records and the moment of the decision; then the engine evaluates
//! its statements.

use std::collections::BTreeMap;

use interlock_record::{
    ConsortiumId, Digest, FeedId, ForkProof, PublicKey, RecordId, Signature, Statement, SubjectTag,
    Time, saturating_u32, statement_id,
};
use interlock_rules::charter::{
    Charter, CharterSignature, Charters, MAX_CHARTER_BYTES, MAX_SIGNATURES, Role, SignedCharter,
};

use super::evaluate::{self, BundleRow};
use super::feeds::{self, FeedRecords, feed_id};
use super::proto;
use super::record_status::{FinalityCheck, check_hold_and_day};
use super::verdict::{BundleStatement, DecidingEntry, DecisionMoment, Verdict, VerifyError};
use crate::ledger::rows::{ScopeRow, StatementRow, measure};
use crate::replica::{ForkPoint, ForkPoints, frontier_digest};

/// The kinds of journal entries about decisions, with their numbers.
pub(super) const KINDS: [(u32, &str); 3] = [(3, "ANNOUNCED"), (4, "EFFECTIVE"), (5, "REVISED")];

/// A bundle with everything checked except its claim, and the engine's result for it.
#[derive(Debug)]
pub(super) struct CheckedBundle {
    pub verdict: Verdict,
    /// The decision in the form from which a claim is made.
    pub decided: ScopeRow,
}

/// The head of each feed at that moment.
pub(super) type Heads = BTreeMap<FeedId, (u64, RecordId)>;

pub(super) fn check(
    bundle: &proto::Bundle,
    expected: Option<ConsortiumId>,
) -> Result<CheckedBundle, VerifyError> {
    let mut signatures = 0;
    let charters = charters(bundle, &mut signatures)?;
    let found = charters.consortium();
    if let Some(expected) = expected.filter(|expected| *expected != found) {
        return Err(VerifyError::OtherConsortium { found, expected });
    }

    let subject = SubjectTag::from_slice(&bundle.subject)
        .ok_or_else(|| VerifyError::at("subject", "expected a tag of 32 bytes"))?;
    let (taken, heads) = moment(bundle, &charters)?;

    let mut lines: BTreeMap<FeedId, FeedRecords<'_>> = BTreeMap::new();
    for feed in &bundle.feeds {
        let line = feeds::check_feed(feed, &found, &charters, &mut signatures)?;
        if lines
            .last_key_value()
            .is_some_and(|(last, _)| *last >= line.feed)
        {
            return Err(VerifyError::at(line.feed, "feeds are out of order"));
        }
        within(&line, &heads)?;
        lines.insert(line.feed, line);
    }

    let forks = forks(bundle, &charters, &mut signatures)?;
    let mut on_its_word = Vec::new();
    let (rows, seen) = statements(&lines, &charters, subject, &mut on_its_word)?;
    let finality = FinalityCheck::new(&charters, &lines, &forks, &heads, seen);
    finality.check(&rows, &mut on_its_word)?;

    let voids: Vec<(FeedId, u64)> = lines
        .values()
        .filter_map(|line| Some((line.feed, line.void_from?)))
        .collect();
    let decided = evaluate::decide(&charters, &rows, &voids, taken.at)
        .map_err(|error| VerifyError::at("statements", error))?;

    let statements = decided
        .checked
        .into_iter()
        .map(|(placed, ineligible)| BundleStatement {
            seen_by: finality.seen_by(&placed.position),
            id: placed.id,
            position: placed.position,
            held: placed.held,
            statement: placed.statement,
            ineligible,
        })
        .collect();
    let verdict = Verdict {
        consortium: found,
        consortium_checked: expected.is_some(),
        consortium_name: charters.newest().name.clone(),
        charter_version: charters.newest().version,
        subject,
        decided: evaluate::decided_as(&decided.scope, taken.at),
        taken,
        statements,
        explanation: decided.explanation,
        forks: forks
            .iter()
            .flat_map(|(feed, places)| {
                places
                    .proven_up_to(u64::MAX)
                    .into_iter()
                    .map(|at| (*feed, at))
            })
            .collect(),
        voids,
        signatures,
        on_its_word,
    };
    Ok(CheckedBundle {
        verdict,
        decided: decided.scope,
    })
}

/// Checks the chain of charters, from the first on.
fn charters(bundle: &proto::Bundle, signatures: &mut u32) -> Result<Charters, VerifyError> {
    let mut versions = bundle.charters.iter();
    let first = versions
        .next()
        .ok_or_else(|| VerifyError::at("charters", "there is none"))?;

    let at = |version: usize| format!("charter version {version}");
    if !first.signatures.is_empty() {
        return Err(VerifyError::at(
            at(1),
            "the first version must have no signatures",
        ));
    }
    let charter = Charter::parse("charter", &first.document)
        .map_err(|error| VerifyError::at(at(1), error))?;
    if charter.id().0.as_slice() != bundle.consortium || charter.version != 1 {
        return Err(VerifyError::at(at(1), "it is not the consortium's first"));
    }

    let mut charters = Charters::first(charter);
    for (version, signed) in (2..).zip(versions) {
        let signed = signed_charter(signed)
            .ok_or_else(|| VerifyError::at(at(version), "a signature is malformed"))?;
        *signatures += saturating_u32(signed.signatures.len());
        charters = charters
            .with("charter", &signed)
            .map_err(|error| VerifyError::at(at(version), error))?
            .ok_or_else(|| VerifyError::at(at(version), "it occurs twice"))?;
        if charters.chain().len() != version || charters.rivals().is_some() {
            return Err(VerifyError::at(
                at(version),
                "it does not follow the one before it",
            ));
        }
    }
    Ok(charters)
}

fn signed_charter(signed: &proto::Charter) -> Option<SignedCharter> {
    if signed.signatures.len() > MAX_SIGNATURES || signed.document.len() > MAX_CHARTER_BYTES {
        return None;
    }
    let read = |signature: &proto::CharterSignature| {
        let role = Role::from_name(&signature.role)?;
        let read = CharterSignature {
            member: signature.member.parse().ok()?,
            role,
            key: PublicKey::from_bytes(&signature.key).ok()?,
            signature: Signature::from_slice(&signature.signature)?,
        };
        // An invalid signature would not count, so there is no reason to include one.
        read.is_valid(&signed.document).then_some(read)
    };
    let signatures = signed.signatures.iter().map(read).collect::<Option<_>>()?;
    Some(SignedCharter {
        document: signed.document.clone(),
        signatures,
    })
}

fn moment(
    bundle: &proto::Bundle,
    charters: &Charters,
) -> Result<(DecisionMoment, Heads), VerifyError> {
    let wrong = |why: &str| VerifyError::at("moment", why);
    let moment = bundle
        .moment
        .as_ref()
        .ok_or_else(|| wrong("it is missing"))?;

    let mut heads = Heads::new();
    for head in &moment.heads {
        let feed = feed_id(&head.member, head.feed).filter(|feed| charters.feed(*feed).is_some());
        let feed = feed.ok_or_else(|| wrong("a head of a feed that the charter does not name"))?;
        let id = match RecordId::from_slice(&head.id) {
            Some(id) if head.sequence > 0 => id,
            _ => return Err(wrong("a head without a record")),
        };
        if heads
            .last_key_value()
            .is_some_and(|(last, _)| *last >= feed)
        {
            return Err(wrong("heads are out of order"));
        }
        heads.insert(feed, (head.sequence, id));
    }

    let frontier = frontier_digest(
        heads
            .iter()
            .map(|(feed, (sequence, id))| (*feed, *sequence, Some(*id))),
    );
    if Digest::from_slice(&moment.frontier) != Some(frontier) {
        return Err(wrong("the frontier's digest does not match the heads"));
    }

    let at = Time::from_micros(moment.at).ok_or_else(|| wrong("a time out of range"))?;
    let known: u64 = heads
        .values()
        .map(|(sequence, _)| *sequence)
        .fold(0, u64::saturating_add);
    if known > moment.arrivals {
        return Err(wrong(
            "the heads cover more records than the node had received",
        ));
    }

    let entry = deciding_entry(moment)?;
    Ok((
        DecisionMoment {
            at,
            arrivals: moment.arrivals,
            frontier,
            entry,
        },
        heads,
    ))
}

fn deciding_entry(moment: &proto::Moment) -> Result<Option<DecidingEntry>, VerifyError> {
    let wrong = |why: &str| VerifyError::at("moment", why);
    let none = (moment.kind, moment.from, moment.to, moment.changed_at) == (0, 0, 0, 0);
    if moment.entry == 0 {
        return if none {
            Ok(None)
        } else {
            Err(wrong("it describes a journal entry without its number"))
        };
    }
    let kind = KINDS.iter().find(|(number, _)| *number == moment.kind);
    let (_, kind) = kind.ok_or_else(|| wrong("the journal entry is not a decision"))?;
    let term = |number| interlock_record::Measure::from_number(number);
    let (Some(from), Some(to), Some(changed_at)) = (
        term(moment.from),
        term(moment.to),
        Time::from_micros(moment.changed_at),
    ) else {
        return Err(wrong("the journal entry has an invalid measure or time"));
    };
    Ok(Some(DecidingEntry {
        entry: moment.entry,
        kind,
        from,
        to,
        changed_at,
    }))
}

/// Checks that all records of a feed had arrived before the decision.
fn within(line: &FeedRecords<'_>, heads: &Heads) -> Result<(), VerifyError> {
    let head = heads.get(&line.feed);
    for (sequence, checked_record) in &line.records {
        let known = head.is_some_and(|(last, id)| {
            sequence < last || (sequence == last && checked_record.id == *id)
        });
        if !known {
            let place = format!("{} #{sequence}", line.feed);
            return Err(VerifyError::at(
                place,
                "it had not arrived at the time of the decision",
            ));
        }
    }
    Ok(())
}

fn forks(
    bundle: &proto::Bundle,
    charters: &Charters,
    signatures: &mut u32,
) -> Result<BTreeMap<FeedId, ForkPoints>, VerifyError> {
    let mut places: BTreeMap<FeedId, ForkPoints> = BTreeMap::new();
    let mut last = None;
    for bytes in &bundle.forks {
        let wrong = |why: &dyn std::fmt::Display| VerifyError::at("forks", why);
        let proof = ForkProof::decode(bytes).map_err(|error| wrong(&error))?;
        if proof.encode() != *bytes {
            return Err(wrong(&"a proof is not canonically encoded"));
        }

        let feed = proof.feed().map_err(|error| wrong(&error))?;
        let named = charters
            .feed(feed)
            .ok_or_else(|| wrong(&"the charter names no such feed"))?;
        let proof = proof
            .verify(&charters.consortium(), &named.key)
            .map_err(|error| wrong(&error))?;
        *signatures += 2;

        let place = (feed, proof.sequence());
        if last.is_some_and(|last| last >= place) {
            return Err(wrong(&"proofs are out of order"));
        }
        last = Some(place);
        let point = ForkPoint::proven_by(proof.proof());
        places
            .entry(feed)
            .or_default()
            .note_proof(proof.sequence(), point);
    }
    Ok(places)
}

/// A `Seen` statement and its place.
#[derive(Debug)]
pub(super) struct SeenAt {
    pub source: FeedId,
    pub sequence: u64,
    pub seen: interlock_record::Seen,
}

/// Decodes the statements: those about the subject as rows, and the `Seen` statements.
fn statements(
    lines: &BTreeMap<FeedId, FeedRecords<'_>>,
    charters: &Charters,
    subject: SubjectTag,
    on_its_word: &mut Vec<String>,
) -> Result<(Vec<BundleRow>, Vec<SeenAt>), VerifyError> {
    let mut rows = Vec::new();
    let mut seen = Vec::new();
    for line in lines.values() {
        for (sequence, checked_record) in &line.records {
            let before = rows.len();
            let header = &checked_record.header;
            let record = checked_record.record;
            let rules = charters.rules_at(header.time);

            let mut flags = 0;
            let mut others = 0;
            for statement in &record.statements {
                let place = format!("{} #{sequence}[{}]", line.feed, statement.index);
                let decoded = Statement::decode(&statement.statement, rules, header.time)
                    .map_err(|inert| VerifyError::at(&place, inert.code()))?;
                if matches!(decoded, Statement::Flag(_)) {
                    flags += 1;
                } else {
                    others += 1;
                }

                if let Statement::Seen(heads) = decoded {
                    seen.push(SeenAt {
                        source: line.feed,
                        sequence: *sequence,
                        seen: heads,
                    });
                    continue;
                }

                if matches!(decoded, Statement::Erase(_)) {
                    return Err(VerifyError::at(place, "a bundle cannot contain an erasure"));
                }
                if decoded.subject().is_some_and(|about| about != subject) {
                    return Err(VerifyError::at(place, "it is about somebody else"));
                }

                let id = statement_id(&checked_record.id, statement.index);
                let position = interlock_record::Position {
                    time: header.time,
                    member: line.feed.member,
                    feed: line.feed.number,
                    sequence: *sequence,
                    index: statement.index,
                };
                let of_day = record
                    .day_before
                    .saturating_add(u64::from(statement.index) + 1);
                rows.push(BundleRow {
                    stored: StatementRow::new(
                        position,
                        id,
                        &statement.statement,
                        record.held,
                        of_day,
                    ),
                    disputes_before: statement.disputes_before,
                    feed: line.feed,
                    sequence: *sequence,
                    is_dispute: matches!(decoded, Statement::Dispute(_)),
                });
            }

            // With a wrong count of flags, all statements of the record would be inert.
            if flags > header.flags || others > header.statements - header.flags {
                let place = format!("{} #{sequence}", line.feed);
                return Err(VerifyError::at(place, "its count of flags is wrong"));
            }
            if rows.len() > before {
                check_hold_and_day(line, *sequence, charters, on_its_word)?;
            } else if record.held || record.day_before > 0 {
                let place = format!("{} #{sequence}", line.feed);
                return Err(VerifyError::at(
                    place,
                    "the bundle gives this record's status, but none of its statements",
                ));
            }
        }
    }
    Ok((rows, seen))
}

impl CheckedBundle {
    /// Checks that the decision matches the journal entry that the bundle names.
    pub(super) fn check_entry(&self) -> Result<(), VerifyError> {
        let taken = &self.verdict.taken;
        let Some(entry) = &taken.entry else {
            return Ok(());
        };
        let scope = &self.decided;
        let at = entry.changed_at;
        let so = match entry.kind {
            "ANNOUNCED" => scope.transitions.iter().any(|step| {
                step.at == at.micros()
                    && (measure(step.from), measure(step.to)) == (entry.from, entry.to)
            }),
            "EFFECTIVE" => scope.in_force(at) == entry.to,
            _ => scope.announced(taken.at) == entry.to,
        };
        if so && at <= taken.at {
            return Ok(());
        }
        let place = format!("journal entry {}", entry.entry);
        Err(VerifyError::at(
            place,
            "the statements do not lead to this entry's decision",
        ))
    }
}
