//! `interlock flag raise`.

use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_client::Client;
use interlock_record::{Digest, IdType, Measure, Reason, Severity};
use interlock_wire::v1;

use crate::client::{
    ListArgs, Named, OverQuota, ReasonedWriteArgs, RecordRef, SubjectArgs, id_bytes,
};
use crate::output::Output;
use crate::term::{term, wire};
use crate::times::{self, Told as _, TypedTime};
use crate::view::timestamp;

/// Raise a flag against one or more borrowers.
///
/// Prints the id of each flag, in the order of the subjects: identity numbers, phones, bank cards,
/// devices, passports, travel permits, residence permits, tags. A later flag on the same borrower for the same
/// reason and case replaces the earlier one. Without --case-ref, a flag that would lower it is refused.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock flag raise --id-number 11010519491231002X --reason OVERDUE --severity HIGH \\
      --confidence 90 --applied-measure FREEZE --case-ref C-2041 --notice-ref N-17")]
pub(crate) struct Raise {
    #[command(flatten)]
    subjects: SubjectArgs,
    /// The type of identifier behind the tag; required with --tag.
    #[arg(long, value_name = "TYPE", ignore_case = true, value_parser = term::<IdType>(), help_heading = "Subject")]
    id_type: Option<IdType>,
    /// Why the flag is raised.
    #[arg(long, ignore_case = true, value_parser = term::<Reason>())]
    reason: Reason,
    /// The flag's severity.
    #[arg(long, ignore_case = true, value_parser = term::<Severity>())]
    severity: Severity,
    /// How certain this member is, in percent.
    #[arg(long, value_name = "1..100", value_parser = clap::value_parser!(u32).range(1..=100))]
    confidence: u32,
    /// The measure that this member applied itself.
    #[arg(long, value_name = "MEASURE", ignore_case = true, value_parser = term::<Measure>())]
    applied_measure: Measure,
    /// When the behaviour was observed, such as 2h (ago), 2026-12-24 or "2026-12-24 18:30".
    /// Default: now.
    #[arg(long, value_name = "TIME", value_parser = times::since)]
    observed_at: Option<TypedTime>,
    /// When the flag expires, such as 90d (from now) or 2027-06-30 (end of day). Default: set by
    /// the policy.
    #[arg(long = "until", value_name = "TIME", value_parser = times::until)]
    expires_at: Option<TypedTime>,
    /// SHA-256 of the evidence that this member keeps, 64 hexadecimal digits.
    #[arg(long, value_name = "HEX")]
    evidence_digest: Option<Digest>,
    /// The version of this member's rule that raised the flag.
    #[arg(
        long,
        value_name = "TEXT",
        default_value = "",
        hide_default_value = true
    )]
    rule_version: String,
    /// This member's case number. Never use a borrower's identifier here.
    #[arg(
        long,
        value_name = "TEXT",
        default_value = "",
        hide_default_value = true
    )]
    case_ref: String,
    /// This platform's reference for the notice sent to the borrower. It never leaves this node.
    #[arg(
        long,
        value_name = "TEXT",
        default_value = "",
        hide_default_value = true
    )]
    notice_ref: String,
    /// A flag that this one was derived from; may be repeated. A derived flag does not count as a
    /// witness.
    #[arg(long, value_name = "FLAG")]
    derived_from: Vec<RecordRef>,
    /// Treat the flag as new, even though it was observed before the case was repaid.
    #[arg(long)]
    again: bool,
    /// How to handle flags that exceed the quota: let the circuit breaker hold them until other
    /// members accept them, or do not write them.
    #[arg(long, value_name = "hold|refuse", default_value = "hold")]
    over_quota: OverQuota,
    #[command(flatten)]
    list: ListArgs,
    #[command(flatten)]
    write: ReasonedWriteArgs,
}

impl Raise {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let country = self
            .subjects
            .list_country(Box::pin(self.write.connect()))
            .await?;
        let subjects = self.subjects.flagged(&self.list, country)?;
        if self.id_type.is_none() && subjects.iter().any(|named| named.id_type.is_none()) {
            return Err(
                Failure::usage("expected --id-type with --tag: a tag does not show it").into(),
            );
        }
        let observed_at = times::at(self.observed_at, &self.write.node).await?;
        let observed_at = observed_at.map(|at| timestamp(at.told("--observed-at")));
        let expires_at = times::at(self.expires_at, &self.write.node).await?;
        let expires_at = expires_at.map(|at| timestamp(at.told("--until")));
        let derived_from = id_bytes(&self.derived_from, &self.write.node).await?;
        let draft = |named: Named| v1::FlagDraft {
            subject: Some(named.subject),
            id_type: named.id_type.or(self.id_type).map_or(0, wire),
            reason: wire(self.reason),
            severity: wire(self.severity),
            confidence: self.confidence,
            applied_measure: Some(wire(self.applied_measure)),
            observed_at,
            expires_at,
            evidence_digest: self
                .evidence_digest
                .map_or_default(|digest| digest.as_bytes().to_vec()),
            derived_from: derived_from.clone(),
            rule_version: self.rule_version.clone(),
            case_ref: self.case_ref.clone(),
            is_new: self.again,
            notice_ref: self.notice_ref.clone(),
        };

        let request = |idempotency_key| v1::RaiseFlagsRequest {
            flags: subjects.into_iter().map(draft).collect(),
            idempotency_key,
            over_quota: self.over_quota as i32,
            partial: false,
        };
        self.write
            .publish(output, request, Client::raise_flags)
            .await
    }
}
