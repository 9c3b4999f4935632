//! One line of an evidence file: its kind, its fields, their ranges.

use crate::text::quoted;
use interlock_record::{
    ActivityKind, CureKind, DisputeGround, IdType, MAX_CASE_REF_BYTES, MAX_JOURNEY_BYTES, Measure,
    MemberId, Outcome, Reason, Recall, Severity, Time, WithdrawCause,
};

use super::MAX_LINE_BYTES;
use super::fields::Fields;
use crate::evidence::Origin;

/// One line, its references not yet resolved.
#[derive(Debug, Clone)]
pub(super) struct Line {
    pub number: u32,
    pub issuer: MemberId,
    pub time: Time,
    pub kind: Kind,
}

/// The content of a line.
#[derive(Debug, Clone)]
pub(super) enum Kind {
    Flag(FlagLine),
    Withdraw {
        target: String,
        cause: WithdrawCause,
    },
    Recall(Recall),
    Dispute {
        id: String,
        flag: String,
        ground: Option<DisputeGround>,
    },
    Resolve {
        flag: String,
        outcome: Outcome,
    },
    Cure {
        id: String,
        subject: String,
        kind: CureKind,
        case: Option<String>,
    },
    Receipt {
        subject: String,
        measure: Measure,
        caused_by: Vec<String>,
    },
    Release {
        flag: String,
    },
    Activity(ActivityLine),
}

/// A flag's line.
#[derive(Debug, Clone)]
pub(super) struct FlagLine {
    pub id: String,
    pub subject: String,
    pub id_type: IdType,
    pub reason: Reason,
    pub case: Option<String>,
    pub severity: Severity,
    pub confidence: u8,
    pub applied_measure: Measure,
    pub observed_at: Time,
    pub expires_at: Option<Time>,
    pub rule_version: Option<String>,
    pub origin: Origin,
    pub held: bool,
}

/// An activity's line.
#[derive(Debug, Clone)]
pub(super) struct ActivityLine {
    pub id: String,
    pub subject: String,
    pub id_type: IdType,
    pub kind: ActivityKind,
    pub observed_at: Time,
    pub journey: Option<String>,
}

type Taken<T> = Result<T, String>;

const KINDS: &str = "flag, withdraw, recall, dispute, resolve, cure, receipt, release, activity";

pub(super) fn line(number: u32, text: &str) -> Taken<Line> {
    if text.len() > MAX_LINE_BYTES {
        return Err(format!(
            "expected at most {MAX_LINE_BYTES} bytes a line, got {}",
            text.len()
        ));
    }

    let mut fields = Fields::parse(text)?;
    let name = fields.require("kind")?.text()?.to_owned();
    let read = match name.as_str() {
        "flag" => flag,
        "withdraw" => withdraw,
        "recall" => recall,
        "dispute" => dispute,
        "resolve" => resolve,
        "cure" => cure,
        "receipt" => receipt,
        "release" => release,
        "activity" => activity,
        other => {
            return Err(format!(
                "\"kind\": expected one of {KINDS}, got {}",
                quoted(other)
            ));
        }
    };

    let issuer = fields.require("issuer")?.parse()?;
    let time = fields.require("time")?.time()?;
    let kind = read(&mut fields, time)?;
    fields.finish(&name)?;
    Ok(Line {
        number,
        issuer,
        time,
        kind,
    })
}

/// When the line's issuer saw what it says: at its own time, unless it says otherwise.
fn observed_at(fields: &mut Fields, kind: &str, time: Time) -> Taken<Time> {
    let Some(field) = fields.optional("observed_at") else {
        return Ok(time);
    };
    let observed_at = field.time()?;
    if observed_at > time {
        return Err(field.error(format!(
            "expected a time not after the {kind}'s own, {time}, got {observed_at}"
        )));
    }
    Ok(observed_at)
}

fn id_type(fields: &mut Fields) -> Taken<IdType> {
    let given = fields
        .optional("id_type")
        .map(|field| field.parse())
        .transpose()?;
    Ok(given.unwrap_or(IdType::IdNumber))
}

/// A short text; an empty one is as good as none.
fn short(fields: &mut Fields, name: &'static str, most: usize) -> Taken<Option<String>> {
    let text = fields
        .optional(name)
        .map(|field| field.at_most(most))
        .transpose()?;
    Ok(text.filter(|text| !text.is_empty()))
}

fn flag(fields: &mut Fields, time: Time) -> Taken<Kind> {
    let observed_at = observed_at(fields, "flag", time)?;
    let derived_from = fields
        .optional("derived_from")
        .map(|field| field.names())
        .transpose()?;
    Ok(Kind::Flag(FlagLine {
        id: fields.require("id")?.name()?,
        subject: fields.require("subject")?.name()?,
        id_type: id_type(fields)?,
        reason: fields.require("reason")?.parse()?,
        case: short(fields, "case", MAX_CASE_REF_BYTES)?,
        severity: fields.require("severity")?.parse::<Severity>()?,
        confidence: fields.require("confidence")?.whole(1, 100)?,
        applied_measure: fields.require("applied_measure")?.parse()?,
        observed_at,
        expires_at: fields
            .optional("expires_at")
            .map(|field| field.time())
            .transpose()?,
        rule_version: fields
            .optional("rule_version")
            .map(|field| field.name())
            .transpose()?,
        origin: match derived_from {
            Some(flags) if !flags.is_empty() => Origin::Echo,
            _ => Origin::FirstHand,
        },
        held: fields
            .optional("held")
            .map(|field| field.boolean())
            .transpose()?
            .unwrap_or(false),
    }))
}

fn withdraw(fields: &mut Fields, _: Time) -> Taken<Kind> {
    let cause = fields.require("cause")?.parse()?;
    Ok(Kind::Withdraw {
        target: fields.require("target")?.name()?,
        cause,
    })
}

fn recall(fields: &mut Fields, _: Time) -> Taken<Kind> {
    let from = fields
        .require("from")?
        .nullable()
        .map(|field| field.time())
        .transpose()?;
    let to = fields
        .require("to")?
        .nullable()
        .map(|field| field.time())
        .transpose()?;
    let reason = fields
        .require("reason")?
        .nullable()
        .map(|f| f.parse::<Reason>())
        .transpose()?;
    let rule_version = fields
        .require("rule_version")?
        .nullable()
        .map(|field| field.name())
        .transpose()?;
    let cause = fields.require("cause")?.parse()?;
    Ok(Kind::Recall(Recall {
        from,
        to,
        rule_version,
        reason,
        cause,
    }))
}

fn dispute(fields: &mut Fields, _: Time) -> Taken<Kind> {
    Ok(Kind::Dispute {
        id: fields.require("id")?.name()?,
        flag: fields.require("flag")?.name()?,
        ground: fields
            .optional("ground")
            .map(|field| field.parse())
            .transpose()?,
    })
}

fn resolve(fields: &mut Fields, _: Time) -> Taken<Kind> {
    Ok(Kind::Resolve {
        flag: fields.require("flag")?.name()?,
        outcome: fields.require("outcome")?.parse()?,
    })
}

fn cure(fields: &mut Fields, _: Time) -> Taken<Kind> {
    Ok(Kind::Cure {
        id: fields.require("id")?.name()?,
        subject: fields.require("subject")?.name()?,
        kind: fields.require("cure")?.parse()?,
        case: short(fields, "case", MAX_CASE_REF_BYTES)?,
    })
}

fn receipt(fields: &mut Fields, _: Time) -> Taken<Kind> {
    Ok(Kind::Receipt {
        subject: fields.require("subject")?.name()?,
        measure: fields.require("measure")?.parse()?,
        caused_by: fields.require("caused_by")?.names()?,
    })
}

fn release(fields: &mut Fields, _: Time) -> Taken<Kind> {
    Ok(Kind::Release {
        flag: fields.require("flag")?.name()?,
    })
}

fn activity(fields: &mut Fields, time: Time) -> Taken<Kind> {
    Ok(Kind::Activity(ActivityLine {
        id: fields.require("id")?.name()?,
        subject: fields.require("subject")?.name()?,
        id_type: id_type(fields)?,
        kind: fields.require("activity")?.parse()?,
        observed_at: observed_at(fields, "activity", time)?,
        journey: short(fields, "journey", MAX_JOURNEY_BYTES)?,
    }))
}
