//! Holds what callers and followers saw against what each node knows in the end.

mod flags;
mod timelines;

use std::collections::BTreeSet;

use anyhow::Context as _;
use interlock_wire::v1::operator_client::OperatorClient;
use interlock_wire::v1::proof_client::ProofClient;
use interlock_wire::v1::{ReplayLogRequest, WatchJournalRequest};
use serde_json::Value;

use crate::callers::SUBJECTS;
use crate::consent::lookup_request;
use crate::consortium::Consortium;
use crate::figures::{Figure, Figures};
use crate::follow::{Entry, FollowedDecisions, FollowedJournal, JournalEnd, Measures};
use crate::history::{History, Outcome, subject};
use crate::node::Node;

/// What kind of entry tells of a statement of the nodes themselves: each publishes now and then which
/// records it knows.
const SEEN: &str = "SEEN_ACCEPTED";

/// A node's journal from the first entry to what is the last one now.
///
/// # Errors
/// When the node does not answer.
pub async fn journal(node: &Node) -> anyhow::Result<Vec<Entry>> {
    let end = node.status().await?.journal;
    let mut operator = OperatorClient::new(node.connect_to_follow().await?);
    let mut entries = operator
        .watch_journal(WatchJournalRequest::default())
        .await?
        .into_inner();
    let mut journal = Vec::new();
    while (journal.len() as u64) < end {
        let entry = entries.message().await?.context("the journal ended")?;
        anyhow::ensure!(
            entry.number == journal.len() as u64 + 1,
            "{}: a gap",
            node.name
        );
        journal.push(Entry::from(&entry));
    }
    Ok(journal)
}

/// Where a journal ends.
pub fn end_of(journal: &[Entry]) -> JournalEnd {
    let last_decision = journal.iter().rposition(Entry::is_decision);
    JournalEnd {
        entries: journal.len() as u64,
        last_decision: last_decision.map_or(0, |index| index as u64 + 1),
    }
}

/// Whether a follower was told last what holds now.
///
/// # Errors
/// Where not, or when the node does not answer.
pub async fn told_the_truth(node: &Node, followed: &FollowedDecisions) -> anyhow::Result<()> {
    let subjects = (0..SUBJECTS).map(subject).collect();
    let answer = node
        .platform()
        .await?
        .lookup(lookup_request(subjects))
        .await?
        .into_inner();
    let followed = followed.lock();
    for (number, decision) in answer.decisions.iter().enumerate() {
        let holds = Measures::from(decision);
        let told = followed
            .told
            .get(&decision.subject)
            .copied()
            .unwrap_or_default();
        let name = &node.name;
        anyhow::ensure!(
            told == holds,
            "{name}, subject {number}: {told:?} was told, {holds:?} holds"
        );
        let is_settled = holds.announced == holds.in_force;
        anyhow::ensure!(
            is_settled,
            "{name}, subject {number}: {holds:?} is still to change"
        );
    }
    Ok(())
}

/// Checks all nodes, which know the same records and have nothing left to do. What is wrong is in the
/// history then.
///
/// # Errors
/// When a node does not answer.
pub async fn check(
    consortium: &Consortium,
    history: &History,
    journals: &[Vec<Entry>],
    followed: &[(FollowedJournal, FollowedDecisions)],
    figures: &mut Figures,
) -> anyhow::Result<()> {
    let mut statements = Vec::new();
    for ((node, journal), followed) in consortium.nodes.iter().zip(journals).zip(followed) {
        let forks = node.status().await?.equivocations;
        if forks > 0 {
            history.wrong(format!("{} knows {forks} forks", node.name));
        }
        check_journal(node, history, journal, &followed.0);
        check_decisions(node, history, journal, &followed.1);
        statements.push(accepted(node, history, journal));
        if let Some(difference) = replay(node).await? {
            history.wrong(format!(
                "{} decides differently from its log: {difference}",
                node.name
            ));
        }
        figures.add(Figure::EntriesFollowed, followed.0.hashes().len() as u64);
        figures.add(
            Figure::DecisionsFollowed,
            followed.1.lock().numbers.len() as u64,
        );
    }

    for (node, theirs) in consortium.nodes.iter().zip(&statements) {
        let differ = statements[0].symmetric_difference(theirs).count();
        if differ > 0 {
            let first = &consortium.nodes[0].name;
            let second = &node.name;
            history.wrong(format!(
                "{first} and {second} differ in {differ} statements"
            ));
        }
    }
    let announced = timelines::check(consortium, history, journals);
    figures.add(Figure::MeasuresCompared, announced as u64);

    let calls = history.calls();
    for (number, call) in calls.iter().enumerate() {
        let Outcome::Acknowledged(ids) = &call.outcome else {
            continue;
        };
        for id in ids
            .iter()
            .filter(|id| !statements[0].contains(&id.to_string()))
        {
            history.wrong(format!(
                "call {number} was acknowledged, and {id} is nowhere"
            ));
        }
    }
    flags::check(consortium, history, &calls, figures).await
}

/// The follower must have got every entry as it is now.
fn check_journal(node: &Node, history: &History, journal: &[Entry], followed: &FollowedJournal) {
    let entries = journal.iter().map(|entry| entry.hash);
    if !entries.eq(followed.hashes().iter().copied().take(journal.len())) {
        history.wrong(format!(
            "{} has told its journal's follower something else",
            node.name
        ));
    }
}

/// The follower must have got every change of a decision once.
fn check_decisions(
    node: &Node,
    history: &History,
    journal: &[Entry],
    followed: &FollowedDecisions,
) {
    let followed = followed.lock();
    let numbered = (1u64..).zip(journal);
    let expected = numbered
        .filter(|(number, entry)| *number > followed.after && entry.is_decision())
        .map(|(number, _)| number);
    let end = journal.len() as u64;
    if !expected.eq(followed
        .numbers
        .iter()
        .copied()
        .filter(|number| *number <= end))
    {
        history.wrong(format!(
            "{}: decisions were skipped or told twice",
            node.name
        ));
    }
}

/// The statements that a node's journal tells of, each once.
fn accepted(node: &Node, history: &History, journal: &[Entry]) -> BTreeSet<String> {
    let mut statements = BTreeSet::new();
    for entry in journal {
        if entry.kind == "STATEMENT_INERT" {
            history.wrong(format!(
                "{}: a statement that counts nowhere: {}",
                node.name, entry.detail
            ));
        }
        let detail: Value = serde_json::from_str(&entry.detail).unwrap_or_default();
        if entry.kind.ends_with("_ACCEPTED")
            && entry.kind != SEEN
            && let Some(id) = detail["statement"].as_str()
            && !statements.insert(id.to_owned())
        {
            history.wrong(format!("{} accepted {id} twice", node.name));
        }
    }
    statements
}

/// Has a node decide everything anew from its log; the first difference, if there is one.
///
/// # Errors
/// When the node does not answer, or cannot read its log.
pub async fn replay(node: &Node) -> anyhow::Result<Option<String>> {
    let mut proof = ProofClient::new(node.connect_to_follow().await?);
    let replayed = proof.replay_log(ReplayLogRequest {}).await?.into_inner();
    let first = replayed
        .differences
        .into_iter()
        .next()
        .map(|first| first.detail);
    Ok((replayed.differ > 0).then(|| first.unwrap_or_default()))
}
