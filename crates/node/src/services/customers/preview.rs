//! Previews changes to this member's customers.

use std::collections::BTreeMap;

use interlock_engine::ledger::rows::{ApprovalRow, CustomerRow, MembershipRow};
use interlock_engine::ledger::{Column, Draft, Ledger as _, LedgerError, customer_key};
use interlock_engine::local::{
    ActionMoves, Profile, Registration, RegistrationKind, RegistrationWarning,
};
use interlock_engine::replica::CustomerDraft;
use interlock_record::SubjectTag;
use interlock_wire::v1;

use super::super::CustomersService;
use super::super::borrower::{Borrower, Timing};
use super::warnings::warning;

/// A valid customer of a request.
pub(super) struct NewCustomer {
    /// Its index in the request.
    pub index: u32,
    pub draft: CustomerDraft,
    pub borrower: Borrower,
}

impl CustomersService {
    /// Completes `add`, which has the refusals. Blocks.
    pub(super) fn preview_customer_changes(
        &self,
        mut add: v1::AddCustomersResponse,
        (customers, kind): (&[NewCustomer], RegistrationKind),
        remove: &[String],
    ) -> Result<v1::PreviewCustomersResponse, LedgerError> {
        let (mut unchanged, mut moves) = (Vec::new(), BTreeMap::new());
        let applied =
            |reference| self.customer_decision(reference, self.now()).map(|it| it.0.apply);
        for reference in remove {
            *moves.entry((applied(reference)?, 0)).or_default() += 1;
        }
        let mut pending = ApprovalRow::pending(&self.store, self.now())?;
        let unknown = CustomerRow::default();
        let keys: Vec<_> = customers.iter().map(|it| customer_key(&it.draft.reference)).collect();
        let mut ledger = Draft::new(&self.store);
        ledger.prefetch_keys(Column::Local, keys.iter().map(Vec::as_slice))?;
        for NewCustomer { index, draft, borrower } in customers {
            let row = draft.row();
            let new = Registration { reference: &draft.reference, row: &row, kind };
            let actions = ActionMoves::plan(&ledger, new, &self.settings, self.now())?;
            add.warnings.extend(actions.warnings().map(|it| warning(*index, it)));
            let old = ledger.row::<CustomerRow>(&customer_key(&draft.reference))?;
            let is_outdated =
                |it: &mut ApprovalRow| it.is_outdated_by(old.as_ref().unwrap_or(&unknown), new);
            for request in pending.extract_if(.., is_outdated) {
                add.warnings
                    .push(warning(*index, RegistrationWarning::RequestDropped(request.id())));
            }
            let before = match old {
                Some(it)
                    if (&it.group, &it.tags, it.epoch) == (&row.group, &row.tags, row.epoch) =>
                {
                    add.unchanged += 1;
                    unchanged.push(*index);
                    continue;
                }
                Some(_) => {
                    add.changed += 1;
                    applied(&draft.reference)?
                }
                None => {
                    add.added += 1;
                    0
                }
            };
            let after = self.applied_as_customer(&draft.reference, row, borrower, &actions)?;
            *moves.entry((before, after)).or_default() += 1;
        }
        let moves = moves.into_iter().filter(|((from, to), _)| from != to);
        let changes = moves.map(|((from, to), subjects)| v1::MeasureChange { from, to, subjects });
        Ok(v1::PreviewCustomersResponse { add: Some(add), unchanged, changes: changes.collect() })
    }

    /// The measure to enforce once `row` has replaced the customer's registration.
    fn applied_as_customer(
        &self,
        reference: &str,
        row: CustomerRow,
        borrower: &Borrower,
        actions: &ActionMoves,
    ) -> Result<i32, LedgerError> {
        if actions.rows.is_empty() && borrower.tags().all(|tag| self.store.lacks_tag(tag)) {
            return Ok(0);
        }
        let replaced = customer_key(reference);
        let get = |column, key: &[u8]| {
            let moved = SubjectTag::from_slice(key).and_then(|tag| actions.rows.get(&tag));
            match moved.filter(|_| column == Column::Local) {
                Some(local) => Ok(Some(prost::Message::encode_to_vec(local))),
                None if key == replaced => Ok(None),
                None => self.store.get(column, key),
            }
        };
        let mut profile = Profile::read_with(&get, &borrower.identifiers, None, self.epoch())?;
        // A reference stands only for its own account's identifiers.
        profile.tags.retain(|rows| rows.identifier < borrower.identifiers.len());
        if profile.tags.iter().all(|rows| rows.decision.is_none() && rows.local.is_none()) {
            return Ok(0);
        }
        let membership =
            MembershipRow { reference: reference.to_owned(), group: row.group.clone() };
        for rows in &mut profile.tags {
            rows.local.get_or_insert_default().customers.push(membership.clone());
        }
        profile.customers.insert(membership.reference, row);
        Ok(self.decide(borrower, &profile, Timing::InForce, self.now()).apply())
    }
}
