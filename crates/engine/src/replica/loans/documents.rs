//! Keeps a loan flagged under every document by which a report has known its borrower.
//!
//! Other members may know only that document, and points are never summed across tags. Moving the flag
//! to a more preferred document would therefore lift a measure whose grounds still hold.

use interlock_record::{Flag, IdType, Statement};

use crate::ledger::rows::LoanState;
use crate::local::IdentifierTags;
use crate::replica::loans::derive::Derivation;

impl<'a> Derivation<'a> {
    /// The documents to flag beside `preferred`, except where that would shake off a dispute.
    pub(super) fn further_documents(&self, preferred: &IdentifierTags) -> Vec<&'a IdentifierTags> {
        let loan = self.loan;
        let types = loan.row.leading_types.iter().map(|it| IdType::from_number(*it));
        types
            .filter(|id_type| *id_type != preferred.id_type)
            .filter_map(|id_type| loan.borrower.iter().find(|it| it.id_type == id_type))
            .filter(|it| !self.is_disputed(preferred) || self.is_disputed(it))
            .collect()
    }

    /// Repeats the loan's flag under a further document, and links the two for disputes.
    pub(super) fn flag_further(
        &mut self,
        document: &IdentifierTags,
        flag: &Flag,
        state: &LoanState,
    ) {
        let Some(id_type) = document.id_type else { return };
        let mut copy = Flag { subject: document.current, id_type, ..flag.clone() };
        copy.subject = self.history.tag_for_flag(document, &copy);
        let (Some(first), Some(on)) =
            (self.history.tag(flag.subject), self.history.tag(copy.subject))
        else {
            return;
        };
        self.derived.links.link(first, on, Some(self.number));
        let mut earlier = self.flags();
        earlier.retain(|it| it.flag.id_type == id_type);
        let is_new = self.derived.statements.contains(&Statement::Flag(flag.clone()));
        // A repeated report revives no copy that has ended.
        if earlier.iter().any(|it| self.states(it, flag, state) && (!is_new || self.is_open(it))) {
            return;
        }
        self.derived.links.replace(&copy, on, &earlier);
        self.derived.statements.append(&mut self.derived.links.statements);
        self.derived.statements.push(Statement::Flag(copy));
    }
}
