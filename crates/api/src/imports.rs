//! The service for imports. Their batches go to the usual handlers, marked with the import's id.

mod undo;

use interlock_engine::ledger::LedgerError;
use interlock_engine::ledger::rows::{ImportRow, PendingChangeRow};
use interlock_engine::local::{ActionError, Actor};
use interlock_engine::replica::Write;
use interlock_node::access::{Caller, require_role_of};
use interlock_record::{Measure, Time, hex};
use interlock_types::effects::{ImportFile, ImportKind, MeasureChangeRow};
use interlock_types::identifiers::identifier_in;
use interlock_wire::imports::proven_root;
use interlock_wire::methods::Method;
use interlock_wire::v1::activities_server::Activities as _;
use interlock_wire::v1::customers_server::Customers as _;
use interlock_wire::v1::imports_server::Imports;
use interlock_wire::v1::loans_server::Loans as _;
use interlock_wire::v1::send_import_batch_request::Batch;
use interlock_wire::v1::send_import_batch_response::Outcome;
use interlock_wire::{ErrorReason, Violations, refusal, v1};
use tonic::{Request as Call, Response, Result, Status};

use crate::requests::invalid;
use crate::requests::person::{ImportId, Origin};
use crate::responses::effect::encode_warning;
use crate::responses::{act_refused, measure_changes, person_or_account, stored_time};
use crate::review::pages::ANY_PAGE;
use crate::write::Submission;
use crate::{
    ActivitiesService, CustomersService, LoansService, ReadContext, Reply, read_store, requests,
};

const MAX_NAME_BYTES: usize = 255;
const MAX_WARNING_BYTES: usize = 32_768;
const MAP_REQUIRED: &str = "nothing was imported: the file was read without a confirmed map. Import the file with the command or the console, and confirm its map there";

/// The `Imports` service.
#[derive(Clone)]
pub(crate) struct ImportsService(pub LoansService);

#[tonic::async_trait]
impl Imports for ImportsService {
    async fn start_import(&self, call: Call<v1::StartImportRequest>) -> Reply<v1::Import> {
        let (origin, request) = self.0.accept(call)?;
        let is_map_confirmed = request.map_confirmed;
        let file = read_file(&self.0, request)?;
        require_role(file.kind())?;
        if !is_map_confirmed {
            return Err(refusal(ErrorReason::ImportRefused, MAP_REQUIRED));
        }
        require_reason(&origin)?;

        self.submit(&origin, Write::StartImport(file)).await
    }

    async fn note_refused_rows(
        &self,
        call: Call<v1::NoteRefusedRowsRequest>,
    ) -> Reply<v1::NoteRefusedRowsResponse> {
        Caller::require()?;
        let request = call.into_inner();
        let loans = request.loans.into_iter();
        let loans: Vec<_> = loans.map(|it| (it, request.as_of)).collect();
        self.0
            .note_refusals(&loans, &request.unchanged_loans, Some(request.rows))
            .await?;
        Ok(Response::new(v1::NoteRefusedRowsResponse {}))
    }

    async fn send_import_batch(
        &self,
        call: Call<v1::SendImportBatchRequest>,
    ) -> Reply<v1::SendImportBatchResponse> {
        let (metadata, mut extensions, v1::SendImportBatchRequest { id, proofs, batch }) =
            call.into_parts();
        let ImportRow {
            file, needs_proofs, ..
        } = self.permitted(id).await?;
        let batch = batch.filter(|it| i32::from(it.kind()) == file.kind);
        let batch = batch.ok_or_else(|| self.refusal(id, "does not take batches of this kind"))?;
        // The call that finishes a list has no items.
        let mut has_items = true;
        if let Batch::ReportLoans(v1::ReportLoansRequest {
            loans,
            list: Some(list),
            ..
        }) = &batch
        {
            let as_of = file.as_of.and_then(stored_time);
            if list.name != file.list || list.as_of != as_of || list.confirm {
                return Err(self.refusal(id, "was not started for this complete list"));
            }
            has_items = !loans.is_empty();
        }
        if needs_proofs
            && has_items
            && !proven_root(&batch, &proofs, file.items)
                .is_some_and(|root| keyed(&self.0, &root).contains(&file.items_digest))
        {
            return Err(self.refusal(
                id,
                "admits only the items of the file with which it was started",
            ));
        }

        extensions.insert(ImportId(id));

        let write = self.0.write.clone();
        macro_rules! forward {
            ($($kind:ident => $service:expr, $method:ident;)+) => {
                match batch {$(
                    Batch::$kind(it) => Outcome::$kind($service.$method(Call::from_parts(metadata, extensions, it)).await?.into_inner()),
                )+}
            };
        }
        let outcome = forward! {
            ReportLoans => self.0, report_loans;
            RecordActivity => ActivitiesService { write }, record_activity;
            CloseActivity => ActivitiesService { write }, close_activity;
            AddCustomers => CustomersService { write }, add_customers;
            RemoveCustomers => CustomersService { write }, remove_customers;
        };
        Ok(Response::new(v1::SendImportBatchResponse {
            outcome: Some(outcome),
        }))
    }

    async fn finish_import(&self, call: Call<v1::FinishImportRequest>) -> Reply<v1::Import> {
        let (origin, request) = self.0.accept(call)?;
        let import = self.permitted(request.id).await?;
        self.submit(&origin, Write::FinishImport(import.id)).await
    }

    async fn list_imports(
        &self,
        call: Call<v1::ListImportsRequest>,
    ) -> Reply<v1::ListImportsResponse> {
        let v1::ListImportsRequest {
            limit,
            page,
            id,
            file_digest,
            items_root,
        } = call.into_inner();
        let caller = Caller::require()?;

        let mut violations = Violations::default();
        let limit = requests::page_limit(limit, ANY_PAGE, &mut violations);
        let last = if page.is_empty() {
            Ok(u64::MAX)
        } else {
            page.parse()
        };
        let last = violations.check(
            "page",
            last.map_err(|_| "expected `next_page` of the previous page"),
        );
        let last = violations.finish(last)?;

        let require_notice = self.0.needs_notice;
        let listed = read_store(&self.0, move |this| {
            let mut rows = match id {
                0 => ImportRow::list(&this.store, last, limit + 1)?,
                id => Vec::from_iter(ImportRow::find(&this.store, id)?),
            };
            let next_page = rows.get(limit).map_or_default(|it| it.id.to_string());
            rows.truncate(limit);

            let matches =
                |given: &[u8], stored| given.is_empty() || keyed(&this, given).contains(&stored);
            rows.retain(|it| {
                matches(&file_digest, it.file.digest.clone())
                    && matches(&items_root, it.file.items_digest.clone())
            });
            if !caller.may_look_up() {
                for row in &mut rows {
                    row.file.measures.clear();
                }
            }

            let pending = PendingChangeRow::pending(&this.store, this.now())?;
            let imports = rows.into_iter().map(|row| {
                let undo = pending
                    .iter()
                    .find(|it| it.change.undo == Some(row.id) && row.can_undo());
                Ok(v1::Import {
                    pending_undo: undo.map_or(0, |it| it.id),
                    ..this.import(row)?
                })
            });
            let imports = imports.collect::<Result<_, LedgerError>>()?;
            Ok(v1::ListImportsResponse {
                imports,
                next_page,
                require_map: true,
                require_notice,
            })
        });
        Ok(Response::new(listed.await?))
    }

    async fn preview_undo(
        &self,
        call: Call<v1::PreviewUndoRequest>,
    ) -> Reply<v1::PreviewUndoResponse> {
        let caller = Caller::require()?;
        let id = call.get_ref().id;
        // A reviewer may have to approve the undo.
        let import = if caller.has_any(&[v1::Role::Review]) {
            self.find(id).await?
        } else {
            self.permitted(id).await?
        };
        if import.file.kind() == ImportKind::Customers {
            return Err(self.refusal(
                id,
                "is a list of customers, which has no undo: import the right list instead",
            ));
        }
        let mut preview = undo::preview(&self.0.write, import, !caller.may_look_up()).await?;
        if let Some(quota) = self.0.write.quota().await? {
            preview.over_quota = preview
                .restored_flags
                .saturating_sub(quota.flags.saturating_sub(quota.used));
        }
        Ok(Response::new(preview))
    }

    async fn undo_import(&self, call: Call<v1::UndoImportRequest>) -> Reply<v1::Import> {
        let (origin, request) = self.0.accept(call)?;
        let import = self.permitted(request.id).await?;
        require_reason(&origin)?;
        self.0.write.check_can_sign()?;
        self.submit(&origin, Write::UndoImport(import.id)).await
    }
}

impl ImportsService {
    async fn submit(&self, origin: &Origin, write: Write) -> Reply<v1::Import> {
        let person = (!matches!(write, Write::FinishImport(_))).then(|| origin.account());
        let (id, _) = self
            .0
            .write
            .commit(origin, Submission::new(write, person, None))
            .await?;
        let mut row = self.find(id).await?;
        if !Caller::require()?.may_look_up() {
            row.file.measures.clear();
        }
        read_store(&self.0, move |this| this.import(row))
            .await
            .map(Response::new)
    }

    async fn find(&self, id: u64) -> Result<ImportRow> {
        read_store(&self.0.store, move |store| ImportRow::find(&store, id))
            .await?
            .ok_or_else(|| self.refusal(id, "does not exist"))
    }

    /// The import, if the caller has the role for its kind.
    async fn permitted(&self, id: u64) -> Result<ImportRow> {
        let import = self.find(id).await?;
        require_role(import.file.kind()).map(|()| import)
    }

    fn refusal(&self, id: u64, why: &'static str) -> Status {
        act_refused(&ActionError::Import(id, why), self.0.now())
    }
}

impl ReadContext {
    /// An import with its history from the audit log. Blocks.
    pub(super) fn import(&self, row: ImportRow) -> Result<v1::Import, LedgerError> {
        let event = |number| {
            let entry = self.audit_entry(number)?;
            Ok::<_, LedgerError>(v1::ImportEvent {
                at: entry.at,
                by: person_or_account(&entry),
                why: if entry.why == Actor::node().why() {
                    String::new()
                } else {
                    entry.why
                },
            })
        };

        Ok(v1::Import {
            id: row.id,
            state: row.state,
            started: Some(event(row.id)?),
            approval: row.approval(),
            answered: row.answer.map(event).transpose()?,
            undone: row.undo.map(event).transpose()?,
            applied: row.applied,
            irreversible: row.irreversible,
            needs_proofs: row.needs_proofs,
            can_undo: row.can_undo(),
            pending_undo: 0,
            file: Some(file(row.file)),
        })
    }
}

fn read_file(
    context: &LoansService,
    v1::StartImportRequest {
        file,
        items_root,
        warnings,
        ..
    }: v1::StartImportRequest,
) -> Result<ImportFile> {
    let file = file.unwrap_or_default();
    let v1::ImportFile {
        kind,
        name,
        digest,
        measures,
        as_of,
        list,
        ..
    } = file;

    let mut violations = Violations::default();
    if !list.is_empty() {
        context.check_list_name("file.list", &list, &mut violations);
    }
    let as_of = requests::optional_time("file.as_of", as_of.as_ref(), &mut violations)
        .flatten()
        .map(Time::micros);
    let warnings: Vec<_> = warnings.into_iter().map(encode_warning).collect();
    let stored = warnings.join(&b' ');
    let measures_unknown =
        kind != i32::from(ImportKind::Customers) && !Caller::require()?.may_look_up();

    let is_plain = !name.contains(char::is_control) && identifier_in(&name).is_none();
    for (is_valid, field, expected) in [
        (ImportKind::is_valid(kind), "file.kind", "a kind of import"),
        (
            name.len() <= MAX_NAME_BYTES && is_plain,
            "file.name",
            "at most 255 bytes, without a borrower's identifier",
        ),
        (digest.len() == 32, "file.digest", "32 bytes"),
        (
            measures.len() <= Measure::ALL.len().pow(2),
            "file.measures",
            "each pair of measures once",
        ),
        (items_root.len() == 32, "items_root", "32 bytes"),
        (
            stored.len() <= MAX_WARNING_BYTES
                && identifier_in(&String::from_utf8_lossy(&stored)).is_none(),
            "warnings",
            "at most 32 KiB, without a borrower's identifier",
        ),
    ] {
        if !is_valid {
            violations.add(field, format!("expected {expected}"));
        }
    }

    // The oldest pepper, so that an import can continue when a new one arrives.
    let [digest, items_digest] =
        [digest, items_root].map(|it| keyed(context, &it).into_iter().next().unwrap_or_default());
    let measures = measures
        .iter()
        .map(|it| MeasureChangeRow {
            from: it.from,
            to: it.to,
            subjects: it.subjects,
        })
        .collect();
    violations.finish(Some(ImportFile {
        kind,
        name,
        digest,
        items_digest,
        items: file.items,
        changes: file.changes,
        refused: file.refused,
        measures,
        as_of,
        applied_measure: file.applied_measure,
        correction: file.correction,
        backfill: file.backfill,
        measures_unknown,
        warnings,
        list,
    }))
}

/// A hash's keyed digest under each pepper. The plain hash of a short list would reveal its identifiers.
fn keyed(context: &ReadContext, hash: &[u8]) -> Vec<Vec<u8>> {
    let text = format!("import/{}", hex(hash));
    context
        .peppers
        .all()
        .map(|(_, pepper)| pepper.key_digest(&text).0.to_vec())
        .collect()
}

fn file(row: ImportFile) -> v1::ImportFile {
    v1::ImportFile {
        kind: row.kind,
        name: row.name,
        digest: row.digest,
        items: row.items,
        changes: row.changes,
        refused: row.refused,
        measures: measure_changes(&row.measures),
        as_of: row.as_of.and_then(stored_time),
        applied_measure: row.applied_measure,
        correction: row.correction,
        backfill: row.backfill,
        list: row.list,
    }
}

fn require_role(kind: ImportKind) -> Result<()> {
    let method = match kind {
        ImportKind::Loans => Method::ReportLoans,
        ImportKind::Activity => Method::RecordActivity,
        ImportKind::Customers => Method::AddCustomers,
    };
    require_role_of(method, &Caller::require()?)
}

fn require_reason(origin: &Origin) -> Result<()> {
    if origin.person().is_some() && !origin.account().gave_reason() {
        let why = "a person must give a reason for an import or its undo";
        return Err(invalid("why", why));
    }
    Ok(())
}
