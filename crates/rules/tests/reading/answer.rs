//! What the engine and the reading say of a case, in one form.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use interlock_record as record;
use interlock_rules::evidence::jsonl::{EvidenceFile, SubjectEvidence};
use interlock_rules::policy::{Policy, Schedule};
use interlock_rules::timeline::{EvaluationContext, Perspective, timeline};

use crate::cases::Case;
use crate::evidence::Evidence;
use crate::instant::{Span, Time};
use crate::policy;
use crate::rules::{Subject, Timeline};

/// The answer on each subject.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Answers(BTreeMap<String, Answer>);

#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Answer {
    pub(crate) transitions: Vec<Transition>,
    moments: Vec<Moment>,
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Transition {
    at: Time,
    from: String,
    to: String,
    because: Vec<String>,
}

/// What is said of one instant.
#[derive(Debug, PartialEq, Eq)]
struct Moment {
    at: Time,
    announced: String,
    effective: String,
    until: Option<Time>,
}

/// What the engine says and what the reading says, or why the engine refuses the case.
pub(crate) fn both(case: &Case) -> Result<(Answers, Answers), String> {
    let policies: Vec<(Time, policy::Policy)> = case
        .policies
        .iter()
        .map(|(from, text)| toml::from_str(text).map(|policy| (*from, policy)))
        .collect::<Result<_, _>>()
        .map_err(|error| error.to_string())?;
    let evidence = Evidence::read(&case.evidence.join("\n"), &case.members);
    let timelines: BTreeMap<&String, Timeline<'_>> = evidence
        .subjects
        .iter()
        .map(|name| {
            let subject = Subject {
                name,
                evidence: &evidence,
                policies: &policies,
                members: &case.members,
                view: case.view.as_deref(),
            };
            (name, subject.timeline())
        })
        .collect();
    let moments = moments(&policies, timelines.values());
    let engine = of_engine(case, &moments)?;
    let reading = timelines
        .into_iter()
        .map(|(name, timeline)| (name.clone(), of_reading(&timeline, &moments)))
        .collect();
    Ok((engine, Answers(reading)))
}

/// The instants around each transition, at which the answers are compared.
fn moments<'a>(
    policies: &[(Time, policy::Policy)],
    timelines: impl Iterator<Item = &'a Timeline<'a>>,
) -> BTreeSet<Time> {
    let transitions = timelines
        .flat_map(|timeline| &timeline.transitions)
        .map(|it| it.at);
    let switches = policies.iter().map(|(from, _)| *from);
    let delays = policies.iter().map(|(_, policy)| policy.notice_delay);
    let delays: Vec<Span> = delays.chain([Span(0)]).collect();
    transitions
        .chain(switches)
        .flat_map(|at| delays.iter().map(move |delay| at + *delay))
        .flat_map(|at| [at.just_before(), at, at + Span(1)])
        .collect()
}

fn of_reading(timeline: &Timeline<'_>, moments: &BTreeSet<Time>) -> Answer {
    let transitions = timeline.transitions.iter().map(|transition| Transition {
        at: transition.at,
        from: transition.from.name().to_owned(),
        to: transition.to.name().to_owned(),
        because: transition.because.clone(),
    });
    let moments = moments.iter().map(|at| Moment {
        at: *at,
        announced: timeline.announced(*at).name().to_owned(),
        effective: timeline.effective(*at).name().to_owned(),
        until: timeline.until(*at),
    });
    Answer {
        transitions: transitions.collect(),
        moments: moments.collect(),
    }
}

/// The engine's answers: its transitions only.
pub(crate) fn of_engine_alone(case: &Case) -> Result<Answers, String> {
    of_engine(case, &BTreeSet::new())
}

fn of_engine(case: &Case, moments: &BTreeSet<Time>) -> Result<Answers, String> {
    let mut schedule: Option<Schedule> = None;
    for (from, text) in &case.policies {
        let policy = Policy::from_toml("policy.toml", text).map_err(|error| error.to_string())?;
        schedule = Some(match schedule {
            None => Schedule::constant(policy),
            Some(schedule) => schedule
                .then(time(*from), policy)
                .map_err(|error| error.to_string())?,
        });
    }
    let policies = schedule.expect("every case has a policy");
    let file = EvidenceFile::parse("evidence.jsonl", &case.evidence.join("\n"))
        .map_err(|error| error.to_string())?;
    let members = case.members.iter().map(|member| id(member)).collect();
    let view = case
        .view
        .as_ref()
        .map_or(Perspective::Consortium, |member| {
            Perspective::Member(id(member))
        });
    let setting = EvaluationContext {
        policies: &policies,
        members: &members,
        view,
    };
    let subjects = file.subjects(&members);
    let answers = subjects.into_iter().map(|(name, subject)| {
        let answer = of_engine_on(&setting, &subject, moments);
        (name, answer)
    });
    Ok(Answers(answers.collect()))
}

fn of_engine_on(
    setting: &EvaluationContext<'_>,
    subject: &SubjectEvidence,
    moments: &BTreeSet<Time>,
) -> Answer {
    let timeline = timeline(setting, &subject.evidence);
    let transitions = timeline.transitions.iter().map(|transition| Transition {
        at: Time(transition.at.micros()),
        from: transition.from.to_string(),
        to: transition.to.to_string(),
        because: transition
            .named(&subject.evidence, &subject.ids)
            .into_iter()
            .cloned()
            .collect(),
    });
    let moments = moments.iter().map(|at| Moment {
        at: *at,
        announced: timeline.announced(time(*at)).to_string(),
        effective: timeline.effective(setting.policies, time(*at)).to_string(),
        until: timeline.until(time(*at)).map(|until| Time(until.micros())),
    });
    Answer {
        transitions: transitions.collect(),
        moments: moments.collect(),
    }
}

fn time(time: Time) -> record::Time {
    record::Time::from_micros(time.0).expect("cases are near 2026")
}

fn id(member: &str) -> record::MemberId {
    member.parse().expect("members have short names")
}

impl Answers {
    pub(crate) fn transitions(&self) -> usize {
        self.0.values().map(|answer| answer.transitions.len()).sum()
    }
}

impl fmt::Display for Answers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (
            subject,
            Answer {
                transitions,
                moments,
            },
        ) in &self.0
        {
            writeln!(f, "{subject}")?;
            for Transition {
                at,
                from,
                to,
                because,
            } in transitions
            {
                writeln!(f, "  {at} {from} -> {to} because of {}", because.join(" "))?;
            }
            for Moment {
                at,
                announced,
                effective,
                until,
            } in moments
            {
                let until = until.map_or("ever".to_owned(), |until| until.to_string());
                writeln!(
                    f,
                    "    at {at} {announced}, effective {effective}, until {until}"
                )?;
            }
        }
        Ok(())
    }
}
