//! `PreviewPolicy`: the stored evidence under a proposed policy, read in pages and never by the writer.

use std::collections::BTreeMap;
use std::sync::Arc;

use interlock_engine::charter::Charters;
use interlock_engine::ledger::rows::LocalRow;
use interlock_engine::ledger::{Column, LedgerError};
use interlock_engine::policy::{Policy, Schedule};
use interlock_engine::replica::subject_evidence;
use interlock_engine::timeline::{EvaluationContext, Perspective, timeline};
use interlock_record::{Measure, SubjectTag, Time};
use interlock_wire::{Violations, timestamp, v1};
use tokio_stream::wrappers::ReceiverStream;
use tonic::Status;

use super::journal_stream::{MAX_WAITING, MessageSender, stream};
use super::{ReadContext, SubjectScan, read_for_stream, responses};
use crate::access::Caller;

const ROWS_PER_PAGE: usize = 1_000;
const MAX_EXAMPLES: usize = 3;

type Message = v1::PreviewPolicyResponse;
/// The measures under the current and the proposed policy.
type Change = (Measure, Measure);

struct Preview {
    context: ReadContext,
    charters: Arc<Charters>,
    proposed: Schedule,
    at: Time,
    scan: SubjectScan,
    subjects: u64,
    borrowers: Moves,
    customers: BTreeMap<String, Change>,
}

#[derive(Default)]
struct Moves(BTreeMap<Change, (u64, Vec<String>)>);

impl ReadContext {
    pub(super) fn policy_preview(
        &self,
        policy: &str,
    ) -> Result<ReceiverStream<Result<Message, Status>>, Status> {
        let (shows_examples, charters) = (Caller::require()?.may_look_up(), self.charters.now());
        let at = self.now();
        let mut violations = Violations::default();
        let policy = violations.check("policy", Policy::from_toml("policy", policy));
        if policy.as_ref().is_some_and(|it| !it.groups.is_empty()) {
            violations
                .add("policy", "groups: expected none, because the charter's members name theirs");
        }
        let proposed = policy
            .map(|it| charters.policies().clone().before(at).then(at, charters.newest().adopt(it)));
        let proposed = proposed.and_then(|it| violations.check("policy", it));
        let preview = Preview {
            proposed: violations.finish(proposed)?,
            context: self.clone(),
            charters,
            at,
            scan: SubjectScan::new(&self.store, Column::Evidence, ROWS_PER_PAGE),
            subjects: 0,
            borrowers: Moves::default(),
            customers: BTreeMap::new(),
        };
        Ok(stream(MAX_WAITING, async move |sender| {
            preview.send(shows_examples, &sender).await.err()
        }))
    }
}

impl Preview {
    async fn send(
        mut self,
        shows_examples: bool,
        sender: &MessageSender<Message>,
    ) -> Result<(), Status> {
        let readiness = Some(self.context.readiness.verdict().into());
        loop {
            let has_more;
            (has_more, self) = read_for_stream(move || Ok((self.read_page()?, self))).await?;
            if !has_more {
                break;
            }
            if sender
                .send(Ok(Message { subjects: self.subjects, ..Message::default() }))
                .await
                .is_err()
            {
                return Ok(());
            }
        }
        let mut customers = Moves::default();
        for (reference, change) in self.customers {
            customers.add(change, || reference);
        }
        let last = Message {
            subjects: self.subjects,
            at: Some(timestamp(self.at)),
            borrowers: self.borrowers.into_messages(shows_examples),
            customers: customers.into_messages(shows_examples),
            readiness,
        };
        // The caller may have gone.
        let _ = sender.send(Ok(last)).await;
        Ok(())
    }

    /// Returns whether there was a page. Blocks.
    fn read_page(&mut self) -> Result<bool, LedgerError> {
        let Some(rows) = self.scan.next()? else { return Ok(false) };
        // Longer keys are further rows of the same subject.
        for tag in rows.iter().filter_map(|(key, _)| SubjectTag::from_slice(key)) {
            self.subjects += 1;
            let evidence = subject_evidence(&self.context.store, &self.charters, tag)?.evidence;
            let measure = |policies| {
                let setting = EvaluationContext {
                    policies,
                    members: self.charters.member_ids(),
                    view: Perspective::Consortium,
                };
                timeline(&setting, &evidence).announced(self.at)
            };
            let (from, to) = (measure(self.charters.policies()), measure(&self.proposed));
            if from.max(to) == Measure::None {
                continue;
            }
            self.borrowers.add((from, to), || tag.to_string());
            for customer in self.context.row::<LocalRow>(tag)?.unwrap_or_default().customers {
                let known = self.customers.entry(customer.reference).or_insert((from, to));
                *known = (known.0.max(from), known.1.max(to));
            }
        }
        Ok(true)
    }
}

impl Moves {
    fn add(&mut self, change: Change, name: impl FnOnce() -> String) {
        let (count, examples) = self.0.entry(change).or_default();
        *count += 1;
        if examples.len() < MAX_EXAMPLES {
            examples.push(name());
        }
    }

    fn into_messages(self, shows_examples: bool) -> Vec<v1::PolicyMove> {
        let moves = self.0.into_iter().map(|((from, to), (count, examples))| v1::PolicyMove {
            from: responses::measure_number(from),
            to: responses::measure_number(to),
            count,
            examples: if shows_examples { examples } else { Vec::new() },
        });
        moves.collect()
    }
}
