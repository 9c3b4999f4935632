//! What nodes have decided over the whole run, by their journals: the same measures at the same instants.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::consortium::Consortium;
use crate::follow::Entry;
use crate::history::History;

/// An announced measure: when, from which, to which.
type Announced = [Value; 3];

/// Checks that all journals tell of the same changes; how many there are.
pub(super) fn check(consortium: &Consortium, history: &History, journals: &[Vec<Entry>]) -> usize {
    let timelines: Vec<_> = journals.iter().map(|journal| timelines(journal)).collect();
    for (node, theirs) in consortium.nodes.iter().zip(&timelines).skip(1) {
        let subjects = timelines[0].keys().chain(theirs.keys());
        let differs = |subject: &&String| timelines[0].get(*subject) != theirs.get(*subject);
        for subject in subjects.filter(differs) {
            let [first, second] = [&timelines[0], theirs].map(|each| each.get(subject));
            history.wrong(format!(
                "{} and {} have journaled different decisions on {subject}: {first:?}, {second:?}",
                consortium.nodes[0].name, node.name
            ));
        }
    }
    timelines[0].values().map(Vec::len).sum()
}

/// What a journal says that the consortium announced, by subject. Entries that a later one corrects are left
/// out: a node that was down or cut off hears late, and says so.
fn timelines(journal: &[Entry]) -> BTreeMap<String, Vec<Announced>> {
    let mut timelines: BTreeMap<String, Vec<(u64, Announced)>> = BTreeMap::new();
    for (number, entry) in (1u64..)
        .zip(journal)
        .filter(|(_, entry)| entry.is_decision())
    {
        let detail: Value = serde_json::from_str(&entry.detail).unwrap_or_default();
        if detail["scope"] != "CONSORTIUM" {
            continue;
        }
        let Some(subject) = detail["subject"].as_str() else {
            continue;
        };
        let timeline = timelines.entry(subject.to_owned()).or_default();
        match entry.kind.as_str() {
            "DECISION_ANNOUNCED" => {
                timeline.push((number, ["at", "from", "to"].map(|key| detail[key].clone())));
            }
            "DECISION_REVISED" => {
                let corrects = detail["corrects"].as_u64().unwrap_or_default();
                timeline.retain(|(number, _)| *number < corrects);
            }
            _ => {}
        }
    }
    let announced = |timeline: Vec<(u64, Announced)>| timeline.into_iter().map(|(_, one)| one);
    let subjects = timelines.into_iter();
    subjects
        .map(|(subject, timeline)| (subject, announced(timeline).collect()))
        .collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn entry(kind: &str, scope: &str, (at, to): (u64, &str), corrects: u64) -> Entry {
        let detail = json!({
            "subject": "ab", "scope": scope, "at": at, "from": "NONE", "to": to, "corrects": corrects,
        });
        Entry {
            kind: kind.to_owned(),
            detail: detail.to_string(),
            hash: 0,
        }
    }

    #[test]
    fn what_a_later_entry_corrects_is_left_out() {
        let consortium = |kind, change, corrects| entry(kind, "CONSORTIUM", change, corrects);
        let journal = [
            consortium("DECISION_ANNOUNCED", (1, "OBSERVE"), 0),
            consortium("DECISION_ANNOUNCED", (5, "REVIEW"), 0),
            consortium("DECISION_EFFECTIVE", (6, "REVIEW"), 0),
            entry("DECISION_ANNOUNCED", "OWN", (6, "LOCK"), 0),
            consortium("DECISION_REVISED", (4, "LOCK"), 2),
            consortium("DECISION_ANNOUNCED", (4, "LOCK"), 0),
        ];
        let announced = [
            [json!(1), json!("NONE"), json!("OBSERVE")],
            [json!(4), json!("NONE"), json!("LOCK")],
        ];
        assert_eq!(
            timelines(&journal),
            BTreeMap::from([("ab".to_owned(), announced.into())])
        );
    }
}
