//! The writes that can change a borrower's measure. A backend's are batched with other calls. Under
//! `strict_four_eyes` a person's become a [`Change`], which the engine may hold for approval.

use interlock_engine::ledger::rows::CounterWrite;
use interlock_engine::local::Actor;
use interlock_engine::replica::{
    ActRequest, Change, ChangeRequest, Changed, CustomersChange, CustomersChanged, IdempotencyKey,
    LoanBatch, Oversight, Published,
};
use interlock_record::{Statement, WithdrawCause};
use interlock_wire::methods::{Audit, Effect};
use tonic::Status;

use super::{Write, Writing, not_queued};
use crate::services::responses::act_refused;
use crate::writer::{
    ActResult, BrakeAnswerRequest, BrakeResult, LoansResult, PublishRequest, PublishResult,
};

impl Writing<'_> {
    fn is_routine(&self) -> bool {
        self.oversight == Oversight::None && !self.origin.is_import()
    }

    async fn change(
        &self,
        change: Change,
        author: Actor,
        request: Option<IdempotencyKey>,
    ) -> Result<Changed, Status> {
        let request = ChangeRequest { change, author, oversight: self.oversight, request };
        let result = Box::pin(self.handles.writer.change(request)).await.map_err(not_queued)?;
        result.map_err(|refused| act_refused(&refused, self.now))
    }
}

/// The content of the answer to a change, which has the change's kind.
macro_rules! changed {
    ($kind:ident, $answer:expr) => {
        match $answer.await? {
            Changed::$kind(done) => done,
            _ => return Err(Status::internal("the engine answered another kind of change")),
        }
    };
}

impl Write for PublishRequest {
    type Output = PublishResult;

    fn class(&self) -> (Effect, Audit) {
        (Effect::Write, if self.person.is_some() { Audit::Audited } else { Audit::ByPeople })
    }

    async fn run(mut self, node: &Writing<'_>) -> Result<PublishResult, Status> {
        node.handles.check_can_sign()?;
        let is_error = |it: &Statement| matches!(it, Statement::Withdraw(it) if it.cause == WithdrawCause::Error);
        if node.origin.is_always_audited()
            || self.statements.iter().any(|it| is_error(&it.statement))
        {
            self.person.get_or_insert_with(|| node.origin.account());
        }
        if node.is_routine() {
            return node.handles.writer.publish(self).await.map_err(not_queued);
        }
        let change =
            Change::Statements { drafts: self.statements, is_audited: self.person.is_some() };
        let author = self.person.unwrap_or_else(|| node.origin.account());
        Ok(Ok(changed!(Statements, node.change(change, author, self.request))))
    }
}

/// What a [`PublishRequest`] is to the feed, for the counter.
pub(in crate::services) struct CounterRequest {
    pub write: CounterWrite,
    pub request: Option<IdempotencyKey>,
    pub person: Option<Actor>,
}

impl Write for CounterRequest {
    type Output = Published;

    fn class(&self) -> (Effect, Audit) {
        (Effect::Write, if self.person.is_some() { Audit::Audited } else { Audit::ByPeople })
    }

    fn closes_entries(&self) -> bool {
        self.write.closes
    }

    async fn run(mut self, node: &Writing<'_>) -> Result<Published, Status> {
        node.handles.disk.check()?;
        self.write.is_audited |= self.person.is_some() || node.origin.is_always_audited();
        let author = self.person.unwrap_or_else(|| node.origin.account());
        Ok(changed!(Statements, node.change(Change::Counter(self.write), author, self.request)))
    }
}

impl Write for LoanBatch {
    type Output = LoansResult;

    fn class(&self) -> (Effect, Audit) {
        (Effect::Write, Audit::ByPeople)
    }

    async fn run(self, node: &Writing<'_>) -> Result<LoansResult, Status> {
        node.handles.check_can_sign()?;
        if node.is_routine() {
            return node.handles.writer.report_loans(self).await.map_err(not_queued);
        }
        Ok(Ok(changed!(Loans, node.change(Change::Loans(self), node.origin.account(), None))))
    }
}

impl Write for CustomersChange {
    type Output = CustomersChanged;

    fn class(&self) -> (Effect, Audit) {
        (Effect::Write, Audit::ByPeople)
    }

    async fn run(self, node: &Writing<'_>) -> Result<CustomersChanged, Status> {
        if matches!(self, Self::Add { .. }) {
            node.handles.disk.check()?;
        }
        if node.is_routine() {
            return node.handles.writer.change_customers(self).await.map_err(not_queued);
        }
        Ok(changed!(Customers, node.change(Change::Customers(self), node.origin.account(), None)))
    }
}

impl Write for ActRequest {
    type Output = ActResult;

    fn class(&self) -> (Effect, Audit) {
        (Effect::Write, Audit::Audited)
    }

    async fn run(self, node: &Writing<'_>) -> Result<ActResult, Status> {
        match self.action.as_change().filter(|_| !node.is_routine()) {
            Some(change) => {
                Ok(Ok(changed!(Answer, node.change(change, self.person, self.request))))
            }
            None => node.handles.writer.act(self).await.map_err(not_queued),
        }
    }
}

impl Write for BrakeAnswerRequest {
    type Output = BrakeResult;

    fn class(&self) -> (Effect, Audit) {
        (Effect::Write, Audit::Audited)
    }

    async fn run(self, node: &Writing<'_>) -> Result<BrakeResult, Status> {
        // Letting the measures through confirms them.
        if self.lets_through || node.is_routine() {
            return node.handles.writer.answer_brake(self).await.map_err(not_queued);
        }
        Ok(Ok(changed!(KeepBraked, node.change(Change::KeepBraked, self.person, self.request))))
    }
}

/// The start, the end or the undo of an import. The output is its id.
impl Write for Change {
    type Output = u64;

    fn class(&self) -> (Effect, Audit) {
        (
            Effect::Write,
            if matches!(self, Self::FinishImport(_)) { Audit::ByPeople } else { Audit::Audited },
        )
    }

    async fn run(self, node: &Writing<'_>) -> Result<u64, Status> {
        node.handles.disk.check()?;
        Ok(changed!(Import, node.change(self, node.origin.account(), None)))
    }
}
