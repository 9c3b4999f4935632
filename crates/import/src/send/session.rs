//! Registers an import with the node, and sends its calls under that id.

use std::collections::BTreeMap;
use std::io::{self, BufRead as _, BufReader, Read};

use interlock_client::view::ImportView;
use interlock_client::{Client, Rpc};
use interlock_tables::{Cause, mask_identifiers};
use interlock_types::identifiers::identifier_in;
use interlock_wire::imports::ItemTree;
use interlock_wire::v1::send_import_batch_request::Batch;
use interlock_wire::v1::send_import_batch_response::Outcome;
use interlock_wire::v1::{self, ImportKind, ImportState};
use sha2::{Digest as _, Sha256};

use crate::{Error, Input, Kind, Measures, Source};

/// The node takes 255 bytes.
const MAX_NAME_CHARS: usize = 63;

/// An import that the node has admitted.
#[derive(Debug)]
pub(crate) struct Session {
    pub(crate) id: u64,
    pub(crate) is_approved: bool,
    /// Kept only if each item has to be proven.
    items: Option<ItemTree>,
}

/// Whether a plan's rows are those of an import that waits for approval.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PendingImport {
    /// No import is pending.
    None,
    /// Only imports of other rows are.
    Other,
    /// The import with this id has exactly these rows.
    Same(u64),
}

/// A request that can be part of an import.
pub(crate) trait BatchRequest: Rpc {
    fn into_batch(self) -> Batch;
    fn response(outcome: Outcome) -> Option<Self::Response>;
}

macro_rules! batch_requests {
    ($($kind:ident($request:ident)),+) => {$(
        impl BatchRequest for v1::$request {
            fn into_batch(self) -> Batch {
                Batch::$kind(self)
            }

            fn response(outcome: Outcome) -> Option<Self::Response> {
                if let Outcome::$kind(response) = outcome { Some(response) } else { None }
            }
        }
    )+};
}

batch_requests!(
    ReportLoans(ReportLoansRequest),
    RecordActivity(RecordActivityRequest),
    CloseActivity(CloseActivityRequest),
    AddCustomers(AddCustomersRequest),
    RemoveCustomers(RemoveCustomersRequest)
);

pub(crate) fn item_tree(batches: impl Iterator<Item = Batch>) -> ItemTree {
    ItemTree::new(batches.flat_map(|batch| batch.leaves()).collect())
}

/// The pending import of exactly these items. They are hashed only if some import is pending.
pub(crate) async fn find_pending(
    node: &Client,
    items: impl FnOnce() -> ItemTree,
) -> Result<PendingImport, Error> {
    let is_pending = |it: &v1::Import| it.state() == ImportState::Pending;
    if !imports_of(node, &[]).await?.iter().any(is_pending) {
        return Ok(PendingImport::None);
    }

    let same = imports_of(node, &items().root())
        .await?
        .into_iter()
        .find(is_pending);
    Ok(same.map_or(PendingImport::Other, |it| PendingImport::Same(it.id)))
}

/// Whether a recent import of exactly these items has finished and is not undone. If they are a complete
/// `list`, it must have been that list.
pub(crate) async fn is_imported(
    node: &Client,
    items: &ItemTree,
    list: Option<&str>,
) -> Result<bool, Error> {
    let is_same = |import: &v1::Import| {
        let stored = import.file.as_ref().map(|it| it.list.as_str());
        import.state() == ImportState::Finished && (list.is_none() || stored == list)
    };
    Ok(imports_of(node, &items.root()).await?.iter().any(is_same))
}

/// The recent imports whose items have this root; all recent imports if it is empty.
pub(crate) async fn imports_of(node: &Client, items_root: &[u8]) -> Result<Vec<v1::Import>, Error> {
    let request = v1::ListImportsRequest {
        items_root: items_root.to_vec(),
        ..Default::default()
    };
    Ok(node.call(&request).await?.imports)
}

impl Input {
    /// The id that the node gave this import, once applying has begun.
    pub fn import_id(&self) -> Option<u64> {
        self.session.as_ref().map(|session| session.id)
    }

    /// Whether the file repeats rows from another source. Applying it then keeps them from that source's undo,
    /// even if it changes nothing.
    pub const fn repeats_others(&self) -> bool {
        self.repeats_others
    }

    /// The node's imports of this file, newest first.
    pub(crate) async fn earlier_imports(&self, node: &Client) -> Result<Vec<v1::Import>, Error> {
        let request = v1::ListImportsRequest {
            file_digest: self.source.digest()?,
            ..Default::default()
        };
        let mut pages = node.pages(request);
        let mut imports = Vec::new();
        while let Some(page) = pages.next().await? {
            imports.extend(page.imports);
        }
        imports.retain(|it| {
            it.file
                .as_ref()
                .is_some_and(|it| it.kind() == self.wire_kind())
        });
        Ok(imports)
    }

    /// Keeps the warnings in a preview's effect for the approver, and adds its moves to `measures`.
    pub(crate) fn note_effect(
        &mut self,
        effect: Option<&v1::EffectSummary>,
        measures: Option<&mut Measures>,
    ) {
        let Some(effect) = effect else { return };
        for warning in &effect.warnings {
            warning.clone().add_to(&mut self.effect_warnings);
        }
        if let Some(measures) = measures {
            measures.add_all(&effect.measures);
        }
    }

    /// Adds a warning of the importer's own for the approver.
    pub(crate) fn warn_approver(&mut self, code: v1::DiagnosticCode, count: u32) {
        if count > 0 {
            v1::EffectWarning {
                why: Cause::of_diagnostic(code.into(), BTreeMap::new()).to_string(),
                why_diagnostic: Some(code.into()),
                count,
            }
            .add_to(&mut self.effect_warnings);
        }
    }

    const fn wire_kind(&self) -> ImportKind {
        match self.mapping.kind {
            Kind::Loans => ImportKind::Loans,
            Kind::Activity => ImportKind::Activity,
            Kind::Customers => ImportKind::Customers,
        }
    }

    /// Starts the import, or continues the caller's unfinished import of the same items. `plan` has the
    /// options and the number of changes.
    pub(crate) async fn start(
        &mut self,
        node: &Client,
        items: ItemTree,
        plan: v1::ImportFile,
        measures: Option<&Measures>,
    ) -> Result<(), Error> {
        let file = v1::ImportFile {
            kind: self.wire_kind().into(),
            name: stored_name(&self.source.name),
            digest: self.source.digest()?,
            items: items.items(),
            refused: self.rows.counts().refused,
            measures: measures.map_or_default(Measures::to_wire),
            ..plan
        };
        let request = v1::StartImportRequest {
            file: Some(file),
            items_root: items.root().to_vec(),
            warnings: self.effect_warnings.clone(),
            map_confirmed: true,
        };

        let import = node.call(&request).await?;
        if import.state() == ImportState::Pending {
            return Err(if import.answered.is_some() || import.applied > 0 {
                effect_exceeded(import)
            } else {
                Error::ApprovalPending {
                    import: import.id,
                    approval: import.approval,
                }
            });
        }

        self.session = Some(Session {
            id: import.id,
            is_approved: import.approval != 0,
            items: import.needs_proofs.then_some(items),
        });
        Ok(())
    }

    /// Sends a batch under the import's id. A plan that has started no import sends it as a plain call: an
    /// undo by time, or a list of customers without changes.
    pub(crate) async fn send<Q: BatchRequest>(
        &self,
        node: &Client,
        request: Q,
    ) -> Result<Q::Response, interlock_client::Error> {
        let Some(Session { id, items, .. }) = &self.session else {
            return node.call(&request).await;
        };
        let batch = request.into_batch();
        let proofs = items
            .as_ref()
            .map(|tree| batch.leaves().iter().map(|leaf| tree.proof(leaf)).collect());
        let request = v1::SendImportBatchRequest {
            id: *id,
            proofs: proofs.unwrap_or_default(),
            batch: Some(batch),
        };
        let response = node.call(&request).await?.outcome.and_then(Q::response);
        response.ok_or_else(|| {
            interlock_client::Error::InvalidResponse(
                "the node answered another kind of batch".to_owned(),
            )
        })
    }

    /// Converts the failure of [`Self::send`]. Call it when no other batch is in flight.
    pub(crate) async fn send_error(&self, node: &Client, error: interlock_client::Error) -> Error {
        if let Some(id) = error.pending_approval().and(self.import_id())
            && let Ok(mut listed) = node
                .call(&v1::ListImportsRequest {
                    id,
                    ..Default::default()
                })
                .await
            && let Some(import) = listed.imports.pop()
        {
            return effect_exceeded(import);
        }
        error.into()
    }

    pub(crate) async fn close(&self, node: &Client) -> Result<(), Error> {
        if let Some(id) = self.import_id() {
            node.call(&v1::FinishImportRequest { id }).await?;
        }
        Ok(())
    }
}

impl Source {
    fn digest(&self) -> Result<Vec<u8>, Error> {
        file_digest(self.stream()?).map_err(|error| self.unreadable(error))
    }
}

/// The SHA-256 of a table's bytes, by which the node knows its imports.
///
/// # Errors
/// When the table cannot be read.
pub fn file_digest(table: impl Read) -> io::Result<Vec<u8>> {
    let mut stream = BufReader::new(table);
    let mut hash = Sha256::new();
    loop {
        let bytes = stream.fill_buf()?;
        if bytes.is_empty() {
            return Ok(hash.finalize().to_vec());
        }
        hash.update(bytes);
        let read = bytes.len();
        stream.consume(read);
    }
}

fn effect_exceeded(import: v1::Import) -> Error {
    let approval = import.approval;
    let ImportView {
        id, applied, file, ..
    } = import.into();
    Error::EffectExceeded {
        import: id,
        approval,
        applied,
        measures: file.measures,
    }
}

/// A file's name without its directory, and without anything that the node would take for an identifier.
fn stored_name(path: &str) -> String {
    let name = mask_identifiers(path.rsplit('/').next().unwrap_or(path));
    let name: String = name
        .chars()
        .filter(|it| !it.is_control())
        .take(MAX_NAME_CHARS)
        .collect();
    if identifier_in(&name).is_some() {
        name.replace(char::is_numeric, "*")
    } else {
        name
    }
}
