//! Writes, and the responses to them.

use std::collections::BTreeSet;

use interlock_record::{Statement, Time};
use interlock_types::effects::{EffectRow, ImportFile};

use crate::ledger::Changes;
use crate::ledger::rows::{CounterWrite, EffectLimit, ListEdition, LoanListRow};
use crate::local::{ActionError, ActionOutcome, Actor, IdentifierTags, RegistrationWarning};
use crate::replica::step::interface::actions::{ActRequest, Action};
use crate::replica::step::interface::counting::{EffectCountMode, UnfinishedEffectCount};
use crate::replica::step::interface::customers::{
    BrakeAnswered, CustomersChange, CustomersChanged,
};
use crate::replica::step::interface::loans::{CounterEntry, LoanBatch, LoanCaveat, LoansReported};
use crate::replica::step::interface::outcome::{StatementOutcome, WriteWarning};
use crate::replica::step::interface::publishing::{
    IdempotencyKey, PublishRefused, Published, SaltedDraft,
};

/// A write, with everything that decides how it is handled.
#[derive(Debug, Clone)]
pub struct WriteRequest {
    /// The write.
    pub write: Write,
    /// Who makes it and why.
    pub author: Actor,
    /// What happens unless it is harmless.
    pub oversight: Oversight,
    /// The idempotency key, and a digest of the API's request.
    pub key: Option<IdempotencyKey>,
    /// Whether its changes are kept.
    pub mode: WriteMode,
    /// For an approval: the effect that the approver has accepted.
    pub limit: Option<EffectLimit>,
    /// What happens if its effect is too large to count in one step.
    pub counting: EffectCountMode,
    /// Encodes warnings for the audit log, given the number of groups that must accept a held record.
    pub encode_warnings: fn(&[EffectWarning], u32) -> Vec<Vec<u8>>,
}

impl WriteRequest {
    /// A write to commit unconditionally.
    pub const fn new(write: Write, author: Actor) -> Self {
        Self {
            write,
            author,
            oversight: Oversight::None,
            key: None,
            mode: WriteMode::Commit,
            limit: None,
            counting: EffectCountMode::Partial,
            encode_warnings: |_, _| Vec::new(),
        }
    }

    /// Whether it previews a write that may be about many people.
    pub fn is_bulk_preview(&self) -> bool {
        self.mode != WriteMode::Commit
            && match &self.write {
                Write::Action {
                    action: Action::Take { .. },
                    ..
                }
                | Write::Counter(_) => false,
                Write::Statements { drafts, .. } if drafts.len() == 1 => {
                    matches!(
                        drafts[0].statement,
                        Statement::Recall(_) | Statement::Release(_)
                    )
                }
                other => other.items() != 1,
            }
    }

    /// Whether it must not overtake batches that arrived before it, because it continues or ends their work.
    pub fn follows_batches(&self) -> bool {
        self.author.import.is_some()
            || match &self.write {
                Write::Statements { drafts, .. } => drafts
                    .iter()
                    .any(|it| matches!(it.statement, Statement::Recall(_) | Statement::Erase(_))),
                Write::Loans(batch) => batch.reports.iter().any(|it| it.correction),
                write => matches!(write, Write::FinishImport(_) | Write::UndoImport(_)),
            }
    }

    /// Whether a person waits for it. There are few such writes, and one may be what ends an overload.
    pub fn is_interactive(&self) -> bool {
        self.mode != WriteMode::Commit
            || (self.author.gave_reason() && self.author.import.is_none())
    }
}

impl From<Vec<SaltedDraft>> for WriteRequest {
    fn from(drafts: Vec<SaltedDraft>) -> Self {
        Self::new(
            Write::Statements {
                drafts,
                is_audited: false,
            },
            Actor::node(),
        )
    }
}

impl From<LoanBatch> for WriteRequest {
    fn from(batch: LoanBatch) -> Self {
        let author = batch.author.clone();
        Self::new(Write::Loans(batch), author)
    }
}

impl From<CustomersChange> for WriteRequest {
    fn from(change: CustomersChange) -> Self {
        let (CustomersChange::Add { person, .. } | CustomersChange::Remove(_, person)) = &change;
        let author = person.clone();
        Self::new(Write::Customers(change), author)
    }
}

impl From<ActRequest> for WriteRequest {
    fn from(
        ActRequest {
            action,
            person,
            token,
            request,
        }: ActRequest,
    ) -> Self {
        let write = Write::Action {
            action,
            token,
            entries: Vec::new(),
        };
        Self {
            key: request,
            ..Self::new(write, person)
        }
    }
}

/// Whether a write's changes are kept.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WriteMode {
    /// They are committed with the step.
    Commit,
    /// They are discarded. A write that needs approval runs as if it had been approved.
    Preview,
    /// The same, as if the quota had room for every flag.
    PreviewWithoutQuota,
}

/// What happens to a write that is not known to be harmless.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Oversight {
    /// It is applied.
    None,
    /// It waits for a second person.
    Approval,
    /// It is refused: the call had invalid items, of which a pending request could not tell.
    Refusal,
    /// It is applied, and audited as an exception.
    Bypass,
}

/// Everything that a member can write about borrowers.
#[derive(Debug, Clone)]
pub enum Write {
    /// Publishes statements.
    Statements {
        /// The statements.
        drafts: Vec<SaltedDraft>,
        /// Whether they get audit entries.
        is_audited: bool,
    },
    /// Changes entries at the counter. It is answered like statements.
    Counter(CounterWrite),
    /// Reports loans.
    Loans(LoanBatch),
    /// Confirms that the loans which this list and its earlier editions lack are no longer outstanding.
    ConfirmAbsences(ListEdition),
    /// Registers or removes customers.
    Customers(CustomersChange),
    /// Takes a manual action, or answers a request for approval.
    Action {
        /// What to do.
        action: Action,
        /// See [`ActRequest::token`].
        token: Option<String>,
        /// To approve loan reports: the present [`entry`](super::LoanReport::entry) of each.
        entries: Vec<CounterEntry>,
    },
    /// Applies all measures that the brake holds.
    ReleaseBrake,
    /// Refuses them.
    KeepBraked,
    /// Starts an import, or continues the author's unfinished import of the same items.
    StartImport(ImportFile),
    /// Lets a pending import send its rows. Only an approval does this.
    AdmitImport(u64),
    /// Closes an import.
    FinishImport(u64),
    /// Starts to undo an import.
    UndoImport(u64),
}

impl Write {
    /// How many statements, loans or customers it has. A step takes a limited number.
    pub const fn items(&self) -> usize {
        match self {
            Self::Statements { drafts, .. } => drafts.len(),
            Self::Loans(batch) => batch.reports.len(),
            Self::Customers(change) => change.count(),
            _ => 0,
        }
    }
}

/// The result of a [`Write`] that was applied. `try_into` returns its content.
#[derive(Debug, Clone)]
pub enum WriteOutcome {
    /// The statements are published.
    Statements(Published),
    /// The loans are reported.
    Loans(LoansReported),
    /// The absences are confirmed, and this is the list now.
    LoanList(LoanListRow),
    /// The customers are changed.
    Customers(CustomersChanged),
    /// The action is taken.
    Action(ActionOutcome),
    /// The brake is answered.
    Brake(BrakeAnswered),
    /// The id of the import.
    Import(u64),
}

macro_rules! outcomes {
    ($($kind:ident($content:ty)),+) => {$(
        impl TryFrom<WriteOutcome> for $content {
            type Error = WriteOutcome;

            fn try_from(outcome: WriteOutcome) -> Result<Self, WriteOutcome> {
                if let WriteOutcome::$kind(content) = outcome { Ok(content) } else { Err(outcome) }
            }
        }
    )+};
}

outcomes!(
    Statements(Published),
    Loans(LoansReported),
    LoanList(LoanListRow),
    Customers(CustomersChanged),
    Action(ActionOutcome),
    Brake(BrakeAnswered),
    Import(u64)
);

/// The response to a [`WriteRequest`].
#[derive(Debug)]
pub struct WriteResponse {
    /// The outcome, or why the write was refused or has to wait.
    pub result: Result<WriteOutcome, ActionError>,
    /// Set for previews, manual actions and people's writes. Other writes do not pay for it.
    pub effect: Option<EffectSummary>,
    /// Set for previews.
    pub preview: Option<Box<Preview>>,
    /// Set if nothing was done because of [`EffectCountMode::ByCaller`].
    pub unfinished: Option<Box<UnfinishedEffectCount>>,
}

impl WriteResponse {
    pub(crate) const fn of(result: Result<WriteOutcome, ActionError>) -> Self {
        Self {
            result,
            effect: None,
            preview: None,
            unfinished: None,
        }
    }

    /// The result, if the write was one of statements and did not have to wait.
    pub fn published(&self) -> Option<Result<Published, PublishRefused>> {
        match &self.result {
            Ok(WriteOutcome::Statements(published)) => Some(Ok(published.clone())),
            Err(ActionError::Publish(refused)) => Some(Err(refused.clone())),
            _ => None,
        }
    }
}

/// The state that a previewed write would leave.
#[derive(Debug, Default)]
pub struct Preview {
    /// The rows that it would change. They must never be committed.
    pub changes: Changes,
    /// When it would count from. Records can be dated slightly ahead of the clock.
    pub at: Option<Time>,
    /// The references of the customers whose measures may change.
    pub customers: BTreeSet<String>,
    /// Whether it would wait for a second person.
    pub needs_approval: bool,
}

/// What a write does to people.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct EffectSummary {
    /// The people by measure before and after.
    pub people: EffectRow,
    /// The warnings about its items.
    pub warnings: Vec<EffectWarning>,
    /// The identifiers of the one person whom it is about. Empty if it is about several, or nobody.
    pub person: Vec<IdentifierTags>,
    /// When all of it counts. A record can be dated slightly ahead of the clock.
    pub at: Option<Time>,
}

/// Why an item of a write does less, or more, than its author may assume.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum EffectWarning {
    /// A statement is not in effect.
    Statement(StatementOutcome),
    /// A statement leaves something in place.
    Shortfall(WriteWarning),
    /// A loan report has a caveat.
    Loan(LoanCaveat),
    /// A registration changes documents or manual actions.
    Registration(RegistrationWarning),
    /// A person's measure ends and starts again, which the measures before and after do not show.
    Interrupted,
    /// A flag that a recall was to restore has ended or been superseded.
    NotRestored,
}
