//! `PreviewPolicy`: the stored evidence under a proposed policy, read in pages and never by the writer.

use std::collections::BTreeMap;

use interlock_engine::ledger::LedgerError;
use interlock_engine::local::MeasureMoves;
use interlock_engine::replica::{AnnouncedComparison, AnnouncedMeasure, AnnouncedMoves};
use interlock_node::access::Caller;
use interlock_node::sentences::sentence_and_code;
use interlock_record::Time;
use interlock_rules::policy::Policy;
use interlock_types::drafts::ReviewCaveat;
use interlock_wire::{Violations, timestamp, v1};
use tonic::Result;

use crate::queries::journal_stream::{MAX_WAITING, MessageSender, Messages, send_message, stream};
use crate::{ReadContext, read_for_stream, responses};

pub(super) const MAX_EXAMPLES: usize = 3;

type Message = v1::PreviewPolicyResponse;

struct Preview {
    context: ReadContext,
    at: Time,
    comparison: AnnouncedComparison,
    /// The measures under the current and the proposed policy, by reference.
    customers: BTreeMap<String, [AnnouncedMeasure; 2]>,
}

pub(super) fn policy_preview(context: &ReadContext, policy: &str) -> Result<Messages<Message>> {
    let examples = examples_for_caller(MAX_EXAMPLES)?;
    let charters = context.charters.now();
    let at = context.now();

    let mut violations = Violations::default();
    let policy = violations.check("policy", Policy::from_toml("policy", policy));
    if policy.as_ref().is_some_and(|it| !it.groups.is_empty()) {
        violations.add(
            "policy",
            "groups: expected none, because the charter's members name theirs",
        );
    }
    let proposed = policy.map(|policy| {
        charters
            .policies()
            .clone()
            .before(at)
            .then(at, charters.newest().adopt(policy))
    });
    let proposed = proposed.and_then(|it| violations.check("policy", it));

    let preview = Preview {
        comparison: AnnouncedComparison::of_policies(&charters, violations.finish(proposed)?, at),
        context: context.clone(),
        at,
        customers: BTreeMap::new(),
    };
    Ok(stream(MAX_WAITING, async move |sender| {
        preview.send(examples, &sender).await.err()
    }))
}

impl Preview {
    async fn send(mut self, examples: usize, sender: &MessageSender<Message>) -> Result<()> {
        let readiness = Some(self.context.readiness.verdict().into());
        self.context.checks.flush(&self.context.writer).await;

        loop {
            let has_more;
            (has_more, self) = read_for_stream(move || Ok((self.read_page()?, self))).await?;
            if !has_more {
                break;
            }

            let progress = Message {
                subjects: self.comparison.subjects,
                ..Message::default()
            };
            send_message(sender, progress).await?;
        }

        let mut customers = AnnouncedMoves::default();
        for (reference, measures) in self.customers {
            customers.add(measures, &reference);
        }
        let unjudged = self.comparison.borrowers.unjudged;
        let has_customers = self.context.writer.last_report().customers.total() > 0;
        let caveats = [
            (!has_customers).then_some(ReviewCaveat::NoCustomers),
            self.context.uses_counter().then_some(ReviewCaveat::Counter),
            (unjudged > 0).then_some(ReviewCaveat::UnjudgedApplicants(unjudged)),
            self.comparison.borrowers.changed_checks(),
        ];

        let last = Message {
            subjects: self.comparison.subjects,
            at: Some(timestamp(self.at)),
            borrowers: policy_moves(&self.comparison.borrowers.moves, examples),
            customers: policy_moves(&customers.moves, examples),
            borrowers_kept: policy_moves(&self.comparison.borrowers.kept, examples),
            customers_kept: policy_moves(&customers.kept, examples),
            readiness,
            caveats: caveat_messages(caveats.iter().flatten()),
        };
        send_message(sender, last).await
    }

    /// Returns whether there was a page. Blocks.
    fn read_page(&mut self) -> Result<bool, LedgerError> {
        let Some(page) = self.comparison.read_page(&self.context.store, None)? else {
            return Ok(false);
        };
        for (tag, [from, to]) in page {
            for customer in self.context.local_row(tag)?.customers {
                let known = self
                    .customers
                    .entry(customer.reference)
                    .or_insert([from, to]);
                *known = [known[0].combined(from), known[1].combined(to)];
            }
        }
        Ok(true)
    }
}

/// How many borrowers of each move the caller may see: `most`, or none.
pub(super) fn examples_for_caller(most: usize) -> Result<usize> {
    Ok(if Caller::require()?.may_look_up() {
        most
    } else {
        0
    })
}

pub(super) fn caveat_messages<'a>(
    caveats: impl Iterator<Item = &'a ReviewCaveat>,
) -> Vec<v1::ReviewCaveat> {
    let messages = caveats.map(|caveat| {
        let (message, message_diagnostic) = sentence_and_code(Some(caveat));
        v1::ReviewCaveat {
            message,
            message_diagnostic,
        }
    });
    messages.collect()
}

pub(super) fn policy_moves(moves: &MeasureMoves, examples: usize) -> Vec<v1::PolicyMove> {
    let moves = moves
        .groups
        .iter()
        .map(|(&(from, to), group)| v1::PolicyMove {
            from: responses::measure_number(from),
            to: responses::measure_number(to),
            count: group.count,
            examples: group.examples.iter().take(examples).cloned().collect(),
        });
    moves.collect()
}
