//! Which roles may call which method. A method that is not here is not served.

use interlock_wire::v1::Role;

/// Who may call a method.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Callers {
    /// Whoever reaches the API, without a token.
    Anybody,
    /// Any valid token.
    AnyToken,
    /// A token with one of these roles.
    Roles(&'static [Role]),
    /// The node's own system user.
    Owner,
}

/// The methods by their path, in the order of the proto files.
const METHODS: &[(&str, Callers)] = &[
    ("/interlock.v1.Platform/RaiseFlags", Callers::Roles(&[Role::Flag])),
    ("/interlock.v1.Platform/Withdraw", Callers::Roles(&[Role::Flag])),
    ("/interlock.v1.Platform/Recall", Callers::Roles(&[Role::Flag])),
    ("/interlock.v1.Platform/PreviewRecall", Callers::Roles(&[Role::Flag])),
    ("/interlock.v1.Platform/OpenDispute", Callers::Roles(&[Role::Dispute])),
    ("/interlock.v1.Platform/ResolveDispute", Callers::Roles(&[Role::Dispute])),
    ("/interlock.v1.Platform/Protect", Callers::Roles(&[Role::Flag])),
    ("/interlock.v1.Platform/RaiseCure", Callers::Roles(&[Role::Flag])),
    ("/interlock.v1.Platform/ReportReceipt", Callers::Roles(&[Role::Flag])),
    // Who decides on people looks them up first.
    ("/interlock.v1.Platform/Lookup", Callers::Roles(&[Role::Lookup, Role::Review])),
    ("/interlock.v1.Platform/StreamLookup", Callers::Roles(&[Role::Lookup, Role::Review])),
    ("/interlock.v1.Platform/GetNotice", Callers::Roles(&[Role::Lookup, Role::Review])),
    ("/interlock.v1.Platform/Explain", Callers::Roles(&[Role::Lookup, Role::Review])),
    ("/interlock.v1.Platform/ListFlags", Callers::Roles(&[Role::Flag])),
    ("/interlock.v1.Platform/GetFlags", Callers::Roles(&[Role::Flag])),
    (WATCH_DECISIONS, Callers::Roles(&[Role::Watch])),
    // Who follows decisions on customers says who they are.
    ("/interlock.v1.Customers/AddCustomers", Callers::Roles(&[Role::Watch])),
    ("/interlock.v1.Customers/RemoveCustomers", Callers::Roles(&[Role::Watch])),
    ("/interlock.v1.Customers/ListCustomers", Callers::Roles(&[Role::Watch])),
    ("/interlock.v1.Customers/PreviewCustomers", Callers::Roles(&[Role::Watch])),
    // It writes, and answers like a look-up.
    ("/interlock.v1.Activities/CheckApplication", Callers::Roles(&[Role::Apply])),
    ("/interlock.v1.Activities/RecordActivity", Callers::Roles(&[Role::Apply])),
    ("/interlock.v1.Activities/CloseActivity", Callers::Roles(&[Role::Apply])),
    ("/interlock.v1.Activities/DisputeActivity", Callers::Roles(&[Role::Dispute])),
    ("/interlock.v1.Activities/PreviewActivity", Callers::Roles(&[Role::Apply])),
    ("/interlock.v1.Activities/ListActivity", Callers::Roles(&[Role::Apply])),
    ("/interlock.v1.Loans/ReportLoans", Callers::Roles(&[Role::Flag])),
    ("/interlock.v1.Loans/PreviewLoans", Callers::Roles(&[Role::Flag])),
    ("/interlock.v1.Loans/GetLoans", Callers::Roles(&[Role::Flag])),
    ("/interlock.v1.Operator/GetStatus", Callers::Roles(&[Role::Operate])),
    ("/interlock.v1.Operator/ListPeers", Callers::Roles(&[Role::Operate])),
    (WATCH_JOURNAL, Callers::Roles(&[Role::Operate])),
    ("/interlock.v1.Operator/ListFlagTimes", Callers::Roles(&[Role::Operate])),
    ("/interlock.v1.Operator/AcknowledgeLoss", Callers::Roles(&[Role::Operate])),
    ("/interlock.v1.Operator/ConfirmClock", Callers::Roles(&[Role::Operate])),
    ("/interlock.v1.Cluster/GetClusterStatus", Callers::Roles(&[Role::Operate])),
    ("/interlock.v1.Cluster/StepDown", Callers::Roles(&[Role::Operate])),
    ("/interlock.v1.Governance/ApplyCharter", Callers::Roles(&[Role::Govern])),
    (
        "/interlock.v1.Governance/ListCharters",
        Callers::Roles(&[Role::Govern, Role::Operate, Role::Review]),
    ),
    ("/interlock.v1.Governance/Release", Callers::Roles(&[Role::Govern])),
    ("/interlock.v1.Governance/ListHeld", Callers::Roles(&[Role::Govern, Role::Operate])),
    ("/interlock.v1.Governance/Erase", Callers::Roles(&[Role::Govern])),
    ("/interlock.v1.Governance/ListForks", Callers::Roles(&[Role::Govern, Role::Operate])),
    ("/interlock.v1.Governance/ListVoidedRecords", Callers::Roles(&[Role::Govern, Role::Operate])),
    ("/interlock.v1.Governance/PreviewPolicy", Callers::Roles(&[Role::Govern, Role::Review])),
    ("/interlock.v1.Review/ListQueue", Callers::Roles(&[Role::Review])),
    ("/interlock.v1.Review/Confirm", Callers::Roles(&[Role::Review])),
    ("/interlock.v1.Review/Refuse", Callers::Roles(&[Role::Review])),
    ("/interlock.v1.Review/Exempt", Callers::Roles(&[Role::Review])),
    ("/interlock.v1.Review/Override", Callers::Roles(&[Role::Review])),
    ("/interlock.v1.Review/Lift", Callers::Roles(&[Role::Review])),
    ("/interlock.v1.Review/ListLocal", Callers::Roles(&[Role::Review])),
    ("/interlock.v1.Review/ListDisputes", Callers::Roles(&[Role::Review, Role::Dispute])),
    ("/interlock.v1.Review/ListAudit", Callers::Roles(&[Role::Review])),
    ("/interlock.v1.Review/AnswerBrake", Callers::Roles(&[Role::Review])),
    ("/interlock.v1.Review/ListLookups", Callers::Roles(&[Role::Review])),
    ("/interlock.v1.Approvals/ListApprovals", Callers::Roles(&[Role::Review])),
    ("/interlock.v1.Approvals/Approve", Callers::Roles(&[Role::Review])),
    ("/interlock.v1.Approvals/Reject", Callers::Roles(&[Role::Review])),
    // It also requires the role of the previewed action.
    (
        "/interlock.v1.Casework/PreviewAction",
        Callers::Roles(&[Role::Review, Role::Dispute, Role::Flag]),
    ),
    // An export needs the role that can already list the same rows.
    ("/interlock.v1.Reports/ExportDecisions", Callers::Roles(&[Role::Watch])),
    ("/interlock.v1.Reports/ExportFlags", Callers::Roles(&[Role::Flag])),
    ("/interlock.v1.Reports/ExportAudit", Callers::Roles(&[Role::Review])),
    ("/interlock.v1.Reports/ReportPerson", Callers::Roles(&[Role::Review])),
    ("/interlock.v1.Reports/ReportMonth", Callers::Roles(&[Role::Review])),
    ("/interlock.v1.Casework/GetCaller", Callers::AnyToken),
    ("/interlock.v1.Casework/GetOverview", Callers::Roles(&[Role::Review, Role::Dispute])),
    ("/interlock.v1.Casework/FindBorrower", Callers::Roles(&[Role::Lookup, Role::Review])),
    ("/interlock.v1.Casework/GetCase", Callers::Roles(&[Role::Lookup, Role::Review])),
    ("/interlock.v1.Casework/MarkRemedied", Callers::Roles(&[Role::Review])),
    ("/interlock.v1.Casework/ListMembers", Callers::Roles(&[Role::Operate, Role::Govern])),
    ("/interlock.v1.Backup/MakeBackup", Callers::Roles(&[Role::Operate])),
    ("/interlock.v1.Proof/ExportDecision", Callers::Roles(&[Role::Review, Role::Disclose])),
    ("/interlock.v1.Proof/ReplayLog", Callers::Roles(&[Role::Operate])),
    ("/interlock.v1.Stepping/Step", Callers::Roles(&[Role::Operate])),
    // Whoever has a role could give himself all others.
    ("/interlock.v1.Access/CreateToken", Callers::Owner),
    ("/interlock.v1.Access/ListTokens", Callers::Owner),
    ("/interlock.v1.Access/RevokeToken", Callers::Owner),
    // Load balancers and tools ask for no more than the public proto files and whether the node works.
    ("/grpc.health.v1.Health/Check", Callers::Anybody),
    ("/grpc.health.v1.Health/List", Callers::Anybody),
    ("/grpc.health.v1.Health/Watch", Callers::Anybody),
    ("/grpc.reflection.v1.ServerReflection/ServerReflectionInfo", Callers::Anybody),
    ("/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo", Callers::Anybody),
];

const WATCH_DECISIONS: &str = "/interlock.v1.Platform/WatchDecisions";
const WATCH_JOURNAL: &str = "/interlock.v1.Operator/WatchJournal";

/// A method's path, and who may call it; `None`: there is no such method.
pub(super) fn method(path: &str) -> Option<(&'static str, Callers)> {
    METHODS.iter().find(|(method, _)| *method == path).copied()
}

/// The methods whose answers are streams, which may last.
const STREAMS: [&str; 15] = [
    WATCH_DECISIONS,
    WATCH_JOURNAL,
    "/interlock.v1.Platform/PreviewRecall",
    "/interlock.v1.Platform/StreamLookup",
    "/interlock.v1.Review/ListLookups",
    "/interlock.v1.Operator/ListFlagTimes",
    "/interlock.v1.Governance/ListCharters",
    "/interlock.v1.Governance/PreviewPolicy",
    "/interlock.v1.Backup/MakeBackup",
    "/interlock.v1.Proof/ExportDecision",
    "/interlock.v1.Reports/ExportDecisions",
    "/interlock.v1.Reports/ExportFlags",
    "/interlock.v1.Reports/ExportAudit",
    "/interlock.v1.Reports/ReportPerson",
    "/interlock.v1.Reports/ReportMonth",
];

/// Whether the method answers with a stream.
pub(super) fn is_stream(path: &str) -> bool {
    STREAMS.contains(&path)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use prost::Message as _;
    use prost_types::FileDescriptorSet;

    use super::*;

    #[test]
    fn every_method_names_who_may_call_it() {
        let files = FileDescriptorSet::decode(interlock_wire::DESCRIPTORS).expect("descriptors");
        let (mut served, mut streams) = (BTreeSet::new(), BTreeSet::new());
        for file in files.file.iter().filter(|file| file.package() == "interlock.v1") {
            for service in &file.service {
                let path = |method| format!("/interlock.v1.{}/{method}", service.name());
                served.extend(service.method.iter().map(|method| path(method.name())));
                let long = service.method.iter().filter(|method| method.server_streaming());
                streams.extend(long.map(|method| path(method.name())));
            }
        }
        let ours = METHODS.iter().map(|(path, _)| (*path).to_owned());
        let named: BTreeSet<String> = ours.filter(|path| path.starts_with("/interlock.")).collect();
        assert_eq!(named, served);
        assert_eq!(STREAMS.map(ToOwned::to_owned).into_iter().collect::<BTreeSet<_>>(), streams);
    }
}
