//! Flags, one by one: each belongs to a call that raised it, once, and all nodes weigh it alike.

use std::collections::BTreeMap;

use anyhow::Context as _;
use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::v1::{ExplainRequest, ExplainResponse, FlagAccount, Standing};
use prost_types::Timestamp;
use tonic::transport::Channel;

use crate::callers::SUBJECTS;
use crate::compare::decide_alike;
use crate::consortium::Consortium;
use crate::figures::{Figure, Figures};
use crate::history::{
    Call, Flag, History, Outcome, Write, case_digest, case_ref, named_call, subject,
};

/// Checks every flag on every subject.
pub(super) async fn check(
    consortium: &Consortium,
    history: &History,
    calls: &[Call],
    figures: &mut Figures,
) -> anyhow::Result<()> {
    let heads = consortium.nodes[0].status().await?.frontier;
    let at = heads
        .iter()
        .filter_map(|head| head.time)
        .max_by_key(|at| (at.seconds, at.nanos));
    let at = at.context("no node has signed anything")?;
    let mut clients = Vec::new();
    for node in &consortium.nodes {
        clients.push(node.platform().await?);
    }

    let withdrawn = withdrawals(calls);
    let cases = digested_cases(consortium, calls);
    let mut found: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
    for number in 0..SUBJECTS {
        let mut answers = explain(&mut clients, number, at).await?;
        for flag in answers.iter_mut().flat_map(|answer| &mut answer.flags) {
            // Only the issuer has it.
            flag.notice_ref.clear();
            if let Some(case) = cases.get(&flag.case_ref) {
                flag.case_ref.clone_from(case);
            }
        }
        for (node, answer) in consortium.nodes.iter().zip(&answers) {
            if !decide_alike(answer, &answers[0]) {
                let first = &consortium.nodes[0].name;
                let second = &node.name;
                history.wrong(format!(
                    "{first} and {second} decide differently on {number}"
                ));
            }
        }

        figures.add(Figure::FlagsCompared, answers[0].flags.len() as u64);
        for flag in &answers[0].flags {
            match raised_by(consortium, calls, number, flag) {
                Some((call, index)) => found.entry(call).or_default().push(index),
                None => history.wrong(format!("nobody raised this flag: {flag:?}")),
            }
            let is_taken_back = flag.standing() == Standing::TakenBack;
            let is_wrong = match withdrawn.get(&flag.statement[..]) {
                None => is_taken_back,
                Some(is_acknowledged) => *is_acknowledged && flag.standing() == Standing::Counts,
            };
            if is_wrong {
                history.wrong(format!(
                    "this flag was withdrawn by nobody, or in vain: {flag:?}"
                ));
            }
        }
    }

    for (number, call) in calls.iter().enumerate() {
        let Write::Flags(flags) = &call.write else {
            continue;
        };
        let mut there = found.remove(&number).unwrap_or_default();
        there.sort_unstable();
        let is_whole = there.iter().copied().eq(0..flags.len());
        match &call.outcome {
            Outcome::Acknowledged(_) if is_whole => {}
            Outcome::Refused(_) | Outcome::Unknown if there.is_empty() => {}
            Outcome::Unknown if is_whole => figures.add(Figure::WritesUnansweredFound, 1),
            outcome => history.wrong(format!(
                "call {number} raised {} flags, {outcome:?}, and these are there: {there:?}",
                flags.len()
            )),
        }
    }
    Ok(())
}

/// What each node says of a subject at one instant, in the order of the nodes.
async fn explain(
    clients: &mut [PlatformClient<Channel>],
    number: u64,
    at: Timestamp,
) -> anyhow::Result<Vec<ExplainResponse>> {
    let mut answers = Vec::new();
    for client in clients {
        let request = ExplainRequest {
            subject: Some(subject(number)),
            at: Some(at),
            ..Default::default()
        };
        answers.push(client.explain(request).await?.into_inner());
    }
    Ok(answers)
}

/// The case numbers of all flags that callers raised, by what other members have in their place.
fn digested_cases(consortium: &Consortium, calls: &[Call]) -> BTreeMap<String, String> {
    let mut cases = BTreeMap::new();
    for (number, call) in calls.iter().enumerate() {
        let Write::Flags(flags) = &call.write else {
            continue;
        };
        for (index, flag) in flags.iter().enumerate() {
            let case = case_ref(number, index);
            let member = &consortium.nodes[call.node].member;
            cases.insert(case_digest(member, &subject(flag.subject), &case), case);
        }
    }
    cases
}

/// The call that raised a flag, and the flag's place there.
fn raised_by(
    consortium: &Consortium,
    calls: &[Call],
    subject: u64,
    flag: &FlagAccount,
) -> Option<(usize, usize)> {
    let (number, index) = named_call(&flag.case_ref)?;
    let call = calls.get(number)?;
    let Write::Flags(flags) = &call.write else {
        return None;
    };
    let known = Flag {
        subject,
        reason: flag.reason,
        severity: flag.severity,
        confidence: flag.confidence,
    };
    let is_same =
        flag.issuer == consortium.nodes[call.node].member && flags.get(index) == Some(&known);
    let is_acknowledged = match &call.outcome {
        Outcome::Acknowledged(ids) => ids.get(index).is_some_and(|id| id.0 == *flag.statement),
        _ => true,
    };
    (is_same && is_acknowledged).then_some((number, index))
}

/// The flags that callers withdrew, and whether that was acknowledged.
fn withdrawals(calls: &[Call]) -> BTreeMap<&[u8], bool> {
    let mut withdrawn = BTreeMap::new();
    for call in calls {
        if let Write::Withdrawal(id) = &call.write {
            let is_acknowledged = matches!(call.outcome, Outcome::Acknowledged(_));
            *withdrawn.entry(&id.0[..]).or_default() |= is_acknowledged;
        }
    }
    withdrawn
}
