//! `CheckApplication`: records an application, and answers with what holds once it is counted.

use interlock_engine::ledger::rows::LocalRow;
use interlock_engine::ledger::{LedgerFault, decision_of};
use interlock_engine::local::Mode;
use interlock_engine::replica::{StatementOutcome, subject_evidence};
use interlock_engine::timeline::{ActivityCounts, Setting, View, activity_counts};
use interlock_record::{Activity, ActivityKind, IdType, Statement, SubjectTag, Time};
use interlock_wire::{Violations, v1};
use tonic::Status;

use super::super::platform::{LookupSubject, MAX_IDENTIFIERS, check_identifier_count};
use super::super::requests::{Validated, own_text};
use super::super::subjects::{Tagger, wipe_identifiers};
use super::super::{Services, read_store, responses};
use super::drafts::{check_encoding, observed_at};

/// An application as it is recorded.
pub(super) struct Application {
    pub(super) activity: Activity,
    /// The tags of each identifier; none: it is nobody's.
    identifiers: Vec<LookupSubject>,
}

impl Application {
    /// Reads a request, whose identifiers are wiped.
    pub(super) fn read(
        tagger: &Tagger<'_>,
        request: &mut v1::CheckApplicationRequest,
        latest: Time,
    ) -> Validated<Self> {
        let mut violations = Violations::default();
        let mut applicant = request.applicant.take().unwrap_or_default();
        let identifiers = identifiers(tagger, &mut applicant, &mut violations);
        let somebody = |it: &&LookupSubject| it.problem.is_none();
        let documents = identifiers.iter().flatten().filter(somebody);
        let document = documents.clone().find(|it| it.id_type.is_some_and(IdType::is_document));
        let named = document.or_else(|| documents.clone().next());
        if let (None, Some([LookupSubject { problem: Some(problem), .. }, ..])) =
            (named, identifiers.as_deref())
        {
            let problem = format!("expected somebody's: {problem}");
            violations.add("applicant.identifiers", problem);
        }
        let id_type = named.and_then(|named| match named.id_type {
            Some(id_type) => Some(id_type),
            None => violations.check("id_type", request.id_type().try_into()),
        });
        let observed_at = observed_at(
            "observed_at".into(),
            request.observed_at.as_ref(),
            latest,
            &mut violations,
        );
        let case_ref = own_text("case_ref".into(), &request.case_ref, &mut violations);
        if case_ref.is_none() {
            violations
                .add("case_ref", "required: with it, an application that is tried again is one");
        }
        let journey = own_text("journey".into(), &request.journey, &mut violations);
        let subject = named.map(|named| named.tags[0]);
        let read = subject.zip(id_type).zip(observed_at);
        let activity = read.and_then(|((subject, id_type), observed_at)| {
            let kind = ActivityKind::Applied;
            let activity = Activity { subject, id_type, kind, observed_at, case_ref, journey };
            check_encoding(str::to_owned, &activity, &mut violations)?;
            Some(activity)
        });
        let read = activity.zip(identifiers);
        violations.finish(read.map(|(activity, identifiers)| Self { activity, identifiers }))
    }
}

/// The identifiers of an applicant; none where one is malformed.
fn identifiers(
    tagger: &Tagger<'_>,
    applicant: &mut v1::Applicant,
    violations: &mut Violations,
) -> Option<Vec<LookupSubject>> {
    let count = applicant.identifiers.len();
    check_identifier_count("applicant.identifiers".into(), count, violations);
    if count > MAX_IDENTIFIERS {
        wipe_identifiers(applicant.identifiers.iter_mut());
        return None;
    }
    let read = applicant.identifiers.iter_mut().enumerate().map(|(index, subject)| {
        LookupSubject::read(tagger, subject)
            .map_err(|(below, problem)| {
                violations.add_coded(format!("applicant.identifiers[{index}]{below}"), &problem);
            })
            .ok()
    });
    read.collect::<Vec<_>>().into_iter().collect()
}

impl Services {
    pub(super) async fn answer_application(
        &self,
        mut request: v1::CheckApplicationRequest,
    ) -> Result<v1::CheckApplicationResponse, Status> {
        let applicant = request.applicant.iter().flat_map(|applicant| &applicant.identifiers);
        let tagger = self.tagger(applicant)?;
        let application = Application::read(&tagger, &mut request, self.latest_observation());
        let Application { activity, identifiers } = application.map_err(|e| *e)?;
        let tags = identifiers.iter().flat_map(|it| it.tags.iter().copied());
        self.sandbox.disturb(tags).await?;
        let tags = identifiers.iter().map(|it| it.tags.first().copied());
        let v1::CheckApplicationRequest { purpose, consent, .. } = request;
        let mut lookup = v1::LookupRequest { purpose, consent, ..Default::default() };
        let logged = self.log_lookup(&mut lookup, tags)?;
        let subject = activity.subject;
        let mut answer = v1::CheckApplicationResponse::default();
        let mut at = self.now();
        let is_simulated = self.settings.mode == Mode::Simulated;
        if !is_simulated {
            let published = self.write_one(Statement::Activity(activity)).await?;
            at = at.max(published.time);
            answer.activity =
                published.statements.first().map_or_else(Vec::new, |id| id.0.to_vec());
            let outcome = published.outcomes.first();
            answer.known = matches!(outcome, Some(StatementOutcome::NoEffect { .. }));
        }
        let this = self.clone();
        let (decisions, counts) = read_store(move || {
            let decisions = identifiers.into_iter().map(|it| this.decision_at_once(it, at));
            let decisions = decisions.collect::<Result<Vec<_>, LedgerFault>>()?;
            Ok((decisions, this.activity_counts(subject, at)?))
        })
        .await?;
        self.note_applicants(&decisions, at).await?;
        logged.answered(at, decisions.iter().map(|decision| decision.apply));
        let v1::ApplicantDecision { apply, decided_by, identifiers, complete } =
            responses::applicant_decision(decisions);
        let mut counts = responses::activity_counts(&counts);
        // A simulated node records nothing, and counts the application for this answer only.
        counts.lenders += u32::from(is_simulated);
        let freshness = Some(responses::freshness(&self.writer.freshness(), at));
        let counts = Some(counts);
        Ok(v1::CheckApplicationResponse {
            apply,
            decided_by,
            counts,
            identifiers,
            complete,
            freshness,
            ..answer
        })
    }

    /// What holds for an identifier without the notice delay.
    fn decision_at_once(
        &self,
        subject: LookupSubject,
        at: Time,
    ) -> Result<v1::SubjectDecision, LedgerFault> {
        let view = self.own_view();
        let mut decisions = Vec::with_capacity(subject.tags.len());
        for tag in &subject.tags {
            let (row, local) = (decision_of(&self.store, *tag)?, self.row::<LocalRow>(*tag)?);
            decisions.push(responses::decision_at_once(
                &view,
                *tag,
                row.as_ref(),
                local.as_ref(),
                at,
            ));
        }
        Ok(subject.gravest(decisions.into_iter(), &view, at))
    }

    /// How many lenders have seen a subject.
    fn activity_counts(
        &self,
        subject: SubjectTag,
        at: Time,
    ) -> Result<ActivityCounts, LedgerFault> {
        let charters = self.charters.now();
        let known = subject_evidence(&self.store, &charters, subject)?;
        let (policies, members) = (charters.policies(), charters.member_ids());
        let setting = Setting { policies, members, view: View::Consortium };
        Ok(activity_counts(&setting, &known.evidence, at))
    }
}
