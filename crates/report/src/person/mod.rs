//! Everything that a node holds on one borrower, for an access request (PIPL article 45).

mod entries;
mod html;

use interlock_client::view::{
    ActivityView, BorrowerView, CustomerDecisionView, EventView, LoanView, SubjectView, Term, time,
    views,
};
use interlock_client::{Client, Error, IdType, Time, v1};
use serde::Serialize;

pub use self::entries::{Action, Activity, Check, FollowUp, Identifier, Lookup, LostPeriod};
use crate::Source;
use crate::history::{Dispute, FlagHistory};
use crate::source::{Parts, required};

/// The report on one person. Every list is in order of time.
#[derive(Debug, Clone, Serialize)]
pub struct PersonReport {
    /// The node and its state.
    #[serde(flatten)]
    pub source: Source,
    /// The identifiers that were searched.
    pub identifiers: Vec<Identifier>,
    /// The person's registrations as a customer.
    pub customers: Vec<CustomerDecisionView>,
    /// The decision, as in a look-up.
    pub decision: SubjectView,
    /// Its reasons and dates, as in a notice.
    pub borrower: BorrowerView,
    /// The rules on applications and loans that trigger the measure.
    pub activity_rules: Vec<ActivityView>,
    /// All members' flags.
    pub flags: Vec<FlagHistory>,
    /// Cures and receipts.
    pub follow_ups: Vec<FollowUp>,
    /// This member's loan reports. A loan's number is empty if the node has only its hash.
    pub loans: Vec<LoanView>,
    /// The applications and loans that this member has shared.
    pub activities: Vec<Activity>,
    /// This member's checks of the person's applications.
    pub checks: Vec<Check>,
    /// How many applications other lenders have recorded; unknown with a counter.
    pub other_applications: Option<u32>,
    /// How many loans other lenders have recorded; unknown with a counter.
    pub other_loans: Option<u32>,
    /// With a counter: how many of both the node still holds from the feeds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub before_counter: Option<u32>,
    /// Open and closed disputes.
    pub disputes: Vec<Dispute>,
    /// Changes of the consortium's measure and of the one enforced here.
    pub changes: Vec<EventView>,
    /// If retention has trimmed the journal: `changes` lacks what was recorded up to this time.
    pub changes_after: Option<Time>,
    /// The acknowledged losses of data, from which entries about anyone may be missing.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub lost_periods: Vec<LostPeriod>,
    /// Audit entries, including manual actions.
    pub actions: Vec<Action>,
    /// Look-ups at this node.
    pub lookups: Vec<Lookup>,
    /// The time of the look-up log's oldest entry on anyone.
    pub lookups_since: Option<Time>,
    /// How many stored statements are not listed because they are void.
    pub void_statements: u32,
    /// What this particular report may lack.
    pub limitations: Vec<Limitation>,
}

/// A reason why a report may be incomplete, or may include another person's data.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum Limitation {
    /// The node keeps no look-up log.
    LookupLogOff,
    /// Parts of the look-up log are damaged or were never written.
    LookupLogIncomplete,
    /// The node lacks a pepper, or the customer was registered without the current one.
    TagsMissing,
    /// An identifier was given as a tag, which covers one pepper only.
    GivenByTag,
    /// No identity document is known, so the customer's other identifiers and loans were not found.
    NoDocument,
    /// Some entries are on a phone, card or device, which other people may use too.
    SharedIdentifier,
    /// Retention has removed the oldest changes of measures.
    JournalTrimmed,
    /// Only the counter's operator can list other lenders' applications and loans.
    AtCounter,
}

impl PersonReport {
    /// Asks the node, which audits the request and logs it as a look-up.
    ///
    /// # Errors
    /// When the node cannot be reached or refuses, or its response breaks off.
    pub async fn fetch(client: &Client, request: &v1::ReportPersonRequest) -> Result<Self, Error> {
        let mut parts = Parts::open(client, request).await?;
        let mut all = v1::ReportPersonResponse::default();
        while let Some(part) = parts.next().await? {
            all.state = all.state.or(part.state);
            all.lookup_coverage = all.lookup_coverage.or(part.lookup_coverage);
            all.changes_after = all.changes_after.or(part.changes_after);
            all.lost_periods.extend(part.lost_periods);
            all.flags.extend(part.flags);
            all.disputes.extend(part.disputes);
            all.follow_ups.extend(part.follow_ups);
            all.activities.extend(part.activities);
            all.checks.extend(part.checks);
            all.loans.extend(part.loans);
            all.changes.extend(part.changes);
            all.actions.extend(part.actions);
            all.lookups.extend(part.lookups);
        }
        Self::new(parts.source, all)
    }

    fn new(source: Source, all: v1::ReportPersonResponse) -> Result<Self, Error> {
        let state = required(all.state, "state")?;
        let borrower = required(state.borrower, "reasons")?;
        let mut report = Self {
            source,
            identifiers: views(state.identifiers),
            customers: views(state.customers),
            decision: required(state.decision, "decision")?.into(),
            activity_rules: views(borrower.activities.clone()),
            borrower: borrower.into(),
            flags: sorted(all.flags, |it: &FlagHistory| it.flag.time),
            follow_ups: sorted(all.follow_ups, |it: &FollowUp| it.at),
            loans: sorted(all.loans, |it: &LoanView| it.as_of),
            activities: sorted(all.activities, |it: &Activity| it.observed_at),
            checks: sorted(all.checks, |it: &Check| it.at),
            other_applications: (!state.uses_counter).then_some(state.other_applications),
            other_loans: (!state.uses_counter).then_some(state.other_loans),
            before_counter: state
                .uses_counter
                .then(|| state.other_applications.saturating_add(state.other_loans)),
            disputes: sorted(all.disputes, |it: &Dispute| it.since),
            changes: sorted(all.changes, |it: &EventView| it.at),
            changes_after: time(all.changes_after),
            lost_periods: sorted(all.lost_periods, |it: &LostPeriod| it.until),
            actions: views(all.actions),
            lookups: sorted(all.lookups, |it: &Lookup| it.at),
            lookups_since: all.lookup_coverage.as_ref().and_then(|log| time(log.since)),
            void_statements: state.void_statements,
            limitations: Vec::new(),
        };
        report.limitations = report.find_limitations(all.lookup_coverage.as_ref());
        Ok(report)
    }

    fn find_limitations(&self, log: Option<&v1::LookupCoverage>) -> Vec<Limitation> {
        let id_type = |it: &Identifier| it.id_type.and_then(Term::known);
        let is_document = |it: &Identifier| id_type(it).is_some_and(IdType::is_document);
        let shared = self
            .identifiers
            .iter()
            .filter(|it| id_type(it).is_some() && !is_document(it));
        let is_shared = |tag: &String| shared.clone().any(|it| it.tags.contains(tag));
        let found = [
            (Limitation::LookupLogOff, log.is_none()),
            (
                Limitation::LookupLogIncomplete,
                log.is_some_and(|log| log.incomplete),
            ),
            (Limitation::TagsMissing, !self.decision.warning.is_empty()),
            (
                Limitation::GivenByTag,
                self.identifiers.iter().any(|it| it.by_tag),
            ),
            (
                Limitation::NoDocument,
                !self.identifiers.iter().any(is_document),
            ),
            (Limitation::SharedIdentifier, self.subjects().any(is_shared)),
            (Limitation::JournalTrimmed, self.changes_after.is_some()),
            (Limitation::AtCounter, self.uses_counter()),
        ];
        found
            .into_iter()
            .filter_map(|(limitation, applies)| applies.then_some(limitation))
            .collect()
    }

    const fn uses_counter(&self) -> bool {
        self.before_counter.is_some()
    }

    /// The tag of every entry. Disputes and changes follow from other entries.
    fn subjects(&self) -> impl Iterator<Item = &String> {
        (self.flags.iter().map(|it| &it.flag.subject))
            .chain(self.follow_ups.iter().map(|it| &it.subject))
            .chain(self.loans.iter().filter_map(|it| it.subject.as_ref()))
            .chain(self.activities.iter().map(|it| &it.subject))
            .chain(
                self.actions
                    .iter()
                    .filter_map(|it| it.entry.subject.as_ref()),
            )
            .chain(self.lookups.iter().map(|it| &it.subject))
    }
}

fn sorted<M, V: From<M>>(messages: Vec<M>, time: fn(&V) -> Option<Time>) -> Vec<V> {
    let mut all = views(messages);
    all.sort_by_key(time);
    all
}
