//! Keeps a loan flagged under every document that a report has named.
//!
//! Another member may know only one of them, and points are never summed across tags. A flag under just
//! one document would therefore miss that member, or split a measure when a passport is renewed.

use interlock_record::{Flag, Statement, SubjectTag};
use interlock_rules::timeline::DisputeState;
use interlock_types::loans::LoanState;

use super::derive::Derivation;
use super::merge::is_listed;
use crate::local::IdentifierTags;
use crate::replica::evidence::known::KnownFlag;

impl<'a> Derivation<'a> {
    /// The documents to flag beside `preferred`, except where that would escape a dispute.
    pub(super) fn further_documents(
        &self,
        preferred: &IdentifierTags,
        flag: &Flag,
    ) -> Vec<&'a IdentifierTags> {
        // Before policy version 3, the dispute may be about another loan.
        let is_disputed = |identifier: &IdentifierTags| {
            let mut tags = identifier
                .all
                .iter()
                .filter_map(|tag| self.history.tag(*tag));
            tags.any(|on| on.disputes_binding(flag).0 != DisputeState::Quiet)
        };
        let is_bound = is_disputed(preferred);
        self.loan
            .documents()
            .filter(|it| *it != preferred && (!is_bound || is_disputed(it)))
            .collect()
    }

    /// Repeats the loan's flag under a further document, and links the two for disputes.
    pub(super) fn flag_further(
        &mut self,
        document: &IdentifierTags,
        flag: &Flag,
        state: &LoanState,
    ) {
        let Some(id_type) = document.id_type else {
            return;
        };
        let mut copy = Flag {
            subject: document.current,
            id_type,
            ..flag.clone()
        };
        copy.subject = self.history.tag_for_flag(document, &copy);
        let Some(on) = self.history.tag(copy.subject) else {
            return;
        };
        self.link(flag.subject, copy.subject);

        let mut earlier = self.flags();
        earlier.retain(|it| document.all.contains(&it.on.tag));
        let is_new = self.statements.contains(&Statement::Flag(flag.clone()));
        // A repeated report revives no copy that has ended.
        let dated = self.loan.row.state_at(state.as_of);
        let is_backfilled = |it: &KnownFlag<'_>| {
            document.all.contains(&it.on.tag)
                && !it.has_case(Some(self.number))
                && self.is_as_of(it, state)
                && it.is_valid()
        };
        let was_flagged = !is_new
            && dated.is_some_and(|it| is_listed(&it.flagged, document))
            && !self.all_flags().iter().any(is_backfilled);
        let has_copy = earlier.iter().any(|it| {
            self.is_equal_flag(it, flag, state) && (self.is_open(it) || (!is_new && it.is_valid()))
        });
        if has_copy || was_flagged {
            return;
        }

        self.links.replace(&copy, on, &earlier);
        self.statements.append(&mut self.links.statements);
        self.statements.push(Statement::Flag(copy));
    }

    /// Stores that the loan is flagged on both tags. This link outlasts the loan's row.
    pub(super) fn link(&mut self, one: SubjectTag, other: SubjectTag) {
        if let (Some(first), Some(second)) = (self.history.tag(one), self.history.tag(other))
            && one != other
        {
            self.links.link(first, second, Some(self.number));
        }
    }
}
