//! The file of cases: what happened to a borrower, and which measures are expected of a policy at which times.
//!
//! The evidence in it is read by the engine's own reader: see [`super::entries`].

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{Measure, MemberId, Time};
use interlock_rules::evidence::jsonl::SubjectEvidence;
use interlock_rules::timeline::Perspective;
use interlock_tables::{FileErrors, Mistakes};
use serde::Deserialize;
use serde_json::Deserializer;
use serde_json::value::RawValue;

use super::entries::Entries;
use super::source::{Mistake, Source};

/// Whom an expectation is about where it does not say, and the evidence names several.
const USUAL_SUBJECT: &str = "p";
const EXAMPLE: &str = r#"{"case": "a name", "evidence": [...], "expect": [...]}"#;

/// What happened, and what is expected.
#[derive(Debug)]
pub(super) struct Case {
    /// The line on which it begins.
    pub line: u32,
    pub name: String,
    /// Why this is expected, for people.
    pub why: String,
    pub members: BTreeSet<MemberId>,
    pub subjects: BTreeMap<String, SubjectEvidence>,
    pub expectations: Vec<Expectation>,
    /// The entries of the evidence that mean nothing: on which line, and why.
    pub inert: Vec<Mistake>,
}

/// The measures that are right at one time.
#[derive(Debug)]
pub(super) struct Expectation {
    pub at: Time,
    pub subject: String,
    pub view: Perspective,
    pub stage: Stage,
    pub least: Measure,
    pub most: Measure,
}

/// Which of the two measures of an instant is meant.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Stage {
    /// The one that is decided.
    Announced,
    /// The one that is in force.
    Effective,
}

/// A case as it is written.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct WrittenCase<'a> {
    case: String,
    #[serde(default)]
    why: String,
    #[serde(borrow)]
    evidence: Vec<&'a RawValue>,
    #[serde(borrow)]
    expect: Vec<&'a RawValue>,
}

/// An expectation as it is written.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct WrittenExpectation {
    #[serde(deserialize_with = "time")]
    at: Time,
    at_least: Option<Measure>,
    at_most: Option<Measure>,
    exactly: Option<Measure>,
    subject: Option<String>,
    #[serde(rename = "as")]
    view: Option<String>,
    #[serde(default)]
    effective: bool,
}

fn time<'de, D: serde::Deserializer<'de>>(from: D) -> Result<Time, D::Error> {
    let text = String::deserialize(from)?;
    interlock_rules::evidence::jsonl::time_with_offset(&text).map_err(serde::de::Error::custom)
}

/// Reads a file of cases. `file` is its name, for errors only. The members are `members`, or in each case whoever issued
/// something.
///
/// # Errors
/// All its mistakes with line and case, up to one that leaves no telling where a case ends.
pub(super) fn read(
    file: &str,
    text: &str,
    members: Option<&BTreeSet<MemberId>>,
) -> Result<Vec<Case>, FileErrors> {
    let source = Source::new(text);
    let mut mistakes = Mistakes::new(file);
    let mut cases: Vec<Case> = Vec::new();
    let mut names: BTreeMap<String, u32> = BTreeMap::new();
    let mut written = Deserializer::from_str(source.text()).into_iter::<&RawValue>();
    loop {
        let end = written.byte_offset();
        let value = match written.next() {
            None => break,
            Some(Ok(value)) => value,
            Some(Err(error)) => {
                let (line, message) = source.no_json(&error, end);
                mistakes.add(line.into(), message);
                break;
            }
        };
        match case(&source, value, members, &mut names) {
            Ok(case) => cases.push(case),
            Err(found) => {
                for (line, message) in found {
                    mistakes.add(line.into(), message);
                }
            }
        }
    }
    let cases = mistakes.or(cases)?;
    if cases.is_empty() {
        let mut mistakes = Mistakes::new(file);
        mistakes.add(1, format!("expected at least one case, such as {EXAMPLE}"));
        return mistakes.or(cases);
    }
    Ok(cases)
}

fn case(
    source: &Source,
    value: &RawValue,
    members: Option<&BTreeSet<MemberId>>,
    names: &mut BTreeMap<String, u32>,
) -> Result<Case, Vec<Mistake>> {
    let line = source.line_of(value);
    if !value.get().starts_with('{') {
        let message = format!(
            "expected one case after the other, such as {EXAMPLE}, with neither brackets around them nor commas between them"
        );
        return Err(vec![(line, message)]);
    }
    let written: WrittenCase<'_> =
        serde_json::from_str(value.get()).map_err(|error| vec![source.mistake(value, &error)])?;
    let name = written.case;
    let of_case = |(line, message): Mistake| (line, format!("case {name:?}: {message}"));
    if name.trim().is_empty() {
        return Err(vec![(line, "\"case\": expected a name".to_owned())]);
    }
    if let Some(other) = names.insert(name.clone(), line) {
        let message = format!("expected a unique name, but line {other} has the same one");
        return Err(vec![of_case((line, message))]);
    }
    let entries = Entries::read(source, line, &written.evidence);
    let entries = entries.map_err(|found| vec![of_case(found)])?;
    let members = members
        .cloned()
        .unwrap_or_else(|| entries.evidence.issuers());
    let subjects = entries.evidence.subjects(&members);
    let mut expectations = Vec::new();
    let mut mistakes = Vec::new();
    for value in &written.expect {
        match expectation(source, value, &members, &subjects) {
            Ok(expectation) => expectations.push(expectation),
            Err(found) => mistakes.push(of_case(found)),
        }
    }
    if written.expect.is_empty() {
        let message = "\"expect\": expected at least one time with a measure".to_owned();
        mistakes.push(of_case((line, message)));
    }
    if !mistakes.is_empty() {
        return Err(mistakes);
    }
    let inert = entries.inert(&members);
    Ok(Case {
        line,
        why: written.why,
        members,
        subjects,
        expectations,
        inert,
        name,
    })
}

fn expectation(
    source: &Source,
    value: &RawValue,
    members: &BTreeSet<MemberId>,
    subjects: &BTreeMap<String, SubjectEvidence>,
) -> Result<Expectation, Mistake> {
    let written: WrittenExpectation =
        serde_json::from_str(value.get()).map_err(|error| source.mistake(value, &error))?;
    let wrong = |message: String| (source.line_of(value), message);
    let WrittenExpectation {
        at,
        at_least,
        at_most,
        exactly,
        ..
    } = written;
    let (least, most) = match (at_least, at_most, exactly) {
        (None, None, Some(measure)) => (measure, measure),
        (None, None, None) | (_, _, Some(_)) => {
            let message =
                "expected \"exactly\", or \"at_least\" and \"at_most\", or one of these two";
            return Err(wrong(message.to_owned()));
        }
        (least, most, None) => (
            least.unwrap_or(Measure::None),
            most.unwrap_or(Measure::Close),
        ),
    };
    if least > most {
        let message = format!(
            "expected \"at_least\" to be no more severe than \"at_most\", got {least} and {most}"
        );
        return Err(wrong(message));
    }
    let view = match written.view {
        None => Perspective::Consortium,
        Some(member) => Perspective::Member(
            member
                .parse()
                .ok()
                .filter(|member| members.contains(member))
                .ok_or_else(|| wrong(format!("\"as\": expected a member, got {member:?}")))?,
        ),
    };
    let subject = subject(written.subject, subjects).map_err(wrong)?;
    let stage = if written.effective {
        Stage::Effective
    } else {
        Stage::Announced
    };
    Ok(Expectation {
        at,
        subject,
        view,
        stage,
        least,
        most,
    })
}

/// Whom an expectation is about.
fn subject(
    given: Option<String>,
    subjects: &BTreeMap<String, SubjectEvidence>,
) -> Result<String, String> {
    let named = subjects
        .keys()
        .map(String::as_str)
        .collect::<Vec<_>>()
        .join(", ");
    match given {
        Some(given) if subjects.contains_key(&given) => Ok(given),
        Some(given) => Err(format!(
            "\"subject\": expected one that the evidence names ({named}), got {given:?}"
        )),
        None if subjects.len() == 1 => Ok(named),
        None if subjects.contains_key(USUAL_SUBJECT) => Ok(USUAL_SUBJECT.to_owned()),
        None => Err(format!(
            "\"subject\": required where the evidence names several ({named})"
        )),
    }
}
