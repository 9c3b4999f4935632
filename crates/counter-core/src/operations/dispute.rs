//! Opens disputes on a borrower's behalf. The member that opens them learns only totals.

use std::collections::BTreeSet;

use interlock_wire::counter::{
    CallResponse, Dispute, DisputeTotal, Entry, EntryDispute, Identifier, time,
};
use tonic::Result;

use super::{Call, entries, identifiers, list, owned, pseudonyms};
use crate::retention::MAX_ENTRIES;
use crate::store::Query;
use crate::transaction::Transaction;
use crate::users::{LINKS_READ, link_ranges};

/// How many of an identifier's links one dispute covers, the most recent first.
const MAX_LINKS_DISPUTED: usize = LINKS_READ[0];

pub(super) fn want(request: &Dispute, rows: &Transaction, query: &mut Query) {
    let person = identifiers(request.person.as_ref());
    query
        .subjects
        .extend(entries(&pseudonyms(person), rows).flat_map(|(_, it)| it.default_subjects()));
    for range in request
        .shared
        .iter()
        .flat_map(|it| link_ranges(&person[*it as usize], MAX_LINKS_DISPUTED))
    {
        list::want(range, rows, query);
    }
}

impl Call {
    pub(super) fn dispute(
        &self,
        request: &Dispute,
        rows: &mut Transaction,
        response: &mut CallResponse,
    ) -> Result<()> {
        let person = identifiers(request.person.as_ref());
        self.charge_and_log("DISPUTE", person, rows)?;

        let dispute = EntryDispute {
            token: request.token.clone(),
            ..self.new_dispute(&person[0].pseudonyms[0], request.ground, rows)
        };
        let is_repeat =
            |it: &EntryDispute| (&it.member, &it.token) == (&dispute.member, &dispute.token);

        let subjects = pseudonyms(person);
        if request.shared.is_empty() {
            let is_asked = |it: &Entry| !it.is_link() && [0, it.kind].contains(&request.kind);
            let found = entries(&subjects, rows)
                .filter(|(_, it)| is_asked(it) && self.may_dispute(it, rows));
            for (subject, entry) in found.map(owned).collect::<Vec<_>>() {
                if self.charge_dispute(rows) {
                    rows.put(
                        &subject,
                        &Entry {
                            dispute: Some(dispute.clone()),
                            ..entry
                        },
                    );
                } else {
                    response.over_limit += 1;
                }
            }
        } else if !self
            .totals(&subjects, rows)
            .iter()
            .flat_map(|it| &it.dispute)
            .any(is_repeat)
        {
            for index in &request.shared {
                let is_opened = self.dispute_identifier(&person[*index as usize], &dispute, rows);
                response.over_limit += u32::from(!is_opened);
            }
        }

        response.disputes = self.totals(&subjects, rows);
        response
            .disputes
            .retain(|it| it.dispute.as_ref().is_some_and(is_repeat));
        Ok(())
    }

    /// An identifier counts as one dispute, so that nothing shows how many people have used it.
    fn dispute_identifier(
        &self,
        identifier: &Identifier,
        dispute: &EntryDispute,
        rows: &mut Transaction,
    ) -> bool {
        let earlier = rows
            .row(&dispute.subject)
            .into_iter()
            .flat_map(|row| &row.disputes)
            .flat_map(|it| &it.dispute);
        if earlier.filter(|it| it.member == dispute.member).count() >= MAX_ENTRIES
            || !self.charge_dispute(rows)
        {
            return false;
        }

        let ranges = link_ranges(identifier, MAX_LINKS_DISPUTED);
        let users: BTreeSet<_> = ranges.iter().flat_map(|it| rows.subjects_in(it)).collect();
        let links = entries(&users, rows).filter(|(_, it)| {
            identifier.pseudonyms.contains(&it.linked) && self.may_dispute(it, rows)
        });
        for (subject, link) in links.map(owned).collect::<Vec<_>>() {
            rows.put(
                &subject,
                &Entry {
                    dispute: Some(dispute.clone()),
                    ..link
                },
            );
        }

        let total = DisputeTotal {
            dispute: Some(dispute.clone()),
            entries: 1,
            shared: identifier.id_type,
        };
        rows.update(&dispute.subject, |row| row.disputes.push(total));
        true
    }

    fn charge_dispute(&self, rows: &mut Transaction) -> bool {
        let limit = rows
            .consortium
            .charters
            .limits_at(time(rows.now))
            .disputes_a_day;
        rows.charge(&format!("{}/disputes", self.member()), 1, limit)
    }

    pub(super) fn may_dispute(&self, entry: &Entry, rows: &Transaction) -> bool {
        entry.closed_at.is_none()
            && entry.dispute.is_none()
            && entry
                .member
                .parse()
                .is_ok_and(|owner| rows.policy().may_dispute(self.feed.member, owner))
    }

    pub(super) fn new_dispute(
        &self,
        subject: &[u8],
        ground: i32,
        rows: &Transaction,
    ) -> EntryDispute {
        EntryDispute {
            member: self.member().to_owned(),
            ground,
            since: rows.now,
            deadline: rows.now + rows.policy().dispute_deadline.micros(),
            subject: subject.to_vec(),
            ..EntryDispute::default()
        }
    }
}
