//! `CheckApplication`: records an application, and answers with what holds once it is counted.

use interlock_engine::ledger::Ledger;
use interlock_engine::local::{IdentifierTags, Mode};
use interlock_engine::replica::StatementOutcome;
use interlock_record::{Activity, ActivityKind, Statement, SubjectTag, Time};
use interlock_wire::{Violations, timestamp, v1};
use tonic::{Code, Status};
use tonic_types::StatusExt as _;

use super::super::ActivitiesService;
use super::super::borrower::{Applicant, Names, Resolver, Timing, Usage};
use super::super::cached::{Cached, Source};
use super::super::person::Origin;
use super::super::requests::{Draft, Validated, non_empty};
use super::super::responses::Detail;
use super::drafts::{check_encoding, journey, observed_at};

/// An application as it is recorded.
struct Application {
    activity: Activity,
    /// The identifiers for the writer, that of `activity` first.
    recorded: Vec<IdentifierTags>,
    applicant: Applicant,
}

impl Application {
    /// Reads a request, whose identifiers are wiped.
    fn read(
        resolver: &Resolver,
        request: &mut v1::CheckApplicationRequest,
        latest: Time,
    ) -> Validated<Self> {
        let mut violations = Violations::default();
        let mut given = request.applicant.take().unwrap_or_default();
        let applicant = resolver.applicant("applicant", &mut given, Usage::Record, &mut violations);
        let is_nobody = applicant.borrower.identifiers.is_empty();
        if is_nobody || !request.partial {
            applicant
                .refuse_malformed(|at| format!("applicant.identifiers[{at}]"), &mut violations);
        }
        if is_nobody
            && applicant.entries.iter().all(|entry| entry.tag.is_some())
            && let Some(problem) =
                applicant.entries.first().and_then(|entry| entry.problem.as_ref())
        {
            violations.add("applicant.identifiers", format!("expected somebody's: {problem}"));
        }
        let recorded = recorded_under(&applicant, request.id_type(), &mut violations);
        let observed_at = observed_at(
            resolver,
            "observed_at".into(),
            request.observed_at.as_ref(),
            latest,
            &mut violations,
        );
        resolver.check_reference(
            "case_ref",
            &request.case_ref,
            Some(&applicant.borrower),
            &mut violations,
        );
        let case_ref = non_empty(&request.case_ref);
        if case_ref.is_none() {
            violations
                .add("case_ref", "required: with it, an application that is tried again is one");
        }
        let journey = journey("journey".into(), &request.journey, &mut violations);
        let read = recorded.first().and_then(|it| Some((it.current, it.id_type?))).zip(observed_at);
        let activity = read.and_then(|((subject, id_type), observed_at)| {
            let kind = ActivityKind::Applied;
            let activity = Activity { subject, id_type, kind, observed_at, case_ref, journey };
            check_encoding(str::to_owned, &activity, &mut violations)?;
            Some(activity)
        });
        violations.finish(activity.map(|activity| Self { activity, recorded, applicant }))
    }
}

/// The applicant's identifiers, the preferred one first. Without a raw document, a tag that the
/// request lists first is preferred, and has the type `id_type`.
fn recorded_under(
    applicant: &Applicant,
    id_type: v1::IdType,
    violations: &mut Violations,
) -> Vec<IdentifierTags> {
    let mut identifiers = applicant.borrower.identifiers.clone();
    let first =
        applicant.entries.iter().find(|entry| entry.problem.is_none()).and_then(|entry| entry.tag);
    if !identifiers.iter().any(IdentifierTags::is_document)
        && let Some(index) =
            identifiers.iter().position(|it| it.id_type.is_none() && Some(it.current) == first)
    {
        identifiers[index].id_type = violations.check("id_type", id_type.try_into());
        identifiers[..=index].rotate_right(1);
    }
    identifiers
}

impl ActivitiesService {
    pub(super) async fn answer_application(
        &self,
        mut request: v1::CheckApplicationRequest,
        origin: &Origin,
    ) -> Result<v1::CheckApplicationResponse, Status> {
        let resolver = self.resolver(Names::default().applicants(&request.applicant)).await?;
        let application = Application::read(&resolver, &mut request, self.latest_observation());
        let Application { activity, recorded, applicant } = application?;
        let tags: Vec<SubjectTag> = applicant.borrower.tags().collect();
        self.sandbox.disturb(tags.into_iter()).await?;
        let texts = (request.purpose, request.consent);
        let logged = self.log_lookup(&resolver, texts, std::slice::from_ref(&applicant))?;
        let subject = activity.subject;
        let mut answer =
            v1::CheckApplicationResponse { recorded: Some(false), ..Default::default() };
        let mut at = self.now();
        let is_simulated = self.settings.mode == Mode::Simulated;
        if !is_simulated {
            let draft = Draft::new(0, Statement::Activity(activity), recorded);
            match self.write.write_drafts(origin, None, &[draft], None).await {
                Ok(published) => {
                    at = at.max(published.time);
                    answer.activity =
                        published.statements.first().map_or_else(Vec::new, |id| id.0.to_vec());
                    let outcome = published.outcomes.first();
                    answer.known = matches!(outcome, Some(StatementOutcome::NoEffect { .. }));
                    answer.recorded = Some(true);
                }
                Err(error) if request.allow_unrecorded && error.code() != Code::InvalidArgument => {
                    answer.not_recorded_reason =
                        error.get_details_error_info().ok_or(error)?.reason;
                }
                Err(error) => return Err(error),
            }
        }
        let freshness = Some(v1::Freshness { as_of: Some(timestamp(at)), ..self.freshness().1 });
        // The write has just read these rows, so they are usually in memory.
        let decided = self.read_memory_first(1, move |this, source| {
            let ledger: &dyn Ledger = match source {
                Source::Memory => &Cached(&this.store),
                Source::Disk => &this.store,
            };
            let mut profile = this.profile_in(ledger, &applicant.borrower)?;
            let form = (Timing::Announced, Detail::Full);
            let mut decision = this.answer_applicant(&applicant, &mut profile, form, at);
            if request.attributes {
                decision.attributes = this.attributes(ledger, &profile, at)?;
            }
            Ok((decision, this.activity_counts(ledger, &profile, subject, at)?))
        });
        let (decision, mut counts) = decided.await?;
        let v1::ApplicantDecision {
            apply,
            decided_by,
            identifiers,
            complete,
            verify_identity,
            attributes,
        } = decision;
        logged.answered(at, identifiers.iter().map(|decision| decision.apply));
        // A simulated node records nothing, and counts the application for this answer only.
        counts.lenders += u32::from(is_simulated);
        let counts = Some(counts);
        Ok(v1::CheckApplicationResponse {
            apply,
            decided_by,
            counts,
            identifiers,
            complete,
            verify_identity,
            attributes,
            freshness,
            ..answer
        })
    }
}
