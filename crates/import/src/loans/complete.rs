//! Sends a list as a complete one, so that the node finds the loans that it lacks.

use std::collections::BTreeSet;

use interlock_client::view::ListView;
use interlock_client::{Borrower, Client, PreviewLoans, identifier};
use interlock_tables::cause;
use interlock_wire::{timestamp, v1};

use super::Plan;
use crate::Error;
use crate::node::MAX_BATCH;

impl Plan {
    /// Whether it is a complete list that somebody must repair or confirm.
    pub fn list_needs_attention(&self) -> bool {
        let unread = self.input.unread_loans.as_ref();
        unread.is_some_and(|it| !it.is_known())
            || self.list.as_ref().is_some_and(ListView::needs_attention)
    }

    /// What each call of a complete list has.
    pub(super) fn list_part(&self) -> Option<v1::CompleteList> {
        let name = self.options.complete_list.clone()?;
        Some(v1::CompleteList {
            name,
            as_of: Some(timestamp(self.options.as_of)),
            ..Default::default()
        })
    }

    /// Asks the node what the list does to the flagged loans that it lacks. Those that belong to it are
    /// then no longer [`Self::missing`].
    pub(super) async fn preview_absent(&mut self, node: &Client) -> Result<(), Error> {
        let (Some(part), Some(unread)) = (self.list_part(), &self.input.unread_loans) else {
            return Ok(());
        };
        if !unread.is_known() {
            self.input.warnings.push(cause!(ListNotRead));
            return Ok(());
        }

        let mut missing = self.missing.clone();
        missing.retain(|it| !unread.numbers.contains(it));
        let mut total = v1::ListOutcome::default();
        for numbers in missing.chunks(MAX_BATCH).chain([&[][..]]) {
            let request = list_call(v1::CompleteList {
                absent: numbers.to_vec(),
                ..part.clone()
            });
            let answer = node.call(&PreviewLoans(request)).await?;
            if let (Some(measures), Some(effect)) = (&mut self.measures, &answer.effect) {
                measures.add_all(&effect.measures);
            }

            // Each answer has the totals of its own loans, or those of the whole list if that is finished.
            let mut list = answer.list.unwrap_or_default();
            if list.received == 0 {
                list.absent += total.absent;
                list.overdue += total.overdue;
                list.ended += total.ended;
            }
            list.loans.splice(..0, total.loans);
            total = list;
        }
        self.set_list(total.into());
        Ok(())
    }

    /// Names the loans that the list has without a report, and tells the node that it has them all.
    pub(super) async fn finish_list(&mut self, node: &Client) -> Result<(), Error> {
        let (Some(part), Some(unread)) = (self.list_part(), &self.input.unread_loans) else {
            return Ok(());
        };
        if !(self.must_finish_list && unread.is_known()) {
            return Ok(());
        }

        let mut unreported: Vec<_> = unread.numbers.iter().cloned().collect();
        let mut size = 0;
        for group in self.items.groups() {
            if self.is_sent[group[0] as usize] {
                size += 1;
            } else {
                unreported.push(self.items.key(group[0]).to_owned());
            }
        }

        let borrowers = unread
            .identifiers
            .iter()
            .map(|(id_type, value)| Borrower::from(identifier(*id_type, value.clone())).into());
        let last = v1::CompleteList {
            size: Some(size),
            unreported_borrowers: borrowers.collect(),
            ..part.clone()
        };
        let patient = node.with_time_for_list(size);
        let sent = async {
            for numbers in unreported.chunks(MAX_BATCH) {
                let call = list_call(v1::CompleteList {
                    unreported: numbers.to_vec(),
                    ..part.clone()
                });
                self.input.send(node, call).await?;
            }
            ListView::of(self.input.send(&patient, list_call(last)).await?)
        };

        match sent.await {
            Ok(list) => self.set_list(list),
            Err(error) => return Err(self.input.send_error(node, error).await),
        }
        self.must_finish_list = false;
        Ok(())
    }

    fn set_list(&mut self, list: ListView) {
        let absent: BTreeSet<_> = list.loans.iter().map(|it| &it.loan).collect();
        self.missing.retain(|it| !absent.contains(it));
        self.list = Some(list);
    }
}

fn list_call(list: v1::CompleteList) -> v1::ReportLoansRequest {
    v1::ReportLoansRequest {
        list: Some(list),
        ..Default::default()
    }
}
