//! Plays the cohorts' stories through the nodes, one lender's day at a time.

use std::collections::BTreeMap;

use anyhow::{Context as _, Result, ensure};
use interlock_admin::clock::now;
use interlock_client::{Client, Error, random_key, timestamp};
use interlock_i18n::{Language, msg};
use interlock_node_transport::system::clock::SteppedClock;
use interlock_record::{Span, Time};
use interlock_trials::dice::Dice;
use interlock_wire::v1::{self, DerivedKind, LoanResult, LoanStatus, Measure};

use super::cohorts::{Event, Party, RING_DEVICE};
use super::people::{self, Person};
use super::staff::Staff;
use crate::demo::consortium::{LENDERS, Members, REFERENCE, TIME_ZONE};
use crate::drafts;
use crate::nodes::step;

/// When the consortium starts, in days ago: before every step of every cohort.
const FIRST_DAY: u16 = 128;
/// When the first lender reports the loans that have no story, in days ago.
const PORTFOLIO_DAY: u16 = 1;
/// How long exemptions and overrides last.
const ACTION_TERM: Span = Span::from_days(30);

/// Events, each with the index of its person.
type Batch = Vec<(usize, Event)>;

/// The synthetic borrowers, and how far their stories have got.
pub(super) struct History {
    people: Vec<Person>,
    language: Language,
    dice: Dice,
    /// The start of today in [`TIME_ZONE`].
    midnight: Time,
    /// The latest flag, by person and lender.
    flags: BTreeMap<(usize, usize), Vec<u8>>,
}

impl History {
    pub(super) fn new(language: Language, seed: u64, now: Time) -> Result<Self> {
        let today = jiff::Timestamp::from_microsecond(now.micros())?.in_tz(TIME_ZONE)?;
        let midnight = Time::from_micros(today.start_of_day()?.timestamp().as_microsecond());
        let midnight = midnight.context("the clock is out of range")?;
        let mut dice = Dice::new(seed);
        let people = people::generate(&mut dice);
        Ok(Self {
            people,
            language,
            dice,
            midnight,
            flags: BTreeMap::new(),
        })
    }

    pub(super) const fn start(&self) -> Time {
        self.midnight.minus(Span::from_days(FIRST_DAY))
    }

    pub(super) fn people(&self) -> &[Person] {
        &self.people
    }

    /// Plays everything before today, and leaves the stepped clocks at the present.
    pub(super) async fn play_past(
        &mut self,
        members: &Members,
        staff: &Staff,
        counter_clock: &SteppedClock,
    ) -> Result<()> {
        let customers = self.people.iter().map(Person::customer).collect();
        members.clients[0]
            .call(&v1::AddCustomersRequest {
                customers,
                ..Default::default()
            })
            .await?;
        let mut written = None;
        for day in (1..FIRST_DAY).rev() {
            for (lender, batch) in self.batches(day) {
                // The lenders take turns, 90 minutes each, from nine o'clock.
                let seconds = 9 * 3_600 + 5_400 * lender as u64 + self.dice.below(5_400);
                let at = self.midnight.minus(Span::from_days(day));
                let at = at.plus(Span::from_secs(seconds.try_into()?));
                counter_clock.move_to(at);
                step(&members.clients, at, written.take()).await?;
                let sequence = self.play(members, staff, (lender, at), &batch).await?;
                let member = LENDERS[lender].to_owned();
                written = (sequence > 0).then_some(v1::KnownRecord {
                    member,
                    feed: 1,
                    sequence,
                });
            }
        }
        Ok(step(&members.clients, now(), written).await?)
    }

    pub(super) async fn play_today(&mut self, members: &Members, staff: &Staff) -> Result<()> {
        for (lender, batch) in self.batches(0) {
            self.play(members, staff, (lender, now()), &batch).await?;
        }
        Ok(())
    }

    /// What each lender does so many days ago.
    fn batches(&self, day: u16) -> BTreeMap<usize, Batch> {
        let mut batches = BTreeMap::<usize, Batch>::new();
        for (index, person) in self.people.iter().enumerate() {
            let story = || person.cohort.story();
            for (_, party, event) in story().filter(|step| step.0 + person.shift_days == day) {
                batches
                    .entry(person.lender(party))
                    .or_default()
                    .push((index, event));
            }
            let is_own_loan = |step| matches!(step, (_, Party::Own, Event::Loan(..)));
            if day == PORTFOLIO_DAY && !story().any(is_own_loan) {
                batches
                    .entry(0)
                    .or_default()
                    .push((index, Event::Loan(LoanStatus::Current, 0)));
            }
        }
        batches
    }

    /// Returns the sequence number of the last record written, or 0.
    async fn play(
        &mut self,
        members: &Members,
        staff: &Staff,
        (lender, at): (usize, Time),
        batch: &Batch,
    ) -> Result<u64> {
        let backend = &members.clients[lender];
        let mut employee = backend.clone();
        if lender == staff.colleague.lender {
            employee = employee.with_token(&staff.colleague.token)?;
        }
        let mut sequence = self.report_loans(backend, (lender, at), batch).await?;
        for &(person, event) in batch {
            let acted = match event {
                Event::Confirm | Event::Exempt | Event::Override => self
                    .review(&employee, staff, at, person, event)
                    .await
                    .map(|()| 0),
                Event::Flag(..) => self.publish(backend, staff, lender, person, event).await,
                _ => self.publish(&employee, staff, lender, person, event).await,
            };
            let acted = acted.with_context(|| format!("{}: {event:?}", LENDERS[lender]))?;
            sequence = sequence.max(acted);
        }
        Ok(sequence)
    }

    async fn report_loans(
        &mut self,
        client: &Client,
        (lender, at): (usize, Time),
        batch: &Batch,
    ) -> Result<u64> {
        let report = |&(index, event): &(usize, Event)| {
            let Event::Loan(status, days_overdue) = event else {
                return None;
            };
            let person = &self.people[index];
            let applied = if days_overdue < 60 {
                Measure::Freeze
            } else {
                Measure::Lock
            };
            let granted_at = self.midnight.minus(person.loan_age(lender));
            let report = v1::LoanReport {
                as_of: Some(timestamp(at)),
                days_overdue,
                balance: person.balance(status).map_or_default(|it| it.to_string()),
                applied_measure: (days_overdue > 0).then_some(applied.into()),
                notice_ref: REFERENCE.to_owned(),
                ..drafts::loan(
                    &person.loan(lender),
                    person.identifier(),
                    status,
                    granted_at,
                )
            };
            Some((index, report))
        };

        let (people, loans): (Vec<_>, Vec<_>) = batch.iter().filter_map(report).unzip();
        if loans.is_empty() {
            return Ok(0);
        }

        let reported = client.call(&drafts::loans(loans)).await?;
        for (person, outcome) in people.into_iter().zip(reported.outcomes) {
            ensure!(
                outcome.result() != LoanResult::Refused,
                "a loan was refused: {}",
                outcome.why
            );
            let flag = outcome
                .statements
                .into_iter()
                .find(|it| it.kind() == DerivedKind::Flag);
            self.flags
                .extend(flag.map(|flag| ((person, lender), flag.statement)));
        }
        Ok(reported.sequence)
    }

    /// Publishes the statement behind an event, and returns its record's sequence number.
    async fn publish(
        &mut self,
        client: &Client,
        staff: &Staff,
        lender: usize,
        index: usize,
        event: Event,
    ) -> Result<u64> {
        let person = &self.people[index];
        let flag_of = |lender| {
            self.flags
                .get(&(index, lender))
                .cloned()
                .context("no such flag")
        };
        let borrower = Some(person.borrower());
        let why = self.reason(event);
        // At the first lender, the token names the person.
        let by = if lender == 0 {
            String::new()
        } else {
            "risk team".to_owned()
        };

        let published = match event {
            Event::Loan(..) | Event::Confirm | Event::Exempt | Event::Override => return Ok(0),
            Event::Flag(reason, severity) => {
                let flags = vec![v1::FlagDraft {
                    confidence: 90,
                    case_ref: person.loan(lender),
                    ..drafts::flag(person.subject(), reason, severity, REFERENCE)
                }];
                let request = v1::RaiseFlagsRequest {
                    flags,
                    ..Default::default()
                };
                let mut raised = client.call(&request).await?;
                self.flags
                    .extend(raised.statements.pop().map(|flag| ((index, lender), flag)));
                raised
            }
            Event::Apply | Event::ApplyInRing => {
                let device = (event == Event::ApplyInRing).then_some(RING_DEVICE);
                client.call(&person.application(lender, device)).await?;
                return Ok(0);
            }
            Event::Dispute(party, ground) => {
                let flag = flag_of(person.lender(party))?;
                let ground = ground.into();
                let request = v1::OpenDisputeRequest {
                    flag,
                    by,
                    why,
                    borrower,
                    ground,
                    idempotency_key: random_key()?,
                };
                if let Err(error) = client.call(&request).await {
                    self.approve(client, staff, error).await?;
                }
                // The repetition returns the record, whether or not it needed approval.
                client.call(&request).await?
            }
            Event::Resolve(outcome) => {
                let flag = flag_of(lender)?;
                let outcome = outcome.into();
                let request = v1::ResolveDisputeRequest {
                    flag,
                    outcome,
                    by,
                    why,
                    ..Default::default()
                };
                client.call(&request).await?
            }
            Event::Protect => {
                client
                    .call(&v1::ProtectRequest {
                        borrower,
                        by,
                        why,
                        ..Default::default()
                    })
                    .await?
            }
        };
        Ok(published.sequence)
    }

    /// Takes a manual action, which stays at the first lender.
    async fn review(
        &self,
        client: &Client,
        staff: &Staff,
        at: Time,
        index: usize,
        event: Event,
    ) -> Result<()> {
        let person = &self.people[index];
        let borrower = Some(person.borrower());
        let why = self.reason(event);
        let until = Some(timestamp(at.plus(ACTION_TERM)));

        let done = match event {
            Event::Confirm => {
                let measure = Measure::Freeze.into();
                let request = v1::ConfirmRequest {
                    borrower,
                    measure,
                    why,
                    ..Default::default()
                };
                client.call(&request).await
            }
            Event::Exempt => {
                let greatest = Measure::Observe.into();
                let request = v1::ExemptRequest {
                    borrower,
                    greatest,
                    until,
                    why,
                    ..Default::default()
                };
                client.call(&request).await
            }
            _ => {
                let measure = Measure::Review.into();
                let request = v1::OverrideRequest {
                    borrower,
                    measure,
                    until,
                    why,
                    ..Default::default()
                };
                client.call(&request).await
            }
        };

        match done {
            Ok(_) => Ok(()),
            Err(error) if event == Event::Override && error.pending_approval().is_some() => Ok(()),
            Err(error) => self.approve(client, staff, error).await,
        }
    }

    /// Has the reviewer approve the request for which `error` waits. Any other error is returned.
    async fn approve(&self, client: &Client, staff: &Staff, error: Error) -> Result<()> {
        let request = v1::ApproveRequest {
            id: error.pending_approval().ok_or(error)?,
            why: msg!(demo_why_approve).text(self.language),
            ..Default::default()
        };
        let reviewer = client.with_token(&staff.reviewer.token)?;
        reviewer.call(&request).await?;
        Ok(())
    }

    /// The reason for the audit log.
    fn reason(&self, event: Event) -> String {
        let why = match event {
            Event::Dispute(..) => msg!(demo_why_dispute),
            Event::Resolve(_) => msg!(demo_why_resolve),
            Event::Confirm => msg!(demo_why_confirm),
            Event::Exempt => msg!(demo_why_exempt),
            Event::Override => msg!(demo_why_override),
            Event::Protect => msg!(demo_why_protect),
            Event::Loan(..) | Event::Flag(..) | Event::Apply | Event::ApplyInRing => {
                return String::new();
            }
        };
        why.text(self.language)
    }
}
