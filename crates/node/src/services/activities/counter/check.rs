//! Combines the counter's answer to a check with this node's decision.

use interlock_engine::ledger::rows::ActRow;
use interlock_engine::local::Profile;
use interlock_engine::replica::{Published, Write};
use interlock_record::{Measure, Time};
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::{Answer, CallResponse, Check};
use interlock_wire::{time, v1};
use tonic::Status;
use tonic_types::StatusExt as _;

use super::super::check::Application;
use super::{CounterSharing, entries};
use crate::counter::{Counter, unavailable};
use crate::services::borrower::{Applicant, is_counted};
use crate::services::person::Origin;

impl CounterSharing<'_> {
    pub(super) async fn answer(
        &self,
        origin: &Origin,
        application: Application,
    ) -> Result<v1::CheckApplicationResponse, Status> {
        let (node, at) = (self.node, self.node.now());
        let mut read = node.read_applicant(&application, at, |_, _, _| Ok(None)).await?;
        let most = self.most_for_person(&read.profile, at);
        let asked = self.ask(origin, &application, &read.profile, most).await;
        let (response, mut answer) = match asked {
            Ok(answered) => answered,
            // Released clients always accept an unrecorded application, and read absent counts as zero.
            Err(error) if application.allows_unknown_counts => {
                return Ok(v1::CheckApplicationResponse {
                    not_recorded_reason: error.get_details_error_info().ok_or(error)?.reason,
                    complete: false,
                    counts_unknown: true,
                    ..node.decide_application(&application, read, at)
                });
            }
            Err(error) => return Err(error),
        };
        for (identifier, measure, until) in self.counter.measures(&mut answer) {
            let is_shared =
                read.profile.identifiers.get(identifier).is_some_and(|it| !it.is_document());
            let measure = if is_shared && until.is_none() { measure.min(most) } else { measure };
            read.profile.raise(identifier, measure, (at, until));
        }
        let counted = answer.attributes.unwrap_or_default();
        let shared = answer.shared.into_iter().filter_map(|it| {
            Some(v1::SharedIdentifier {
                index: place_in_request(&application.applicant, it.index)?,
                ..it
            })
        });
        Ok(v1::CheckApplicationResponse {
            counts: answer.counts,
            activity: response.id,
            known: response.known,
            recorded: Some(true),
            attributes: read.attributes.take().map(|of_flags| v1::Attributes {
                running_loans: counted.running_loans,
                applied: counted.applied,
                granted: counted.granted,
                activity_unknown: false,
                ..of_flags
            }),
            activities: answer.rules.into_iter().filter_map(|it| it.account).collect(),
            shared_identifiers: shared.collect(),
            ..node.decide_application(&application, read, at)
        })
    }

    /// What an override or exemption on the applicant's document leaves of a shared identifier's REVIEW.
    /// Staff could otherwise clear one person only by exempting the device for all of its users.
    fn most_for_person(&self, profile: &Profile, at: Time) -> Measure {
        self.manual_limit(profile, at, |index| profile.identifiers[index].is_document())
    }

    /// The measure that staff have set on the selected identifiers, or else REVIEW.
    fn manual_limit(
        &self,
        profile: &Profile,
        at: Time,
        selects: impl Fn(usize) -> bool,
    ) -> Measure {
        let limits = profile.tags.iter().filter(|it| selects(it.identifier)).filter_map(|rows| {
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

    async fn ask(
        &self,
        origin: &Origin,
        application: &Application,
        profile: &Profile,
        most_for_person: Measure,
    ) -> Result<(CallResponse, Answer), Status> {
        let (Self { node, counter }, Application { activity, recorded, .. }) = (self, application);
        node.sandbox.disturb_counter(application.applicant.borrower.tags())?;
        if origin.is_always_audited() {
            let write = entries::only_audited(
                "ACTIVITY",
                activity.subject,
                "check at the counter".to_owned(),
            );
            Box::pin(node.commit::<Published>(origin, Write::Counter(write))).await?;
        }
        let (mut person, mut shared) = (counter.key.person(&profile.identifiers), Vec::new());
        for ((index, sent), known) in (0..).zip(&mut person.identifiers).zip(&profile.identifiers) {
            sent.is_counted = is_counted(profile, known, activity.subject);
            if (index as usize) < profile.given && known.id_type.is_some_and(|it| !it.is_document())
            {
                shared.push(index);
            }
        }
        let borrower = [recorded, &profile.identifiers[profile.given..]].concat();
        let application = Some(counter.key.draft(node.me, activity, &borrower, ""));
        let (at, mut exempt) = (node.now(), shared.clone());
        exempt.retain(|index| {
            let own = self.manual_limit(profile, at, |it| it == *index as usize);
            own.min(most_for_person) < Measure::Review
        });
        let mut response = counter
            .call(
                node,
                Operation::Check(Check { person: Some(person), application, shared, exempt }),
            )
            .await?;
        let answer =
            response.answer.take().filter(|it| it.counts.is_some() && it.attributes.is_some());
        Ok((
            response,
            answer.ok_or_else(|| unavailable("the counter has answered without counts"))?,
        ))
    }
}

impl Counter {
    /// Applies this member's limits to an answer. Returns the measures, each with the index of its
    /// identifier and its end. The counter is not trusted with more than `REDUCE_LIMIT`.
    pub(super) fn measures(&self, answer: &mut Answer) -> Vec<(usize, Measure, Option<Time>)> {
        let mut measures = Vec::new();
        for rule in &mut answer.rules {
            let Some(account) = &mut rule.account else { continue };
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
    let tag = applicant.borrower.identifiers.get(identifier as usize)?.current;
    applicant.entries.iter().position(|it| it.tag == Some(tag))?.try_into().ok()
}
