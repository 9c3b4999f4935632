//! Each row of the method table is consistent with itself and with the proto files.

use interlock_wire::methods::{Audit, Callers, Effect, Method, Placement, Retry};
use prost::Message as _;
use prost_types::FileDescriptorSet;

#[test]
fn every_row_matches_the_proto_files() {
    let files = FileDescriptorSet::decode(interlock_wire::DESCRIPTORS)
        .expect("descriptors")
        .file;
    let files = || files.iter().filter(|file| file.package() == "interlock.v1");
    let has_field = |message: &str, field: &str| {
        let all = files().flat_map(|file| &file.message_type);
        let mut named = all.filter(|it| message == format!(".interlock.v1.{}", it.name()));
        named.any(|message| message.field.iter().any(|it| it.name() == field))
    };
    let mut methods = Vec::new();
    for service in files().flat_map(|file| &file.service) {
        for rpc in &service.method {
            let path = format!("/interlock.v1.{}/{}", service.name(), rpc.name());
            let method = Method::from_path(&path).expect("every RPC is in the table");
            let spec = method.spec();
            assert_eq!(
                (method.path(), method.is_stream()),
                (&*path, rpc.server_streaming())
            );
            let has_key = has_field(rpc.input_type(), "idempotency_key");
            assert_eq!(
                spec.retry == Retry::Keyed,
                has_key && spec.effect == Effect::Write,
                "{path}"
            );
            assert!(
                spec.retry != Retry::Hedged || has_field(rpc.output_type(), "freshness"),
                "{path}"
            );
            let marks = ["freshness", "readiness", "source"];
            assert!(
                !matches!(
                    spec.placement,
                    Placement::Current | Placement::LeaderOrLocal
                ) || marks.iter().any(|mark| has_field(rpc.output_type(), mark)),
                "{path} may answer stale, and cannot say so"
            );
            let is_buffered = matches!(
                spec.placement,
                Placement::Leader | Placement::LeaderOrLocal | Placement::LeaderOrWarned
            );
            assert!(
                !(is_buffered && rpc.client_streaming()),
                "{path} cannot be forwarded"
            );
            methods.push(method);
        }
    }
    assert_eq!(methods, Method::ALL);
}

#[test]
fn a_write_needs_a_role_and_reaches_the_leader() {
    for method in Method::ALL
        .iter()
        .filter(|it| it.spec().effect == Effect::Write)
    {
        let spec = method.spec();
        assert_ne!(spec.audit, Audit::Unaudited, "{method:?}");
        assert!(
            matches!(spec.callers, Callers::Roles([_, ..]) | Callers::Owner),
            "{method:?}"
        );
        assert!(
            matches!(spec.placement, Placement::Leader | Placement::LeaderOrLocal),
            "{method:?}"
        );
    }
}

#[test]
fn an_audited_call_runs_at_the_leader() {
    // A standby passes on the audit entry of a backup, and no other.
    for method in Method::ALL.iter().filter(|it| **it != Method::MakeBackup) {
        let spec = method.spec();
        assert!(
            spec.audit != Audit::Audited || spec.placement == Placement::Leader,
            "{method:?}"
        );
    }
}
