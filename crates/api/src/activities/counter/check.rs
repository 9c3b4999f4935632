//! Asks the counter about an application or a drawdown, and combines its answer with this node's decision.
//!
//! A *shared identifier* is a phone, card or device. The counter counts how many people have used it.

use interlock_engine::ledger::rows::{ActRow, CounterWrite, CounterWriteItem};
use interlock_engine::local::Profile;
use interlock_engine::replica::is_replaying;
use interlock_node::checks::new_row;
use interlock_node::counter::plan::CaseIds;
use interlock_node::counter::{counted_row, unavailable};
use interlock_record::{ActivityKind, Measure, StatementId, SubjectTag, Time};
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::{Answer, CallResponse, Check, Person};
use interlock_wire::{ErrorReason, refusal, v1};
use tonic::{Code, Result, Status};
use tonic_types::StatusExt as _;

use super::super::check::{ApplicantRows, Application, decide_application, read_applicant};
use super::super::keeping::{FeedFindings, keep_check};
use super::{CounterSharing, entries};
use crate::borrower::{Applicant, add_placeholder_devices, is_counted};
use crate::requests::person::Origin;

impl CounterSharing<'_> {
    /// Answers a check, and stores its result.
    pub(crate) async fn answer(
        &self,
        origin: &Origin,
        application: Application,
    ) -> Result<v1::CheckApplicationResponse> {
        let node = self.node;
        let at = node.now();
        let (mut rows, mut findings) = read_applicant(node, &application, at).await?;
        let cap = self.manual_measure_cap(&rows.profile, at);

        let asked = self.ask(origin, &application, &rows.profile, cap).await;
        let (reply, mut answer) = match asked {
            Ok(answered) => answered,
            // `NotFound` is no outage, but a drawdown without a running loan.
            Err(error) if application.allows_unknown_counts && error.code() != Code::NotFound => {
                return self.answer_without_counts(error, &application, rows, &findings, at);
            }
            Err(error) => return Err(error),
        };

        // Prepare what is stored first, because the next steps change the answer and the profile.
        let check_row = counted_row(
            &node.counter_context,
            self.counter,
            &answer,
            application.activity.id_type,
            application.activity.observed_at,
        );
        if reply.known {
            findings.applications = self.possible_ids(&application, &rows.profile);
        }
        findings.own_measure =
            self.with_own_shared_identifiers(findings.own_measure, &answer, &rows.profile, at);

        self.add_counter_measures(&mut rows.profile, &mut answer, cap, at);
        let response = self.response_with_counts(&application, rows, reply, answer, at);
        keep_check(node, check_row, &application, &findings, &response);
        Ok(response)
    }

    /// Answers from this node's store alone, and stores that result. `error` is why asking has failed.
    fn answer_without_counts(
        &self,
        error: Status,
        application: &Application,
        rows: ApplicantRows,
        findings: &FeedFindings,
        at: Time,
    ) -> Result<v1::CheckApplicationResponse> {
        let response = v1::CheckApplicationResponse {
            not_recorded_reason: error.get_details_error_info().ok_or(error)?.reason,
            complete: false,
            counts_unknown: true,
            ..decide_application(self.node, application, rows, at)
        };
        let check_row = new_row(at, None, application.activity.observed_at);
        keep_check(self.node, check_row, application, findings, &response);
        Ok(response)
    }

    /// Raises the measures in this check's copy of the profile to those that the answer requires.
    /// `cap` is the result of [`Self::manual_measure_cap`].
    fn add_counter_measures(
        &self,
        profile: &mut Profile,
        answer: &mut Answer,
        cap: Measure,
        at: Time,
    ) {
        // The response marks an identifier for review even if an exemption then lifts the measure.
        answer.exempt.clear();

        for (identifier, measure, until) in self.counter.measures(answer) {
            let is_shared = profile
                .identifiers
                .get(identifier)
                .is_some_and(|it| !it.is_document());
            // Only the review of a shared identifier has no end. A rule's measure is not capped here.
            let measure = if is_shared && until.is_none() {
                measure.min(cap)
            } else {
                measure
            };
            profile.raise(identifier, measure, (at, until));
        }
    }

    /// Decides on the applicant, and adds the counter's counts to the response.
    fn response_with_counts(
        &self,
        application: &Application,
        mut rows: ApplicantRows,
        reply: CallResponse,
        answer: Answer,
        at: Time,
    ) -> v1::CheckApplicationResponse {
        let node = self.node;
        let shared = answer.shared.into_iter().filter_map(|identifier| {
            Some(v1::SharedIdentifier {
                index: place_in_request(&application.applicant, identifier.index)?,
                ..identifier
            })
        });
        let mut shared_identifiers = shared.collect();
        add_placeholder_devices(&application.applicant, &mut shared_identifiers);

        let counted = answer.attributes.unwrap_or_default();
        let attributes = rows.attributes.take().map(|of_flags| v1::Attributes {
            running_loans: counted.running_loans,
            applied: counted.applied,
            granted: counted.granted,
            activity_unknown: false,
            ..of_flags
        });

        let mut response = v1::CheckApplicationResponse {
            counts: answer.counts,
            activity: reply.id,
            known: reply.known,
            recorded: Some(!application.is_drawdown()),
            attributes,
            activities: answer
                .rules
                .into_iter()
                .filter_map(|it| it.account)
                .collect(),
            shared_identifiers,
            counts_partial: answer.is_partial || node.counter_context.counts_are_partial(),
            counts_recovering: answer.is_recovering,
            ..decide_application(node, application, rows, at)
        };
        response.complete &= !response.counts_recovering;
        response
    }

    /// The measure that this member would have reached alone: `flagged`, which is from its own flags, or
    /// a higher one because its own applicants share an identifier.
    /// Returns `None` if that depends on uses of an identifier that the counter has not read.
    fn with_own_shared_identifiers(
        &self,
        flagged: Option<Measure>,
        answer: &Answer,
        profile: &Profile,
        at: Time,
    ) -> Option<Measure> {
        let measure_of = |shared: &v1::SharedIdentifier| {
            if !self.counter.config.needs_review(shared) {
                return None;
            }
            let tag = profile.identifiers.get(shared.index as usize)?.current;
            let rows = profile.tags.iter().find(|it| it.tag == tag)?;
            let measure = self.manual_measure_cap(profile, at).min(Measure::Review);
            let local = profile.local(rows, &self.node.settings);
            Some(local.adjusted(measure, &self.node.own_view().policies, at))
        };

        let known = flagged.max(answer.shared_alone.iter().filter_map(measure_of).max());
        let partly_read = answer
            .shared
            .iter()
            .filter(|it| !answer.fully_read.contains(&it.index));
        if partly_read.filter_map(measure_of).max() > known {
            None
        } else {
            known
        }
    }

    /// The id that the application would have under each of the applicant's tags.
    fn possible_ids(
        &self,
        application: &Application,
        profile: &Profile,
    ) -> Vec<(StatementId, SubjectTag)> {
        let case = application.number();
        let tags = profile.tags.iter().map(|it| it.tag);
        let ids = self
            .counter
            .key
            .ids(self.node.me, ActivityKind::Applied, case, tags.clone());
        ids.iter()
            .filter_map(|id| StatementId::from_slice(id))
            .zip(tags)
            .collect()
    }

    /// The highest measure that a shared identifier may cause for this applicant: REVIEW, unless their
    /// document has an override or exemption. Without this cap, staff could clear one person only by
    /// exempting the device for all of its users.
    fn manual_measure_cap(&self, profile: &Profile, at: Time) -> Measure {
        self.manual_limit(profile, at, |index| {
            profile.identifiers[index].is_document()
        })
    }

    /// The highest measure that an override or exemption sets on the selected identifiers; else REVIEW.
    fn manual_limit(
        &self,
        profile: &Profile,
        at: Time,
        selects: impl Fn(usize) -> bool,
    ) -> Measure {
        let limits = profile
            .tags
            .iter()
            .filter(|it| selects(it.identifier))
            .filter_map(|rows| {
                let local = profile.local(rows, &self.node.settings);
                local
                    .overriding
                    .iter()
                    .chain(&local.exemption)
                    .find(|it| it.holds(at))
                    .map(ActRow::measure)
            });
        limits.max().unwrap_or(Measure::Review)
    }

    /// Waits until the counter has the earlier writes of an application, which the check would otherwise
    /// overtake. These are queued closes, and writes that are deferred because this node has lost commits.
    async fn send_earlier_writes(
        &self,
        origin: &Origin,
        number: &str,
        ids: &[Vec<u8>],
    ) -> Result<()> {
        let Self { node, counter } = self;
        let mut waiting = Vec::new();
        if is_replaying(&node.store).map_err(|it| refusal(ErrorReason::StoreFailed, it))? {
            let case = CaseIds {
                number: String::new(),
                ids: ids.to_vec(),
            };
            waiting.extend(
                node.counter_context
                    .replay_state(vec![case])
                    .await?
                    .deferred
                    .into_keys(),
            );
        }

        if waiting.is_empty() {
            return counter
                .await_barrier(&node.counter_context, number, ids)
                .await;
        }

        // Move the deferred writes to the outbox now.
        let release = |id| CounterWriteItem {
            id,
            releases_deferred: true,
            ..CounterWriteItem::default()
        };
        let items = waiting.into_iter().map(release).collect();
        let write = CounterWrite {
            items,
            closes: true,
            ..CounterWrite::default()
        };
        self.commit(origin, write, None, None).await.map(drop)
    }

    /// Sends the check to the counter. Returns its reply, and the answer taken out of that reply.
    /// `cap` is the result of [`Self::manual_measure_cap`].
    async fn ask(
        &self,
        origin: &Origin,
        application: &Application,
        profile: &Profile,
        cap: Measure,
    ) -> Result<(CallResponse, Answer)> {
        let subject = application.activity.subject;
        self.node
            .sandbox
            .disturb_counter(application.applicant.borrower.tags())?;
        if origin.is_always_audited() && !application.is_drawdown() {
            // The counter is about to record the application.
            let write =
                entries::only_audited("ACTIVITY", subject, "check at the counter".to_owned());
            Box::pin(self.commit(origin, write, None, None)).await?;
        }

        let (person, shared) = self.select_identifiers(profile, subject);
        let exempt = self.exempt_identifiers(profile, &shared, cap);

        let mut reply = if application.is_drawdown() {
            Box::pin(self.ask_drawdown(application.number(), profile, person, shared)).await?
        } else {
            let check = Check {
                person: Some(person),
                application: None,
                shared,
                exempt: exempt.clone(),
            };
            self.ask_application(origin, application, profile, check)
                .await?
        };

        let answer = reply
            .answer
            .take()
            .filter(|it| it.counts.is_some() && it.attributes.is_some())
            .ok_or_else(|| unavailable("the counter has answered without counts"))?;
        Ok((reply, Answer { exempt, ..answer }))
    }

    /// The applicant under pseudonyms, and the indexes of the shared identifiers that the request names.
    fn select_identifiers(&self, profile: &Profile, subject: SubjectTag) -> (Person, Vec<u32>) {
        let mut person = self.counter.key.person(&profile.identifiers);
        let mut shared = Vec::new();
        for ((index, sent), known) in (0..).zip(&mut person.identifiers).zip(&profile.identifiers) {
            sent.is_counted = is_counted(profile, known, subject);
            if (index as usize) < profile.given && !known.may_be_document() {
                shared.push(index);
            }
        }
        (person, shared)
    }

    /// Those of the `shared` identifiers that cannot cause REVIEW, because of an override or exemption.
    fn exempt_identifiers(&self, profile: &Profile, shared: &[u32], cap: Measure) -> Vec<u32> {
        let at = self.node.now();
        let mut exempt = shared.to_vec();
        exempt.retain(|index| {
            let limit = self.manual_limit(profile, at, |it| it == *index as usize);
            limit.min(cap) < Measure::Review
        });
        exempt
    }

    /// Adds the application to `check`, and sends it. The counter records the application and counts.
    async fn ask_application(
        &self,
        origin: &Origin,
        application: &Application,
        profile: &Profile,
        mut check: Check,
    ) -> Result<CallResponse> {
        let Self { node, counter } = self;
        let registered = &profile.identifiers[profile.given..];
        let borrower = [application.recorded.as_slice(), registered].concat();
        let draft = counter
            .key
            .draft(node.me, &application.activity, &borrower, "");
        Box::pin(self.send_earlier_writes(origin, application.number(), &draft.ids)).await?;

        check.application = Some(draft);
        self.call(Operation::Check(check)).await
    }
}

/// Converts an index among the borrower's identifiers to the index of that identifier in the request.
fn place_in_request(applicant: &Applicant, identifier: u32) -> Option<u32> {
    let tag = applicant
        .borrower
        .identifiers
        .get(identifier as usize)?
        .current;
    applicant
        .entries
        .iter()
        .position(|it| it.tag == Some(tag))?
        .try_into()
        .ok()
}
