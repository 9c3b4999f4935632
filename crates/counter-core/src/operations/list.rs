//! Returns what a member has sent or been told before. None of it is charged, so none of it may depend
//! on other members' entries, apart from the results of the member's own disputes.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{MemberId, saturating_u32};
use interlock_rules::charter::NEWEST_CHARTER_RULES;
use interlock_wire::counter::list::Of;
use interlock_wire::counter::{
    self, CallResponse, DisputeTotal, Entry, Identifier, MAX_BATCH, Usage,
};

use super::{Call, Found, entries, pseudonyms};
use crate::index::{self, List};
use crate::store::{Pseudonym, Query, Range};
use crate::transaction::Transaction;

/// A group counts as reporting for this many days after its last question.
const REPORTING_DAYS: i64 = 30;

/// Asks for a range, and for the subjects that it names.
pub(super) fn want(range: Range, rows: &Transaction, query: &mut Query) {
    query.subjects.extend(rows.subjects_in(&range));
    query.ranges.insert(range);
}

/// An entry for its owner, who must not learn which borrower has disputed an identifier.
pub(super) fn shown(entry: &Entry) -> Entry {
    let mut shown = Entry {
        documents: Vec::new(),
        joined: Vec::new(),
        answer: None,
        ..entry.clone()
    };
    for dispute in shown.dispute.iter_mut().chain(&mut shown.earlier_disputes) {
        (dispute.subject, dispute.token) = Default::default();
    }
    shown
}

impl Call {
    pub(super) fn page(&self, list: &counter::List) -> Range {
        let prefix = match list.of.as_ref().expect("the request was validated") {
            Of::Prefix(prefix) => List::Entries.key(self.member(), &[prefix]),
            Of::Sender(sender) => List::Imported.key(self.member(), &[&sender.to_be_bytes()]),
            Of::Disputed(_) => List::Disputed.key(self.member(), &[]),
            Of::Opened(_) => List::Opened.key(self.member(), &[]),
        };
        Range {
            prefix,
            from: list.from.clone(),
            limit: MAX_BATCH,
        }
    }

    pub(super) fn imported(&self, sender: u64) -> Range {
        self.page(&counter::List {
            of: Some(Of::Sender(sender)),
            from: Vec::new(),
        })
    }

    pub(super) fn list(
        &self,
        list: &counter::List,
        rows: &Transaction,
        response: &mut CallResponse,
    ) {
        let page = self.page(list);
        response.entries = self
            .listed(&page, rows, response)
            .into_iter()
            .map(|(_, it)| shown(it))
            .collect();

        match list.of {
            Some(Of::Disputed(_)) => {
                response
                    .entries
                    .retain(|it| it.open_dispute(rows.now).is_some());
                response.usage = Some(self.usage(rows));
            }
            Some(Of::Opened(_)) => {
                let subjects = rows.subjects_in(&page).collect::<BTreeSet<_>>();
                let own = subjects.iter().flat_map(|it| self.entries_under(it, rows));
                response.entries = own
                    .filter(|it| it.dispute_results().next().is_some())
                    .map(shown)
                    .collect();
                response.disputes = self.totals(&subjects, rows);
            }
            _ => {}
        }
    }

    /// The entries of a page. Sets where the next one begins.
    pub(super) fn listed<'a>(
        &self,
        page: &Range,
        rows: &'a Transaction,
        response: &mut CallResponse,
    ) -> Vec<Found<'a>> {
        let last = rows.cut_at(page);
        response.next = last.map_or_default(|key| [&key[page.prefix.len()..], &[0]].concat());
        let keys = rows
            .range(page)
            .into_iter()
            .filter(|(key, _)| last.is_none_or(|last| *key <= last));
        keys.filter_map(|(key, subject)| {
            Some((subject, self.entry(subject, index::id_of(key), rows)?))
        })
        .collect()
    }

    pub(super) fn read(
        &self,
        person: &[Identifier],
        rows: &Transaction,
        response: &mut CallResponse,
    ) {
        let subjects = pseudonyms(person);
        let own = || subjects.iter().flat_map(|it| self.entries_under(it, rows));
        response.entries = own().map(shown).collect();
        response.answer = own()
            .filter_map(|it| it.answer.as_ref())
            .max_by_key(|it| it.at)
            .cloned();
        response.disputes = self.totals(&subjects, rows);
    }

    /// The disputes that the member has opened on these subjects.
    pub(super) fn totals(
        &self,
        subjects: &BTreeSet<Pseudonym>,
        rows: &Transaction,
    ) -> Vec<DisputeTotal> {
        let mut groups = BTreeMap::<_, DisputeTotal>::new();
        let activities = entries(subjects, rows).filter(|(_, it)| !it.is_link());
        for dispute in activities.flat_map(|(_, it)| it.dispute_results()) {
            let key = (
                dispute.since,
                dispute.member.clone(),
                dispute.subject.clone(),
                dispute.token.clone(),
                dispute.outcome,
            );
            let total = groups.entry(key).or_default();
            total.entries += 1;
            total.dispute = total
                .dispute
                .take()
                .into_iter()
                .chain([dispute])
                .max_by_key(|it| it.answered_at);
        }

        let of_identifiers = subjects
            .iter()
            .filter_map(|it| rows.row(it))
            .flat_map(|row| row.disputes.clone());
        let all = groups.into_values().chain(of_identifiers);
        all.filter(|total| {
            total
                .dispute
                .as_ref()
                .is_some_and(|it| it.member == self.member())
        })
        .collect()
    }

    fn usage(&self, rows: &Transaction) -> Usage {
        Usage {
            used: rows.used(self.member()).unsigned_abs(),
            budget: self.budget,
            groups: rows.reporting_groups(),
            newest_rules: NEWEST_CHARTER_RULES,
            keeps_history: true,
            recovering_until: rows.recovering_until(),
            is_partial: rows.is_partial(),
        }
    }
}

impl Transaction {
    /// How many groups of members have recently asked a question.
    pub fn reporting_groups(&self) -> u32 {
        let policy = self.policy();
        let recent = self
            .usage
            .iter()
            .filter(|(_, (day, _))| self.day() - day < REPORTING_DAYS);
        let members = recent.filter_map(|(account, _)| account.parse::<MemberId>().ok());
        let groups: BTreeSet<_> = members.map(|it| policy.group_of(it)).collect();
        saturating_u32(groups.len())
    }
}
