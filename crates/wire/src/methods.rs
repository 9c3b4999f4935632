//! The method table: what the server, a cluster's router and the Rust client must know about each RPC.
//!
//! The build script generates [`Method`] from the proto files, so an RPC without a row here does not compile.

pub use crate::generated::{Method, MethodRequest};
use crate::v1::Role;

/// A row of the method table.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MethodSpec {
    /// Whether it writes.
    pub effect: Effect,
    /// Where it runs in a cluster.
    pub placement: Placement,
    /// How a client may repeat it.
    pub retry: Retry,
    /// Whether it is recorded in the audit log.
    pub audit: Audit,
    /// Who may call it.
    pub callers: Callers,
}

/// What a method changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Effect {
    /// Nothing, although the call itself may be logged.
    Read,
    /// The member's data.
    Write,
    /// The running node, such as its leadership or its warnings, but no data.
    Control,
}

/// Where a method runs in a cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Placement {
    /// At the called node, at once.
    Local,
    /// At the called node, once it has every acknowledged write. Otherwise the answer is marked as degraded.
    Current,
    /// The same for a response without a `freshness`. A node that follows the log refuses the call unless it has
    /// every acknowledged write. A node without the log answers with a warning header.
    CurrentOrWarned,
    /// Like [`Self::CurrentOrWarned`], but a node that is current passes the call to the leader if that responds.
    LeaderOrWarned,
    /// At the called node, which refuses the call unless it has every acknowledged write.
    OnlyCurrent,
    /// At the leader, or else like [`Self::Current`] and without writing.
    LeaderOrLocal,
    /// At the leader. A read about borrowers that cannot be marked as degraded belongs here.
    Leader,
}

/// How a client may repeat a call that has failed or is slow.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Retry {
    /// Not at all.
    Never,
    /// A repeat has no further effect.
    Safe,
    /// A repeat has no further effect if the request has an `idempotency_key`.
    Keyed,
    /// Safe, and cheap enough to send to several nodes at once. The response has a `freshness`.
    Hedged,
}

/// Whether a method's calls are recorded in the audit log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Audit {
    /// A call that changes or exports something gets an entry that names its caller.
    Audited,
    /// A backend's routine calls get no entry. A person's calls do, and so do corrections by anyone.
    ByPeople,
    /// No call gets an entry. A write cannot have this.
    Unaudited,
}

/// Who may call a method.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Callers {
    /// Whoever reaches the API, without a token.
    Anybody,
    /// Any valid token.
    AnyToken,
    /// A token with one of these roles.
    Roles(&'static [Role]),
    /// A token with all roles of one of these sets.
    RoleSets(&'static [&'static [Role]]),
    /// The node's own system user.
    Owner,
}

impl Callers {
    /// The sets of roles, of which a token needs one in full. There are none if roles do not matter.
    pub fn role_sets(self) -> impl Iterator<Item = &'static [Role]> {
        let (roles, sets): (&[Role], &[&[Role]]) = match self {
            Self::Roles(roles) => (roles, &[]),
            Self::RoleSets(sets) => (&[], sets),
            Self::Anybody | Self::AnyToken | Self::Owner => (&[], &[]),
        };
        roles.chunks(1).chain(sets.iter().copied())
    }
}

impl Method {
    /// The method's row in the table.
    #[rustfmt::skip]
    #[expect(clippy::match_same_arms, reason = "one row for each method")]
    pub const fn spec(self) -> MethodSpec {
        use Audit::{Audited, ByPeople, Unaudited};
        use Callers::{AnyToken, Owner, RoleSets, Roles};
        use Effect::{Control, Read, Write};
        use Placement::{Current, CurrentOrWarned, Leader, LeaderOrLocal, LeaderOrWarned, Local, OnlyCurrent};
        use Retry::{Hedged, Keyed, Never, Safe};
        use Role::{Apply, Disclose, Dispute, Flag, Govern, Lookup, Operate, Protect, Review, Watch};

        let (effect, placement, retry, audit, callers) = match self {
            Self::RaiseFlags         => (Write,   Leader,        Keyed,  ByPeople,  Roles(&[Flag])),
            Self::Withdraw           => (Write,   Leader,        Keyed,  Audited,   Roles(&[Flag])),
            Self::Recall             => (Write,   Leader,        Keyed,  Audited,   Roles(&[Flag])),
            Self::PreviewRecall      => (Read,    Leader,        Safe,   Unaudited, Roles(&[Flag])),
            Self::OpenDispute        => (Write,   Leader,        Keyed,  Audited,   Roles(&[Dispute])),
            Self::ResolveDispute     => (Write,   Leader,        Keyed,  Audited,   Roles(&[Dispute])),
            Self::Protect            => (Write,   Leader,        Keyed,  Audited,   Roles(&[Flag, Protect])),
            Self::RaiseCure          => (Write,   Leader,        Keyed,  ByPeople,  Roles(&[Flag])),
            Self::ReportReceipt      => (Write,   Leader,        Keyed,  ByPeople,  Roles(&[Flag])),
            // Reviewers look people up before they decide.
            Self::Lookup             => (Read,    Current,       Hedged, Unaudited, Roles(&[Lookup, Review])),
            // The stream waits for the node to be current before each question.
            Self::StreamLookup       => (Read,    Local,         Never,  Unaudited, Roles(&[Lookup, Review])),
            Self::GetNotice          => (Read,    Leader,        Safe,   Unaudited, Roles(&[Lookup, Review])),
            Self::Explain            => (Read,    Current,       Hedged, Unaudited, Roles(&[Lookup, Review])),
            Self::ListFlags          => (Read,    Leader,        Safe,   Unaudited, Roles(&[Flag])),
            Self::GetFlags           => (Read,    Leader,        Safe,   Unaudited, Roles(&[Flag])),
            Self::WatchDecisions     => (Read,    OnlyCurrent,   Safe,   Unaudited, Roles(&[Watch])),

            // Whoever follows decisions on customers also registers them.
            Self::AddCustomers       => (Write,   Leader,        Safe,   ByPeople,  Roles(&[Watch])),
            Self::RemoveCustomers    => (Write,   Leader,        Safe,   ByPeople,  Roles(&[Watch])),
            Self::ListCustomers      => (Read,    Leader,        Safe,   Unaudited, Roles(&[Watch])),
            Self::PreviewCustomers   => (Read,    Leader,        Safe,   Unaudited, Roles(&[Watch])),

            Self::CheckApplication   => (Write,   LeaderOrLocal, Hedged, ByPeople,  Roles(&[Apply])),
            Self::CheckDrawdown      => (Read,    Current,       Hedged, Unaudited, Roles(&[Apply])),
            Self::RecordActivity     => (Write,   Leader,        Keyed,  ByPeople,  Roles(&[Apply])),
            Self::CloseActivity      => (Write,   Leader,        Keyed,  ByPeople,  Roles(&[Apply])),
            Self::DisputeActivity    => (Write,   Leader,        Keyed,  Audited,   Roles(&[Dispute])),
            Self::PreviewActivity    => (Read,    Leader,        Safe,   Unaudited, Roles(&[Apply])),
            Self::ListActivity       => (Read,    Leader,        Safe,   Unaudited, Roles(&[Apply])),
            Self::MoveActivity       => (Write,   Leader,        Safe,   Audited,   Roles(&[Operate])),

            Self::ReportLoans        => (Write,   Leader,        Safe,   ByPeople,  Roles(&[Flag])),
            Self::PreviewLoans       => (Read,    Leader,        Safe,   Unaudited, Roles(&[Flag])),
            Self::GetLoans           => (Read,    Leader,        Safe,   Unaudited, Roles(&[Flag])),

            // These also require the role of the import's kind.
            Self::StartImport        => (Write,   Leader,        Safe,   Audited,   Roles(&[Flag, Apply, Watch])),
            Self::SendImportBatch    => (Write,   Leader,        Safe,   ByPeople,  Roles(&[Flag, Apply, Watch])),
            Self::FinishImport       => (Write,   Leader,        Safe,   ByPeople,  Roles(&[Flag, Apply, Watch])),
            Self::UndoImport         => (Write,   Leader,        Safe,   Audited,   Roles(&[Flag, Apply, Watch])),
            Self::NoteRefusedRows    => (Control, Leader,        Safe,   Unaudited, Roles(&[Flag])),
            Self::PreviewUndo        => (Read,    Leader,        Safe,   Unaudited, Roles(&[Flag, Apply, Review])),
            Self::ListImports        => (Read,    Leader,        Safe,   Unaudited, Roles(&[Flag, Apply, Watch, Review, Role::Audit])),

            Self::GetStatus          => (Read,    Current,       Safe,   Unaudited, Roles(&[Operate])),
            Self::ListPeers          => (Read,    Leader,        Safe,   Unaudited, Roles(&[Operate])),
            Self::WatchJournal       => (Read,    OnlyCurrent,   Safe,   Unaudited, Roles(&[Operate])),
            Self::ListFlagTimes      => (Read,    Leader,        Safe,   Unaudited, Roles(&[Operate])),
            Self::GetReportingStatus => (Read,    Leader,        Safe,   Unaudited, Roles(&[Operate])),
            Self::GetProtection      => (Read,    Leader,        Safe,   Unaudited, AnyToken),
            Self::AcknowledgeLoss    => (Write,   Leader,        Safe,   Audited,   Roles(&[Operate])),
            Self::ConfirmClock       => (Write,   Leader,        Safe,   Audited,   Roles(&[Operate])),

            Self::GetClusterStatus   => (Read,    Local,         Safe,   Unaudited, Roles(&[Operate])),
            // A second attempt would make the new leader step down too.
            Self::StepDown           => (Control, Local,         Never,  Unaudited, Roles(&[Operate])),

            Self::ApplyCharter       => (Write,   Leader,        Safe,   ByPeople,  Roles(&[Govern])),
            Self::ListCharters       => (Read,    CurrentOrWarned, Safe,   Unaudited, Roles(&[Govern, Operate, Review, Role::Audit])),
            Self::PublishDraft       => (Write,   Leader,        Safe,   Audited,   Roles(&[Govern])),
            Self::ListDrafts         => (Read,    Leader,        Safe,   Unaudited, Roles(&[Govern, Operate, Review, Role::Audit])),
            Self::VoteForDraft       => (Write,   Leader,        Safe,   Audited,   Roles(&[Govern])),
            Self::WithdrawDraft      => (Write,   Leader,        Safe,   Audited,   Roles(&[Govern])),
            Self::Release            => (Write,   Leader,        Keyed,  Audited,   Roles(&[Govern])),
            Self::ListHeld           => (Read,    Leader,        Safe,   Unaudited, Roles(&[Govern, Operate])),
            Self::Erase              => (Write,   Leader,        Keyed,  Audited,   Roles(&[Govern])),
            Self::ListForks          => (Read,    Leader,        Safe,   Unaudited, Roles(&[Govern, Operate])),
            Self::ReviewCharter      => (Read,    Leader,        Safe,   Unaudited, Roles(&[Govern, Review])),
            Self::ListVoidedRecords  => (Read,    Leader,        Safe,   Unaudited, Roles(&[Govern, Operate])),
            Self::PreviewPolicy      => (Read,    Leader,        Safe,   Unaudited, Roles(&[Govern, Review])),

            Self::ListQueue          => (Read,    Leader,        Safe,   Unaudited, Roles(&[Review])),
            Self::Confirm            => (Write,   Leader,        Keyed,  Audited,   Roles(&[Review])),
            Self::Refuse             => (Write,   Leader,        Keyed,  Audited,   Roles(&[Review])),
            Self::Exempt             => (Write,   Leader,        Keyed,  Audited,   Roles(&[Review])),
            Self::Override           => (Write,   Leader,        Keyed,  Audited,   Roles(&[Review])),
            Self::Lift               => (Write,   Leader,        Keyed,  Audited,   Roles(&[Review])),
            Self::ListLocal          => (Read,    Leader,        Safe,   Unaudited, Roles(&[Review])),
            Self::ListDisputes       => (Read,    Leader,        Safe,   Unaudited, Roles(&[Review, Dispute])),
            Self::ListAudit          => (Read,    Leader,        Safe,   Unaudited, Roles(&[Review, Role::Audit])),
            Self::AnswerBrake        => (Write,   Leader,        Keyed,  Audited,   Roles(&[Review])),
            Self::ListLookups        => (Read,    Leader,        Safe,   Unaudited, Roles(&[Review, Role::Audit])),

            Self::ListApprovals      => (Read,    Leader,        Safe,   Unaudited, Roles(&[Review])),
            Self::Approve            => (Write,   Leader,        Keyed,  Audited,   Roles(&[Review])),
            Self::Reject             => (Write,   Leader,        Keyed,  Audited,   Roles(&[Review])),

            // It also requires the role of the previewed call.
            Self::PreviewAction      => (Read,    Leader,        Safe,   Unaudited, Roles(&[Review, Dispute, Flag, Protect, Govern])),
            Self::GetCaller          => (Read,    Current,       Safe,   Unaudited, AnyToken),
            Self::GetOverview        => (Read,    Leader,        Safe,   Unaudited, Roles(&[Review, Dispute])),
            Self::ListOwnRequests    => (Read,    Leader,        Safe,   Unaudited, AnyToken),
            // Staff can look people up while there is no leader.
            Self::FindBorrower       => (Read,    CurrentOrWarned, Safe,   Unaudited, Roles(&[Lookup, Review, Role::Audit])),
            Self::FindRecords        => (Read,    Leader,        Safe,   Unaudited, Roles(&[Review, Dispute, Flag, Govern])),
            Self::ListLoanActivity   => (Read,    Leader,        Safe,   Unaudited, Roles(&[Flag])),
            // Previews share its entry in the look-up log only if they run on the same node.
            Self::GetCase            => (Read,    LeaderOrWarned, Safe,   Unaudited, Roles(&[Lookup, Review])),
            Self::MarkRemedied       => (Write,   Leader,        Never,  Audited,   Roles(&[Review])),
            Self::ListMembers        => (Read,    Leader,        Safe,   Unaudited, Roles(&[Operate, Govern])),

            Self::SearchAudit        => (Read,    Leader,        Safe,   Unaudited, Roles(&[Review, Role::Audit])),
            Self::ListRestricted     => (Read,    Leader,        Safe,   Unaudited, Roles(&[Review])),
            Self::ListUntold         => (Read,    Leader,        Safe,   Unaudited, Roles(&[Review, Dispute])),
            Self::MarkTold           => (Write,   Leader,        Safe,   Audited,   Roles(&[Review, Dispute])),
            Self::ListOwners         => (Read,    Leader,        Safe,   Unaudited, Roles(&[Review, Dispute])),
            Self::SetOwner           => (Write,   Leader,        Safe,   Audited,   Roles(&[Review, Dispute])),
            Self::ListDisputedLoans  => (Read,    Leader,        Safe,   Unaudited, Roles(&[Flag, Review, Dispute])),

            // An export needs the role that can already list the same rows.
            Self::ExportDecisions    => (Read,    Leader,        Safe,   Audited,   Roles(&[Watch])),
            Self::ExportFlags        => (Read,    Leader,        Safe,   Audited,   Roles(&[Flag])),
            Self::ExportStaleLoans   => (Read,    Leader,        Safe,   Audited,   Roles(&[Flag])),
            Self::ExportChecks       => (Read,    Leader,        Safe,   Audited,   Roles(&[Review])),
            // `Flag` can read the loans, and `Lookup` their borrowers.
            Self::ExportExposure     => (Read,    Leader,        Safe,   Audited,   RoleSets(&[&[Review], &[Lookup, Flag]])),
            Self::ExportAudit        => (Read,    Leader,        Safe,   Audited,   Roles(&[Review, Role::Audit])),
            Self::ExportLookups      => (Read,    Leader,        Safe,   Audited,   Roles(&[Review, Role::Audit])),
            Self::ReportPerson       => (Read,    Leader,        Safe,   Audited,   Roles(&[Review])),
            Self::ReportMonth        => (Read,    Leader,        Safe,   Audited,   Roles(&[Review, Role::Audit])),
            Self::ReportResults      => (Read,    Leader,        Safe,   Audited,   Roles(&[Review, Role::Audit])),

            // Each attempt reads the whole store.
            Self::MakeBackup         => (Read,    OnlyCurrent,   Never,  Audited,   Roles(&[Operate])),

            Self::ExportDecision     => (Read,    Leader,        Safe,   Audited,   Roles(&[Review, Disclose])),
            Self::ReplayLog          => (Read,    Leader,        Safe,   Unaudited, Roles(&[Operate])),

            Self::Step               => (Control, Leader,        Safe,   Unaudited, Roles(&[Operate])),

            // With any role, a caller could grant itself all others. A retry would be refused, and the token lost.
            Self::CreateToken        => (Write,   Leader,        Never,  Audited,   Owner),
            Self::ListTokens         => (Read,    Leader,        Safe,   Unaudited, Owner),
            Self::MarkToken          => (Write,   Leader,        Safe,   Audited,   Owner),
            Self::RevokeToken        => (Write,   Leader,        Safe,   Audited,   Owner),
        };
        MethodSpec { effect, placement, retry, audit, callers }
    }
}
