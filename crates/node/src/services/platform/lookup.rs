//! Looking up the decisions on subjects: at once if the rows are in memory, otherwise on a thread
//! that may wait for the disk.

use std::sync::Arc;

use interlock_engine::ledger::rows::{DecisionRow, LocalRow, StoredRow};
use interlock_engine::ledger::{Column, LedgerFault};
use interlock_engine::local::Ground;
use interlock_engine::replica::Input;
use interlock_record::{IdType, SubjectTag, Time};
use interlock_wire::{Violations, v1};
use tonic::Status;

use super::super::diagnostics::SubjectError;
use super::super::requests::Validated;
use super::super::subjects::{MAX_SUBJECTS, NamedSubject, TagEpochs, Tagger, wipe_identifiers};
use super::super::{Cursor, Services, decode_row, read_store, responses};

/// The most subjects of one call that are looked up on the task itself: more would delay other
/// calls.
const MAX_INLINE: usize = 16;

/// The most identifiers of one applicant.
pub(in crate::services) const MAX_IDENTIFIERS: usize = 16;

/// Checks how many identifiers an applicant has.
pub(in crate::services) fn check_identifier_count(
    field: String,
    count: usize,
    violations: &mut Violations,
) {
    if !(1..=MAX_IDENTIFIERS).contains(&count) {
        violations.add(field, format!("expected 1 to {MAX_IDENTIFIERS} identifiers, got {count}"));
    }
}

/// A subject to look up.
pub(in crate::services) struct LookupSubject {
    /// Its tags: a person has one in each epoch of the pepper. None: the identifier is malformed.
    pub tags: Vec<SubjectTag>,
    /// What kind of identifier it was, unless it was a tag.
    pub id_type: Option<IdType>,
    /// Why it is nobody.
    pub problem: Option<SubjectError>,
}

impl LookupSubject {
    /// Reads a subject, whose identifier is wiped.
    ///
    /// # Errors
    /// The field below it that is wrong, and what is wrong with it.
    pub(in crate::services) fn read(
        tagger: &Tagger<'_>,
        subject: &mut v1::Subject,
    ) -> Result<Self, (&'static str, SubjectError)> {
        let NamedSubject { tag, id_type, other_tags, placeholder } =
            tagger.named(Some(subject), TagEpochs::All)?;
        Ok(Self {
            tags: std::iter::once(tag).chain(other_tags).collect(),
            id_type,
            problem: placeholder.map(SubjectError::from),
        })
    }

    /// The answer for it: of the decisions on its tags the gravest, and of equal ones the first, which is that of the current
    /// epoch.
    pub(in crate::services) fn gravest(
        self,
        decisions: impl Iterator<Item = v1::SubjectDecision>,
        view: &responses::OwnView,
        at: Time,
    ) -> v1::SubjectDecision {
        let gravest = decisions
            .reduce(|gravest, next| if next.apply > gravest.apply { next } else { gravest });
        match gravest {
            Some(decision) if self.problem.is_none() => decision,
            _ => responses::nobody(view, self.tags.first().copied(), self.problem.as_ref(), at),
        }
    }
}

/// What a request asks for.
pub(super) struct LookupQuery {
    /// The subjects, and after them the identifiers of the applicants.
    pub subjects: Vec<LookupSubject>,
    /// How many identifiers each applicant has.
    pub applicants: Vec<usize>,
}

impl LookupQuery {
    /// Reads a request, whose identifiers are wiped.
    pub(super) fn read(tagger: &Tagger<'_>, request: &mut v1::LookupRequest) -> Validated<Self> {
        let mut violations = Violations::default();
        let applicants: Vec<usize> =
            request.applicants.iter().map(|applicant| applicant.identifiers.len()).collect();
        for (index, count) in applicants.iter().enumerate() {
            let field = format!("applicants[{index}].identifiers");
            check_identifier_count(field, *count, &mut violations);
        }
        let count = request.subjects.len() + applicants.iter().sum::<usize>();
        if count == 0 || count > MAX_SUBJECTS {
            violations
                .add("subjects", format!("expected 1 to {MAX_SUBJECTS} subjects, got {count}"));
        }
        let partial = request.partial;
        let subjects = request.subjects.iter_mut().enumerate();
        let subjects = subjects.map(|(index, subject)| (format!("subjects[{index}]"), subject));
        let of_applicants = request.applicants.iter_mut().enumerate().flat_map(|(index, of)| {
            let field = move |number| format!("applicants[{index}].identifiers[{number}]");
            of.identifiers.iter_mut().enumerate().map(move |(number, it)| (field(number), it))
        });
        let mut all = subjects.chain(of_applicants);
        if count > MAX_SUBJECTS {
            wipe_identifiers(all.map(|(_, subject)| subject));
            return violations.finish(None);
        }
        let mut asked = Vec::with_capacity(count);
        for (field, subject) in all.by_ref() {
            match LookupSubject::read(tagger, subject) {
                Ok(subject) => asked.push(subject),
                Err((_, problem)) if partial => {
                    asked.push(LookupSubject {
                        tags: Vec::new(),
                        id_type: None,
                        problem: Some(problem),
                    });
                }
                Err((below, problem)) => violations.add_coded(format!("{field}{below}"), &problem),
            }
        }
        violations.finish(Some(Self { subjects: asked, applicants }))
    }
}

/// The rows at some keys of a column; `None` if the disk would have to be read.
type Rows = Result<Option<Vec<Option<Vec<u8>>>>, LedgerFault>;

impl Services {
    /// Answers one question, which came as a call of its own or in a stream.
    pub(super) async fn answer_lookup(
        &self,
        mut request: v1::LookupRequest,
    ) -> Result<v1::LookupResponse, Status> {
        let of_applicants = request.applicants.iter().flat_map(|applicant| &applicant.identifiers);
        let tagger = self.tagger(request.subjects.iter().chain(of_applicants))?;
        let asked = LookupQuery::read(&tagger, &mut request).map_err(|e| *e)?;
        // What is decided after this moment is told to those who go on from the cursor.
        let journal = *self.writer.watch_journal().borrow();
        let fresh = self.writer.freshness();
        let at = fresh.clock.time(self.clock.now());
        let LookupQuery { subjects, applicants } = asked;
        let tags = subjects.iter().flat_map(|asked| asked.tags.iter().copied());
        self.sandbox.disturb(tags).await?;
        let tags = subjects.iter().map(|asked| asked.tags.first().copied());
        let logged = self.log_lookup(&mut request, tags)?;
        let mut decisions = self.look_up(subjects, at).await?;
        logged.answered(at, decisions.iter().map(|decision| decision.apply));
        let mut of_applicants = decisions.split_off(request.subjects.len()).into_iter();
        let applicants = applicants.into_iter().map(|count| {
            responses::applicant_decision(of_applicants.by_ref().take(count).collect())
        });
        Ok(v1::LookupResponse {
            decisions,
            applicants: applicants.collect(),
            freshness: Some(responses::freshness(&fresh, at)),
            cursor: Cursor::new(&self.store, journal).to_string(),
        })
    }

    /// The member's own view of decisions, under the current charters.
    pub(in crate::services) fn own_view(&self) -> Arc<responses::OwnView> {
        self.views.under(&self.charters.now(), &self.settings)
    }

    /// The decisions on subjects at `at`, all of one moment. A subject with several tags gets the decision with the
    /// gravest measure to apply.
    pub(super) async fn look_up(
        &self,
        subjects: Vec<LookupSubject>,
        at: Time,
    ) -> Result<Vec<v1::SubjectDecision>, Status> {
        let tags: Vec<SubjectTag> =
            subjects.iter().flat_map(|asked| asked.tags.iter().copied()).collect();
        let cached = |column, keys: &[&[u8]]| self.store.cached_many(column, keys);
        let decisions = if tags.len() <= MAX_INLINE
            && let Ok(Some(decisions)) = self.decisions_by(&tags, at, cached)
        {
            decisions
        } else {
            let this = self.clone();
            read_store(move || this.decisions(&tags, at)).await?
        };
        let mut decisions = decisions.into_iter();
        let gravest = |subject: LookupSubject| {
            let own = decisions.by_ref().take(subject.tags.len());
            subject.gravest(own, &self.own_view(), at)
        };
        let decisions: Vec<v1::SubjectDecision> = subjects.into_iter().map(gravest).collect();
        self.note_applicants(&decisions, at).await?;
        Ok(decisions)
    }

    /// Puts people into the review queue who are looked up while a measure waits: strangers are not in it.
    pub(in crate::services) async fn note_applicants(
        &self,
        decisions: &[v1::SubjectDecision],
        at: Time,
    ) -> Result<(), Status> {
        let differs =
            |it: &&v1::SubjectDecision| it.own.as_ref().is_some_and(|own| own.announced > it.apply);
        let flagged = decisions.iter().filter(differs);
        let flagged: Vec<SubjectTag> =
            flagged.filter_map(|it| SubjectTag::from_slice(&it.subject)).collect();
        if flagged.is_empty() || !self.writer.has_customers() {
            return Ok(());
        }
        let this = self.clone();
        let unqueued = read_store(move || {
            let view = this.own_view();
            let mut unqueued = Vec::new();
            for subject in flagged {
                let local = this.row::<LocalRow>(subject)?.unwrap_or_default();
                let decided = this.row::<DecisionRow>(subject)?.unwrap_or_default();
                let scope = decided.own.or(decided.consortium).unwrap_or_default();
                let ground = Ground { scope: &scope, policies: &view.policies, local: &local };
                if local.queued.is_none() && ground.proposal(at).is_some() {
                    unqueued.push(subject);
                }
            }
            Ok(unqueued)
        });
        for subject in unqueued.await? {
            self.writer.try_submit(Input::LookedUp(subject));
        }
        Ok(())
    }

    /// The decisions on these tags at `at`.
    pub(in crate::services) fn decisions(
        &self,
        subjects: &[SubjectTag],
        at: Time,
    ) -> Result<Vec<v1::SubjectDecision>, LedgerFault> {
        let found = self.decisions_by(subjects, at, |column, keys| self.read_disk(column, keys))?;
        Ok(found.expect("the disk has every row"))
    }

    fn read_disk(&self, column: Column, keys: &[&[u8]]) -> Rows {
        self.store.get_many(column, keys).map(Some)
    }

    fn decisions_by(
        &self,
        subjects: &[SubjectTag],
        at: Time,
        read: impl Fn(Column, &[&[u8]]) -> Rows,
    ) -> Result<Option<Vec<v1::SubjectDecision>>, LedgerFault> {
        let keys: Vec<&[u8]> = subjects.iter().map(|tag| tag.as_bytes().as_slice()).collect();
        let Some(decisions) = read(Column::Decisions, &keys)? else { return Ok(None) };
        let Some(locals) = read(Column::Local, &keys)? else { return Ok(None) };
        let view = self.own_view();
        let mut found = Vec::with_capacity(subjects.len());
        for (subject, (decision, local)) in subjects.iter().zip(decisions.into_iter().zip(locals)) {
            let decision = decoded::<DecisionRow>(decision)?;
            let local = decoded::<LocalRow>(local)?;
            found.push(responses::subject_decision(
                &view,
                *subject,
                decision.as_ref(),
                local.as_ref(),
                at,
            ));
        }
        Ok(Some(found))
    }
}

fn decoded<R: StoredRow>(row: Option<Vec<u8>>) -> Result<Option<R>, LedgerFault> {
    row.map(|bytes| decode_row::<R>(&bytes)).transpose()
}
