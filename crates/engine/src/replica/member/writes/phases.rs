//! Sorts a step's writes into the phases in which they run.

use std::collections::BTreeMap;

use super::WriteExecutor;
use super::pending::answered_by;
use crate::ledger::Result;
use crate::replica::step::interface::{
    Effect, Oversight, Write, WriteMode, WriteRequest, WriteResponse,
};
use crate::replica::step::work::Work;

/// The phases of a step, in their order. Within one, writes run in the order of their arrival.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum WritePhase {
    /// Backends' statements, which share records.
    Packed,
    /// Backends' loan reports.
    Loans,
    /// Writes whose effect must be told from that of all earlier ones. They are the last that may sign.
    Isolated,
    /// Backends' registrations.
    Customers,
    Actions,
    Brake,
    Previews,
}

/// The writes of one step, with their tickets.
#[derive(Default)]
pub(crate) struct StepWrites {
    queued: BTreeMap<WritePhase, Vec<(u64, WriteRequest)>>,
    pub responses: Vec<Effect>,
}

impl StepWrites {
    pub(crate) fn push(
        &mut self,
        ticket: u64,
        request: WriteRequest,
        work: &Work<'_>,
    ) -> Result<()> {
        let WriteRequest {
            write,
            author,
            oversight,
            mode,
            ..
        } = &request;
        let is_batched =
            *oversight == Oversight::None && author.person.is_none() && author.import.is_none();
        let phase = match write {
            _ if *mode != WriteMode::Commit => WritePhase::Previews,
            Write::Statements { .. } if is_batched => WritePhase::Packed,
            Write::Loans(_) if is_batched => WritePhase::Loans,
            Write::Customers(_) if is_batched => WritePhase::Customers,
            Write::Action { .. } if answered_by(write, work)?.is_none() => WritePhase::Actions,
            Write::ReleaseBrake | Write::KeepBraked => WritePhase::Brake,
            _ => WritePhase::Isolated,
        };
        self.queued
            .entry(phase)
            .or_default()
            .push((ticket, request));
        Ok(())
    }
}

impl WriteExecutor<'_, '_> {
    /// Executes and answers the writes of one phase.
    pub(crate) fn run(&mut self, phase: WritePhase, writes: &mut StepWrites) -> Result<()> {
        let mut tickets = Vec::new();
        let mut packed = Vec::new();
        for (ticket, request) in writes.queued.remove(&phase).unwrap_or_default() {
            match request.write {
                Write::Statements { drafts, is_audited } if phase == WritePhase::Packed => {
                    let author = is_audited.then_some(&request.author);
                    packed.push(self.publish_request(drafts, author, request.key)?);
                    tickets.push(ticket);
                }
                _ => {
                    if phase == WritePhase::Isolated {
                        self.catch_up()?;
                    }
                    let response = self.execute(request)?;
                    writes.responses.push(Effect::Written { ticket, response });
                }
            }
        }

        if !packed.is_empty() {
            for (ticket, result) in tickets.into_iter().zip(self.publish(packed)?) {
                writes.responses.push(Effect::Written {
                    ticket,
                    response: WriteResponse::of(result),
                });
            }
        }
        Ok(())
    }
}
