//! `CheckApplication` records an application, and answers with the measure that applies once it is counted.
//! `CheckDrawdown` takes the same path, but names a running loan and records no application.
//!
//! This file has the steps that are the same with and without a counter. `counter/check.rs` and `feeds.rs`
//! have the rest.

use interlock_engine::local::{IdentifierTags, Mode, Profile};
use interlock_node::sentences::sentence;
use interlock_record::{Activity, ActivityKind, Measure, SubjectTag, Time};
use interlock_wire::{Diagnose as _, Violations, timestamp, v1};
use tonic::Result;

use super::drafts::{check_encoding, journey, observed_at};
use super::feeds::check_without_counter;
use super::keeping::{FeedFindings, feed_findings};
use crate::borrower::{Applicant, Names, Resolver, Timing, Usage, backdated_tag};
use crate::requests::person::Origin;
use crate::requests::{Validated, non_empty};
use crate::responses::{Detail, measure_number};
use crate::{ActivitiesService, ReadContext};

/// A validated application or drawdown.
pub(super) struct Application {
    /// For a drawdown, the running loan that it names.
    pub activity: Activity,
    /// The identifiers to record it under. The first is the subject of `activity`.
    pub recorded: Vec<IdentifierTags>,
    pub applicant: Applicant,
    /// Whether to answer from flags alone if the counter cannot be used.
    pub allows_unknown_counts: bool,
    wants_attributes: bool,
}

/// What this node's store has on an applicant.
pub(super) struct ApplicantRows {
    pub profile: Profile,
    pub attributes: Option<v1::Attributes>,
    freshness: v1::Freshness,
}

impl Application {
    /// A drawdown is represented as an application of the kind `Granted`.
    pub(super) fn is_drawdown(&self) -> bool {
        self.activity.kind == ActivityKind::Granted
    }

    /// Whether the applicant has given documents, and none of them could be read.
    pub(super) fn has_only_unreadable_documents(&self) -> bool {
        let readable = &self.applicant.borrower.identifiers;
        self.applicant.has_unreadable_document && !readable.iter().any(IdentifierTags::is_document)
    }

    /// The number of the application, or of a drawdown's running loan.
    pub(super) fn number(&self) -> &str {
        self.activity.case_ref.as_deref().unwrap_or_default()
    }

    /// Validates a request, and wipes its raw identifiers. `kind` is `Granted` for a drawdown.
    fn read(
        resolver: &Resolver,
        request: &mut v1::CheckApplicationRequest,
        kind: ActivityKind,
        latest: Time,
    ) -> Validated<Self> {
        let mut violations = Violations::default();
        let mut given = request.applicant.take().unwrap_or_default();
        let applicant = resolver.applicant("applicant", &mut given, Usage::Record, &mut violations);

        // A partial check ignores malformed identifiers, as long as a valid one remains.
        let is_nobody = applicant.borrower.identifiers.is_empty();
        if is_nobody || !request.partial {
            applicant
                .refuse_malformed(|at| format!("applicant.identifiers[{at}]"), &mut violations);
        }
        if is_nobody
            && applicant.entries.iter().all(|entry| entry.tag.is_some())
            && let Some(problem) = applicant
                .entries
                .first()
                .and_then(|entry| entry.problem.as_ref())
        {
            let problem = sentence(&problem.diagnostic());
            violations.add(
                "applicant.identifiers",
                format!("expected a real identifier: {problem}"),
            );
        }

        let recorded = recorded_under(&applicant, request.id_type(), &mut violations);
        let observed_at = observed_at(
            "observed_at".into(),
            request.observed_at.as_ref(),
            latest,
            &mut violations,
        );

        let (field, if_missing) = match kind {
            ActivityKind::Applied => (
                "case_ref",
                "required: with it, an application that is tried again is one",
            ),
            ActivityKind::Granted => ("loan", "required, but not given"),
        };
        resolver.check_reference(
            field,
            &request.case_ref,
            Some(&applicant.borrower),
            &mut violations,
        );
        let case_ref = non_empty(&request.case_ref);
        if case_ref.is_none() {
            violations.add(field, if_missing);
        }
        let journey = journey("journey".into(), &request.journey, &mut violations);
        resolver.check_foreign("journey", &request.journey, None, &mut violations);

        let read = recorded
            .first()
            .and_then(|it| Some((it.current, it.id_type?)))
            .zip(observed_at);
        let activity = read.and_then(|((subject, id_type), observed_at)| {
            let activity = Activity {
                subject,
                id_type,
                kind,
                observed_at,
                case_ref,
                journey,
            };
            check_encoding(
                |it| it.replace("case_ref", field),
                &activity,
                &mut violations,
            )?;
            Some(activity)
        });
        violations.finish(activity.map(|activity| Self {
            activity,
            recorded,
            applicant,
            allows_unknown_counts: request.allow_unknown_counts,
            wants_attributes: request.attributes,
        }))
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

    let first = applicant
        .entries
        .iter()
        .find(|entry| entry.problem.is_none())
        .and_then(|entry| entry.tag);
    if !identifiers.iter().any(IdentifierTags::is_document)
        && let Some(index) = identifiers
            .iter()
            .position(|it| it.id_type.is_none() && Some(it.current) == first)
    {
        identifiers[index].id_type = violations.check("id_type", id_type.try_into());
        identifiers[..=index].rotate_right(1);
    }
    identifiers
}

impl ActivitiesService {
    /// Handles a check of either kind: validates it, answers it, and writes it to the look-up log.
    pub(super) async fn answer_check(
        &self,
        mut request: v1::CheckApplicationRequest,
        kind: ActivityKind,
        origin: &Origin,
    ) -> Result<v1::CheckApplicationResponse> {
        let resolver = self
            .resolver(Names::default().applicants(&request.applicant))
            .await?;
        let mut application =
            Application::read(&resolver, &mut request, kind, self.latest_observation())?;
        let borrower = &application.applicant.borrower;
        let observed_at = application.activity.observed_at;
        if let Some(tag) = backdated_tag(self, &resolver, borrower, observed_at) {
            application.activity.subject = tag;
            application.recorded[0].current = tag;
        }
        resolver.check_audited(origin, &[])?;

        // A sandbox simulates delays and errors for some identifiers.
        let tags: Vec<SubjectTag> = application.applicant.borrower.tags().collect();
        self.sandbox.disturb(&tags).await?;

        // Reserve room in the log first: if the log must be complete, a check without room is refused.
        let texts = (request.purpose, request.consent);
        let logged = self.log_lookup(
            &resolver,
            texts,
            std::slice::from_ref(&application.applicant),
        )?;

        let response = match self.at_counter()? {
            Some(counter) => Box::pin(counter.answer(origin, application)).await?,
            None => check_without_counter(self, application).await?,
        };

        // A REVIEW because of a shared phone, card or device concerns this applicant, so the log
        // shows it for all of their identifiers, the document included.
        let reviewed = response.shared_identifiers.iter().filter(|it| it.review);
        let shared = reviewed
            .filter_map(|it| response.identifiers.get(it.index as usize))
            .map(|it| it.apply().min(v1::Measure::Review))
            .max();
        // So does the measure for missing evidence, which no identifier has.
        let least = shared.max(response.decided_by.is_none().then(|| response.apply()));
        logged.answered(
            self.now(),
            response
                .identifiers
                .iter()
                .map(|it| it.apply().max(least.unwrap_or_default()).into()),
        );
        Ok(response)
    }
}

/// Reads what this node's store has on the applicant.
pub(super) async fn read_applicant(
    node: &ReadContext,
    application: &Application,
    at: Time,
) -> Result<(ApplicantRows, FeedFindings)> {
    let borrower = application.applicant.borrower.clone();
    let wants_attributes = application.wants_attributes;
    node.read_memory_first(1, move |node, ledger, _| {
        let freshness = v1::Freshness {
            as_of: Some(timestamp(at)),
            ..node.freshness().1
        };

        let profile = node.profile_in(ledger, &borrower)?;
        let attributes = if wants_attributes {
            node.attributes(ledger, &profile, at)?
        } else {
            None
        };
        let evidence = node.evidence_in(ledger, &profile)?;
        let found = feed_findings(node, &evidence, &profile, at)?;

        Ok((
            ApplicantRows {
                profile,
                attributes,
                freshness,
            },
            found,
        ))
    })
    .await
}

/// Decides on the applicant from `rows`. The response has no counts or attributes, and says that nothing
/// was recorded; callers replace the fields that they know better. Every check ends here, so this is where
/// an answer becomes safe to enforce if the node is degraded, or the applicant's document is unreadable.
pub(super) fn decide_application(
    node: &ReadContext,
    application: &Application,
    mut rows: ApplicantRows,
    at: Time,
) -> v1::CheckApplicationResponse {
    let v1::ApplicantDecision {
        apply,
        decided_by,
        identifiers,
        complete,
        verify_identity,
        ..
    } = node.answer_applicant(
        &application.applicant,
        &mut rows.profile,
        (Timing::Announced, Detail::Full),
        at,
    );

    let is_ready = rows.freshness.readiness.as_ref().is_some_and(|it| it.ready);
    let least = if is_ready && !application.has_only_unreadable_documents() {
        Measure::None
    } else {
        least_without_evidence(node, application, &rows.profile, at)
    };
    let least = measure_number(least);

    v1::CheckApplicationResponse {
        apply: apply.max(least),
        decided_by: if apply < least { None } else { decided_by },
        identifiers,
        complete: complete && is_ready,
        freshness: Some(rows.freshness),
        verify_identity,
        recorded: Some(false),
        ..Default::default()
    }
}

/// The mildest answer that may have missed a lock: REVIEW, unless this member's own decisions allow only less.
/// A manual action on a phone, card or device counts only for an applicant without a document, because it may have
/// been meant for another user.
fn least_without_evidence(
    node: &ReadContext,
    application: &Application,
    profile: &Profile,
    at: Time,
) -> Measure {
    if node.settings.mode == Mode::Simulated {
        return Measure::None;
    }

    let view = node.own_view();
    let personal = profile.tags.iter().filter(|rows| {
        let identifier = &profile.identifiers[rows.identifier];
        identifier.is_document() || identifier.all.contains(&application.activity.subject)
    });
    let allowed = personal.map(|rows| {
        let local = profile.local(rows, &node.settings);
        local.adjusted(Measure::Review, &view.policies, at)
    });
    allowed.fold(Measure::Review, Measure::min)
}
