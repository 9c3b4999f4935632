//! The calls that import a file of one row, and undo that import.

use interlock_wire::v1::imports_client::ImportsClient;
use interlock_wire::v1::send_import_batch_request::Batch;
use interlock_wire::v1::{self, ImportState};
use sha2::{Digest as _, Sha256};

use super::world::{World, call};

/// Returns the import's id.
pub(super) fn import_report(world: &mut World, report: v1::LoanReport) -> u64 {
    let as_of = report.as_of;
    let request = v1::ReportLoansRequest {
        loans: vec![report],
        ..Default::default()
    };
    import(world, Batch::ReportLoans(request), as_of)
}

/// Returns the import's id.
pub(super) fn import_record(world: &mut World, draft: v1::ActivityDraft) -> u64 {
    let request = v1::RecordActivityRequest {
        activities: vec![draft],
        ..Default::default()
    };
    import(world, Batch::RecordActivity(request), None)
}

/// Returns when the undo has ended.
pub(super) fn undo(world: &mut World, id: u64) {
    call!(
        world,
        ImportsClient::undo_import,
        v1::UndoImportRequest { id }
    );
    world.wait_until("the undo ends", |world| {
        let request = v1::ListImportsRequest {
            id,
            ..Default::default()
        };
        call!(world, ImportsClient::list_imports, request).imports[0].state() == ImportState::Undone
    });
}

fn import(world: &mut World, batch: Batch, as_of: Option<prost_types::Timestamp>) -> u64 {
    let mut content = Vec::new();
    batch.encode(&mut content);
    let digest = Sha256::digest(content).to_vec();
    let file = v1::ImportFile {
        kind: batch.kind().into(),
        digest: digest.clone(),
        items: 1,
        changes: 1,
        as_of,
        ..Default::default()
    };
    let start = v1::StartImportRequest {
        file: Some(file),
        items_root: digest,
        map_confirmed: true,
        ..Default::default()
    };
    let id = call!(world, ImportsClient::start_import, start).id;
    let request = v1::SendImportBatchRequest {
        id,
        proofs: Vec::new(),
        batch: Some(batch),
    };
    call!(world, ImportsClient::send_import_batch, request);
    call!(
        world,
        ImportsClient::finish_import,
        v1::FinishImportRequest { id }
    );
    id
}
