//! A consortium's past: applications that aged out before the trial began. Every node starts without
//! their content, and must learn from its peers that nobody has it.

use std::collections::BTreeMap;

use interlock_engine::ledger::{Column, EXPIRIES, Ledger as _, MemoryLedger, hole_of_key};
use interlock_engine::replica::record_at;
use interlock_record::{
    Activity, ActivityKind, Cure, CureKind, Entry, FeedId, IdType, MemberId, Span, Statement,
    SubjectTag, Time, VerifiedRecord,
};

use crate::backup::erase_activities;
use crate::network::Network;
use crate::raw_signer::RawSigner;

/// How long before the trial the past lies.
const AGE: Span = Span::from_days(200);

/// Signs applications, without their content. Each is followed by a record that has all of its content,
/// so that each is a range of its own.
pub(super) fn sign(signer: &mut RawSigner, applications: u64, now: Time) -> Vec<VerifiedRecord> {
    let subject = SubjectTag([0xa9; 32]);
    let observed_at = now.minus(AGE);
    let id_type = IdType::IdNumber;
    let kind = ActivityKind::Applied;
    let applied = Activity {
        subject,
        id_type,
        kind,
        observed_at,
        case_ref: None,
        journey: None,
    };
    let cure = Cure {
        subject,
        kind: CureKind::Repaid,
        case_ref: None,
    };
    let pair = [Statement::Activity(applied), Statement::Cure(cure)];
    let signed = (0..applications)
        .flat_map(|_| pair.clone())
        .map(|statement| {
            let mut record = signer.sign(signer.earliest(observed_at), &[statement]);
            erase_activities(&mut record);
            record
        });
    signed.collect()
}

/// The statements whose content a node lacks.
pub(super) fn holes(ledger: &MemoryLedger) -> Vec<(FeedId, u64, u32)> {
    let rows = ledger
        .range(Column::Holes, &[], EXPIRIES, usize::MAX)
        .expect("memory does not fail");
    rows.iter()
        .filter_map(|(key, _)| hole_of_key(key))
        .collect()
}

/// No honest node lacks content that another has, or still asks for what has aged out.
///
/// # Errors
/// What a node lacks.
pub(super) fn all_are_complete(network: &Network, honest: &[MemberId]) -> Result<(), String> {
    let record = |member: MemberId, feed, sequence| {
        let row = record_at(network.ledger(member), feed, sequence).expect("memory does not fail");
        row.map(|row| row.verified().expect("a record that was accepted"))
    };
    for &member in honest {
        let holes = holes(network.ledger(member));
        let counted = network.replica(member).missing_statements();
        if holes.len() as u64 != counted {
            return Err(format!(
                "{member} counts {counted} missing statements, and has {}",
                holes.len()
            ));
        }
        for (feed, sequence, index) in holes {
            let copies: BTreeMap<_, _> = honest
                .iter()
                .filter_map(|it| Some((*it, record(*it, feed, sequence)?)))
                .collect();
            let own = copies
                .get(&member)
                .ok_or(format!("{member} has a hole without a record"))?;
            let lacks = format!("{member} lacks statement {index} of {feed} #{sequence}");
            if own.header().time < network.now().minus(AGE) {
                return Err(format!("{lacks}, and has not learned that it aged out"));
            }
            let has_content = |copy: &VerifiedRecord| {
                copy.id() == own.id()
                    && matches!(copy.signed().body[index as usize], Entry::Kept { .. })
            };
            if let Some((other, _)) = copies.iter().find(|(_, copy)| has_content(copy)) {
                return Err(format!("{lacks}, which {other} has"));
            }
        }
    }
    Ok(())
}
