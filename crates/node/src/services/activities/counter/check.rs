//! Combines the counter's answer to a check with this node's decision.

use interlock_engine::ledger::rows::{ActRow, CounterWrite, CounterWriteItem};
use interlock_engine::local::Profile;
use interlock_engine::replica::{Published, Write, is_replaying};
use interlock_record::{ActivityKind, Measure, StatementId, SubjectTag, Time};
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::{Answer, CallResponse, Check};
use interlock_wire::{ErrorReason, refusal, time, timestamp, v1};
use tonic::{Code, Status};
use tonic_types::StatusExt as _;

use super::super::check::{Application, decide_application, read_applicant};
use super::super::keeping::keep_check;
use super::{CounterSharing, entries};
use crate::checks::new_row;
use crate::counter::plan::CaseIds;
use crate::counter::{Counter, counted_row, unavailable};
use crate::services::borrower::{Applicant, add_hashed_placeholders, is_counted};
use crate::services::common::person::Origin;
use crate::services::common::responses::measure_number;

impl CounterSharing<'_> {
    pub(super) async fn answer(
        &self,
        origin: &Origin,
        application: Application,
    ) -> Result<v1::CheckApplicationResponse, Status> {
        let node = self.node;
        let at = self.node.now();
        let activity = &application.activity;
        let (mut read, mut found) = read_applicant(node, &application, at, |_, _, _| None).await?;
        let most = self.manual_measure_cap(&read.profile, at);
        let asked = self.ask(origin, &application, &read.profile, most).await;
        let (response, mut answer) = match asked {
            Ok(answered) => answered,
            // Released clients always accept an unrecorded application, and read absent counts as zero.
            Err(error) if application.allows_unknown_counts && error.code() != Code::NotFound => {
                let response = v1::CheckApplicationResponse {
                    not_recorded_reason: error.get_details_error_info().ok_or(error)?.reason,
                    complete: false,
                    counts_unknown: true,
                    ..decide_application(node, &application, read, at)
                };
                keep_check(
                    node,
                    new_row(at, None, activity.observed_at),
                    &application,
                    &found,
                    &response,
                );
                return Ok(response);
            }
            Err(error) => return Err(error),
        };
        let row = counted_row(
            &node.counter_context,
            self.counter,
            &answer,
            activity.id_type,
            activity.observed_at,
        );
        if response.known {
            found.applications = self.possible_ids(&application, &read.profile);
        }
        found.own_measure =
            self.with_own_shared_identifiers(found.own_measure, &answer, &read.profile, at);
        // The response also shows a REVIEW that an exemption lifts.
        answer.exempt.clear();
        for (identifier, measure, until) in self.counter.measures(&mut answer) {
            let is_shared = read
                .profile
                .identifiers
                .get(identifier)
                .is_some_and(|it| !it.is_document());
            let measure = if is_shared && until.is_none() {
                measure.min(most)
            } else {
                measure
            };
            read.profile.raise(identifier, measure, (at, until));
        }
        add_hashed_placeholders(node, &read.profile, &mut answer.shared);
        let counted = answer.attributes.unwrap_or_default();
        let shared = answer.shared.into_iter().filter_map(|it| {
            Some(v1::SharedIdentifier {
                index: place_in_request(&application.applicant, it.index)?,
                ..it
            })
        });
        let mut response = v1::CheckApplicationResponse {
            counts: answer.counts,
            activity: response.id,
            known: response.known,
            recorded: Some(!application.is_drawdown()),
            attributes: read.attributes.take().map(|of_flags| v1::Attributes {
                running_loans: counted.running_loans,
                applied: counted.applied,
                granted: counted.granted,
                activity_unknown: false,
                ..of_flags
            }),
            activities: answer
                .rules
                .into_iter()
                .filter_map(|it| it.account)
                .collect(),
            shared_identifiers: shared.collect(),
            counts_partial: answer.is_partial || node.counter_context.counts_are_partial(),
            counts_recovering: answer.is_recovering,
            ..decide_application(node, &application, read, at)
        };
        response.complete &= !response.counts_recovering;
        keep_check(node, row, &application, &found, &response);
        Ok(response)
    }

    /// Raises the measure of this member's flags to what its own applicants' shared identifiers call for.
    /// Returns `None` if that depends on links that the counter has not read.
    fn with_own_shared_identifiers(
        &self,
        flagged: Option<Measure>,
        answer: &Answer,
        profile: &Profile,
        at: Time,
    ) -> Option<Measure> {
        let measure_of = |ring: &v1::SharedIdentifier| {
            if !self.counter.config.needs_review(ring) {
                return None;
            }
            let tag = profile.identifiers.get(ring.index as usize)?.current;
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

    /// What an override or exemption on the applicant's document leaves of a shared identifier's REVIEW.
    /// Staff could otherwise clear one person only by exempting the device for all of its users.
    fn manual_measure_cap(&self, profile: &Profile, at: Time) -> Measure {
        self.manual_limit(profile, at, |index| {
            profile.identifiers[index].is_document()
        })
    }

    /// The measure that staff have set on the selected identifiers, or else REVIEW.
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

    /// Sends the deferred writes and queued closes of an application, which a check would otherwise overtake.
    async fn send_earlier_writes(
        &self,
        origin: &Origin,
        number: &str,
        ids: &[Vec<u8>],
    ) -> Result<(), Status> {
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
        node.commit::<Published>(origin, Write::Counter(write))
            .await
            .map(drop)
    }

    async fn ask(
        &self,
        origin: &Origin,
        application: &Application,
        profile: &Profile,
        manual_measure_cap: Measure,
    ) -> Result<(CallResponse, Answer), Status> {
        let Self { node, counter } = self;
        let Application {
            activity, recorded, ..
        } = application;
        node.sandbox
            .disturb_counter(application.applicant.borrower.tags())?;
        if origin.is_always_audited() && !application.is_drawdown() {
            let write = entries::only_audited(
                "ACTIVITY",
                activity.subject,
                "check at the counter".to_owned(),
            );
            Box::pin(node.commit::<Published>(origin, Write::Counter(write))).await?;
        }
        let mut person = counter.key.person(&profile.identifiers);
        let mut shared = Vec::new();
        for ((index, sent), known) in (0..).zip(&mut person.identifiers).zip(&profile.identifiers) {
            sent.is_counted = is_counted(profile, known, activity.subject);
            if (index as usize) < profile.given && node.is_linkable(known) {
                shared.push(index);
            }
        }
        let at = node.now();
        let mut exempt = shared.clone();
        exempt.retain(|index| {
            let own = self.manual_limit(profile, at, |it| it == *index as usize);
            own.min(manual_measure_cap) < Measure::Review
        });
        let number = application.number();
        let mut response = if application.is_drawdown() {
            Box::pin(self.ask_drawdown(number, profile, person, shared)).await?
        } else {
            let borrower = [recorded, &profile.identifiers[profile.given..]].concat();
            let draft = counter.key.draft(node.me, activity, &borrower, "");
            Box::pin(self.send_earlier_writes(origin, number, &draft.ids)).await?;
            let check = Check {
                person: Some(person),
                application: Some(draft),
                shared,
                exempt: exempt.clone(),
            };
            counter
                .call(&node.counter_context, Operation::Check(check))
                .await?
        };
        let answer = response
            .answer
            .take()
            .filter(|it| it.counts.is_some() && it.attributes.is_some());
        let answer =
            answer.ok_or_else(|| unavailable("the counter has answered without counts"))?;
        Ok((response, Answer { exempt, ..answer }))
    }
}

impl Counter {
    /// What an answer calls for under this member's current settings.
    pub(crate) fn findings(&self, mut answer: Answer) -> v1::LastCheck {
        let measure = self
            .measures(&mut answer)
            .into_iter()
            .map(|(_, measure, _)| measure)
            .max();
        v1::LastCheck {
            at: Some(timestamp(interlock_wire::counter::time(answer.at))),
            measure: measure_number(measure.unwrap_or(Measure::None)),
            counts: answer.counts,
            counts_partial: answer.is_partial || answer.is_recovering,
            drawdown: false,
            activities: answer
                .rules
                .into_iter()
                .filter_map(|it| it.account)
                .collect(),
            shared_identifiers: answer
                .shared
                .into_iter()
                .map(|it| v1::SharedIdentifier { index: 0, ..it })
                .collect(),
        }
    }

    /// Applies this member's limits to an answer. Returns the measures, each with the index of its
    /// identifier and its end. The counter is not trusted with more than `REDUCE_LIMIT`.
    fn measures(&self, answer: &mut Answer) -> Vec<(usize, Measure, Option<Time>)> {
        let mut measures = Vec::new();
        for rule in &mut answer.rules {
            let Some(account) = &mut rule.account else {
                continue;
            };
            let measure = Measure::try_from(account.measure())
                .unwrap_or(Measure::None)
                .min(Measure::ReduceLimit);
            account.set_measure(measure.into());
            measures.push((
                rule.identifier as usize,
                measure,
                account.until.and_then(|it| time(&it).ok()),
            ));
        }
        for shared in &mut answer.shared {
            shared.review =
                self.config.needs_review(shared) && !answer.exempt.contains(&shared.index);
            measures.extend(shared.review.then_some((
                shared.index as usize,
                Measure::Review,
                None,
            )));
        }
        measures
    }
}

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
