//! The list of harmless writes, which one person may make alone. Every other write waits for approval.
//!
//! A write is harmless if it cannot impose, lift or prevent FREEZE or more, now or through a backend's
//! next report. Its effect today does not show that: a flag that is raised again with an early expiry
//! changes nothing yet, and one lender's flag alone locks nobody.

use interlock_record::{
    ActivityKind, CureKind, Erase, Flag, Outcome, Position, Reason, Recall, Statement, StatementId,
    SubjectTag, Time, Withdraw, WithdrawCause,
};
use interlock_rules::policy::{PeerReceipts, Policy};
use interlock_types::effects::ImportKind;

use super::WriteExecutor;
use super::trial::TrialWrite;
use crate::ledger::Result;
use crate::ledger::rows::{CustomerRow, ImportRow};
use crate::local::{
    ActKind, ActTarget, IdentifierTags, LEAST_GUARDED, LocalSettings, ManualAction, Profile,
    RegistrationKind,
};
use crate::replica::evidence::index::{
    SearchLimits, TargetKind, recalled_subjects, subjects_flagged_in, target,
};
use crate::replica::evidence::known::{EvidenceReader, KnownFlag};
use crate::replica::member::acts;
use crate::replica::publish::with_copies;
use crate::replica::step::interface::{
    Action, CustomerDraft, CustomersChange, LoanCaveat, LoanOutcome, StatementOutcome, Write,
    WriteOutcome,
};
use crate::replica::step::work::Work;

/// How far a recall is searched. One that reaches further needs approval.
const RECALL_SEARCH: SearchLimits = SearchLimits {
    statements: 4_096,
    subjects: 256,
};

impl WriteExecutor<'_, '_> {
    pub(super) fn is_harmless(&mut self, write: &Write, trial: &TrialWrite) -> Result<bool> {
        let own = self.decisions.own_policies(&self.feeds.charters);
        let now = self.work.now;
        let policies = self
            .feeds
            .charters
            .policies()
            .from(now)
            .chain(own.as_ref().from(now))
            .collect();

        let guard = Guard {
            reader: self.reader(),
            policies,
            settings: &self.decisions.settings,
            work: self.work,
        };

        Ok(match (write, &trial.result) {
            (Write::Statements { drafts, .. }, result) => {
                let mut drafts = drafts.clone();
                // A refused or blocked flag is not written, so there is nothing to approve.
                if let Ok(WriteOutcome::Statements(published)) = result {
                    let mut outcomes = published.outcomes.iter();
                    drafts.retain(|_| !outcomes.next().is_some_and(StatementOutcome::needs_caller));
                }
                all(&with_copies(&drafts, guard.reader)?, |it| {
                    guard.allows_statement(it)
                })?
            }
            (Write::Loans(_), Ok(WriteOutcome::Loans(reported))) => {
                all(&reported.outcomes, |it| guard.allows_report(it))?
            }
            (
                Write::Customers(CustomersChange::Add {
                    customers, kind, ..
                }),
                _,
            ) => all(customers, |it| guard.allows_registration(it, *kind))?,
            // Once a customer is removed, reports that name them by reference fail.
            (Write::Customers(CustomersChange::Remove(..)), _) => {
                trial.count.effect.people.no_effect
            }
            (
                Write::Action {
                    action: Action::Take { target, act, .. },
                    ..
                },
                _,
            ) => guard.allows_action(target, act)?,
            // An upheld dispute keeps the loan from being flagged.
            (Write::Counter(write), _) => {
                let withdrawals = guard.reader.disowned_at_counter(write)?;
                (write.upholds_until.is_none() || !guard.is_severe_reason(Reason::Overdue))
                    && all(&withdrawals, |it| guard.allows_statement(it))?
            }
            // Activity supports REDUCE_LIMIT at most.
            (Write::StartImport(file), _) => file.kind() == ImportKind::Activity,
            (Write::UndoImport(id), _) => ImportRow::find(&self.work.draft, *id)?
                .is_none_or(|it| !it.can_undo() || it.file.kind() == ImportKind::Activity),
            // These answer what a colleague or the policy has proposed, or only close an import.
            (
                Write::Action {
                    action: Action::Approve(_) | Action::Reject(_),
                    ..
                }
                | Write::ReleaseBrake
                | Write::FinishImport(_),
                _,
            ) => true,
            _ => false,
        })
    }
}

struct Guard<'a> {
    reader: EvidenceReader<'a>,
    /// The current and the scheduled policies, with and without this member's overlay.
    policies: Vec<&'a Policy>,
    settings: &'a LocalSettings,
    work: &'a Work<'a>,
}

impl Guard<'_> {
    fn allows_statement(&self, statement: &Statement) -> Result<bool> {
        use WithdrawCause::{Error, ExpiredEarly, Other, SystemFault};
        Ok(match statement {
            Statement::Flag(flag) if self.settings.simulates(flag.reason) => true,
            _ if self.ends_protection(statement)? => false,
            // A flag with a case number and a severe reason is never harmless: reports arrive after their
            // date, and yield to what was said about their case in between.
            Statement::Flag(flag)
                if flag.case_ref.is_none() || !self.is_severe_reason(flag.reason) =>
            {
                !self.is_severe(flag)
                    && !self
                        .has_severe(flag.subject, |it| it.is_live() && it.is_replaced_by(flag))?
            }
            Statement::Cure(cure)
                if cure.kind != CureKind::Repaid || !self.is_severe_reason(Reason::Overdue) =>
            {
                !self.has_severe(cure.subject, |it| it.is_covered_by(cure))?
            }
            // The other causes close the case, so that its later reports do not count either.
            Statement::Withdraw(withdraw)
                if matches!(withdraw.cause, Error | SystemFault | ExpiredEarly | Other)
                    || !self.has_severe_reason(withdraw.statement)? =>
            {
                !self.touches(withdraw.statement, |named, it| {
                    it.is_live() && it.flag.case_ref == named.case_ref
                })?
            }
            // Erasing a flag can bring back the one that it replaced.
            Statement::Erase(erase) => !self.touches(erase.statement, |_, _| true)?,
            // A dispute also covers the case's later flags, and its issuer extends it to identifiers
            // that this node cannot link.
            Statement::Dispute(dispute) => !self.has_severe_reason(dispute.flag)?,
            Statement::Resolve(resolve) => match self.reader.statement(resolve.flag)? {
                Some(Statement::Activity(loan)) if loan.kind == ActivityKind::Granted => {
                    resolve.outcome != Outcome::Upheld || !self.is_severe_reason(Reason::Overdue)
                }
                _ => !self.has_severe_reason(resolve.flag)?,
            },
            Statement::Recall(recall) => self.allows_recall(recall)?,
            Statement::Release(release) => {
                let subjects =
                    subjects_flagged_in(release, self.reader.charters, self.reader.ledger)?;
                // A released flag may also replace a severe one.
                all(subjects, |tag| {
                    Ok(!self
                        .has_severe(tag, |it| it.placed.position.member == release.feed.member)?)
                })?
            }
            Statement::Receipt(_) => self
                .policies
                .iter()
                .all(|it| it.peer_receipts != PeerReceipts::Count),
            Statement::Activity(_) | Statement::Seen(_) => true,
            _ => false,
        })
    }

    /// Whether a statement ends a victim marker, which is what an impostor would ask a clerk for.
    fn ends_protection(&self, statement: &Statement) -> Result<bool> {
        const VICTIM: Reason = Reason::IdentityTheftVictim;
        Ok(match statement {
            Statement::Withdraw(Withdraw { statement: id, .. })
            | Statement::Erase(Erase { statement: id, .. }) => {
                matches!(self.reader.statement(*id)?, Some(Statement::Flag(it)) if it.reason == VICTIM)
            }
            Statement::Recall(recall) => recall.reason == Some(VICTIM),
            // It replaces the marker that is in force.
            Statement::Flag(flag) if flag.reason == VICTIM && flag.expires_at.is_some() => {
                let history = self.reader.tag(flag.subject)?;
                history
                    .flags()
                    .any(|it| it.is_live() && it.is_replaced_by(flag))
            }
            _ => false,
        })
    }

    /// Even without a statement, a report decides whom and whether the next one flags.
    fn allows_report(&self, outcome: &LoanOutcome) -> Result<bool> {
        let is_news = outcome.is_change || matches!(outcome.caveat, Some(LoanCaveat::OverQuota(_)));
        Ok(!(is_news && self.is_severe_reason(Reason::Overdue))
            && all(&outcome.statements, |it| self.allows_statement(it))?)
    }

    fn allows_registration(
        &self,
        customer: &CustomerDraft,
        kind: RegistrationKind,
    ) -> Result<bool> {
        let stored = self.work.customer(&customer.reference)?;
        let new = customer.row_after(stored.as_ref(), kind, self.settings);
        let identifiers = new.as_registered();
        if let Some(old) = stored {
            let is_same = (&old.group, &old.tags, &old.identifiers)
                == (&new.group, &new.tags, &new.identifiers);
            if is_same && kind == RegistrationKind::Update {
                return Ok(true);
            }
            if !keeps_identity(&old, &new) || !keeps_identity(&new, &old) {
                return Ok(false);
            }
        } else if identifiers.iter().filter(|it| it.may_be_document()).count() > 1 {
            // Each document gets the other's measures and manual actions, and one may be a stranger's.
            return Ok(false);
        }

        let person = self.profiles(&identifiers, Some(&customer.reference))?;
        // A group's limit decides about a lock that arrives later.
        let mut accounts = person
            .iter()
            .flat_map(|it| it.customers.values())
            .chain([&new]);
        Ok(
            accounts.all(|it| !self.settings.groups.contains_key(&it.group))
                && self.is_unrestricted(&person)?,
        )
    }

    fn allows_action(&self, target: &ActTarget, act: &ManualAction) -> Result<bool> {
        let person = self.profiles(&target.identifiers, target.customer.as_deref())?;
        let tags = person.iter().flat_map(|it| &it.tags);
        let is_refused = tags
            .filter_map(|it| it.stored_local().refusal.as_ref())
            .any(|it| !it.ended);
        Ok(match act {
            // These store their own requests.
            ManualAction::Exempt { .. }
            | ManualAction::Override { .. }
            | ManualAction::Lift(ActKind::Exemption | ActKind::Override) => true,
            ManualAction::Confirm { .. } if !is_refused => true,
            ManualAction::Confirm { .. } | ManualAction::Refuse { .. } | ManualAction::Lift(_) => {
                self.is_unrestricted(&person)?
            }
        })
    }

    /// The person with these identifiers, and the one with this reference.
    fn profiles(
        &self,
        identifiers: &[IdentifierTags],
        customer: Option<&str>,
    ) -> Result<[Profile; 2]> {
        let EvidenceReader {
            ledger,
            charters,
            now,
            ..
        } = self.reader;
        let epoch = charters.at(now).pepper_epoch;
        Ok([
            Profile::read(ledger, identifiers, None, epoch)?,
            Profile::read(ledger, &[], customer, epoch)?,
        ])
    }

    fn is_unrestricted(&self, person: &[Profile]) -> Result<bool> {
        Ok(!acts::is_guarded(
            person.iter().flat_map(Profile::subjects).collect(),
            self.work,
        )?)
    }

    /// Whether a flag can support FREEZE or more, now or later.
    fn is_severe(&self, flag: &Flag) -> bool {
        let supports = |it: &&Policy| {
            it.supported(flag.reason, flag.id_type, flag.applied_measure) >= LEAST_GUARDED
        };
        flag.expires_at.is_none_or(|end| end > self.reader.now)
            && self.policies.iter().any(supports)
    }

    fn is_severe_reason(&self, reason: Reason) -> bool {
        self.policies
            .iter()
            .filter_map(|it| it.reasons.get(&reason))
            .any(|it| it.ceiling >= LEAST_GUARDED)
    }

    fn has_severe(&self, tag: SubjectTag, filter: impl Fn(&KnownFlag<'_>) -> bool) -> Result<bool> {
        Ok(self
            .reader
            .tag(tag)?
            .flags()
            .any(|it| self.is_severe(it.flag) && filter(&it)))
    }

    /// Whether ending a statement concerns a severe flag. For a flag, these are its issuer's flags for
    /// the same reason that pass `filter`. A cure, dispute or withdrawal may hold back any flag.
    fn touches(
        &self,
        id: StatementId,
        filter: impl Fn(&Flag, &KnownFlag<'_>) -> bool,
    ) -> Result<bool> {
        let target = target(self.reader.ledger, id)?.filter(|it| it.kind != TargetKind::Activity);
        let Some(tag) = target.and_then(|it| it.subject) else {
            return Ok(false);
        };
        if self.is_severe_reason(Reason::Overdue) && self.reader.has_waiting_successor(id)? {
            return Ok(true);
        }
        let history = self.reader.tag(tag)?;
        let named = history.flags().find(|it| it.placed.id == id);
        let identity = |it: &KnownFlag<'_>| (it.placed.position.member, it.flag.reason);
        self.has_severe(tag, |it| {
            named.is_none_or(|named| identity(&named) == identity(it) && filter(named.flag, it))
        })
    }

    /// Whether a statement is a flag whose reason can support FREEZE or more.
    fn has_severe_reason(&self, id: StatementId) -> Result<bool> {
        Ok(
            matches!(self.reader.statement(id)?, Some(Statement::Flag(flag)) if self.is_severe_reason(flag.reason)),
        )
    }

    fn allows_recall(&self, recall: &Recall) -> Result<bool> {
        if recall.reason.is_some_and(|it| !self.is_severe_reason(it)) {
            return Ok(true);
        }
        let EvidenceReader {
            ledger,
            charters,
            member,
            ..
        } = self.reader;
        let end = Position::last(member, Time::MAX);
        let mut limits = RECALL_SEARCH;
        let found = recalled_subjects((recall, end), &[], &mut limits, charters, ledger)?;
        let is_recalled =
            |it: &KnownFlag<'_>| it.is_own() && it.is_live() && it.is_recalled_by(recall);
        Ok(found.next.is_none()
            && !(self.is_severe_reason(Reason::Overdue)
                && self.reader.has_waited_during(recall)?)
            && all(
                found.subjects,
                |tag| Ok(!self.has_severe(tag, is_recalled)?),
            )?)
    }
}

/// Whether `other` has every identifier under which a report by reference may flag a customer: their
/// documents, or all identifiers if they have none. The node cannot tell who has a loan that is yet to be
/// reported. A tag without a type may be a document too.
fn keeps_identity(customer: &CustomerRow, other: &CustomerRow) -> bool {
    let identifiers = customer.as_registered();
    let has_document = identifiers.iter().any(IdentifierTags::is_document);
    let mut flagged = identifiers
        .iter()
        .filter(|it| it.may_be_document() || !has_document);
    flagged.all(|it| {
        let is_kept = |tag: &SubjectTag| {
            if it.is_document() {
                other.documents().any(|it| it == *tag)
            } else {
                other.has(*tag)
            }
        };
        it.all.iter().any(is_kept)
    })
}

/// [`Iterator::all`] for a test that reads the ledger.
fn all<T>(items: impl IntoIterator<Item = T>, test: impl Fn(T) -> Result<bool>) -> Result<bool> {
    items
        .into_iter()
        .map(test)
        .find(|it| !matches!(it, Ok(true)))
        .unwrap_or(Ok(true))
}
