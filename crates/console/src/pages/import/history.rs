//! The imports of all colleagues, and their undo.

use askama::Template;
use axum::extract::{Path, Query, State};
use axum::routing::get;
use axum::{Form, Router};
use interlock_client::v1;
use interlock_client::view::{
    EffectView, ImportEventView, ImportKind, ImportState, ImportView, UndoPreviewView, views,
};
use interlock_i18n::{Message, msg};
use serde::Deserialize;

use super::upload::KINDS;
use super::{Shared, hidden_effect, kind_code, map_file};
use crate::effect::EffectSummary;
use crate::layout::{Section, Tone, see};
use crate::pages::action::{change, reason};
use crate::problem::{Page, Problem};
use crate::session::lock;
use crate::staff::Staff;
use crate::{filters, words};

const PAGE_SIZE: u32 = 50;

#[derive(Default, Deserialize)]
#[serde(default)]
struct Fields {
    page: String,
    why: String,
}

#[derive(Template)]
#[template(path = "import/history.html")]
struct HistoryPage {
    imports: Vec<ImportView>,
    next_page: String,
}

#[derive(Template)]
#[template(path = "import/recorded.html")]
struct ImportPage {
    details: ImportDetails,
    needs_approval: bool,
    is_undo_pending: bool,
    /// The page of that request, if the person may open it.
    request: Option<String>,
    /// How to go on after the approval.
    next_step: Option<Message>,
    has_map: bool,
}

/// An import, and what its undo would change.
#[derive(Template)]
#[template(path = "import/details.html")]
pub(crate) struct ImportDetails {
    import: ImportView,
    undo: Option<UndoPreviewView>,
    planned_effect: Option<EffectSummary>,
    undo_effect: Option<EffectSummary>,
    hidden_effect: Message,
    as_of: Option<String>,
}

pub(super) fn routes() -> Router<Shared> {
    Router::new()
        .route("/imports", get(list))
        .route("/imports/{id}", get(show).post(undo))
        .route("/imports/{id}/map", get(map))
}

async fn list(staff: Staff, Query(Fields { page, .. }): Query<Fields>) -> Page {
    let request = v1::ListImportsRequest {
        limit: PAGE_SIZE,
        page,
        ..Default::default()
    };
    let listed = staff.client.call(&request).await?;
    let page = HistoryPage {
        imports: views(listed.imports),
        next_page: listed.next_page,
    };
    Ok(staff.page(Section::Import, &msg!(ui_imports_title), &page))
}

pub(super) async fn find(staff: &Staff, id: u64) -> Result<v1::Import, Problem> {
    staff
        .client
        .call(&v1::ListImportsRequest {
            id,
            ..Default::default()
        })
        .await?
        .imports
        .into_iter()
        .find(|it| it.id == id)
        .ok_or(Problem::NotFound)
}

fn may_import(staff: &Staff, import: &ImportView) -> bool {
    KINDS
        .iter()
        .any(|(kind, role)| kind_code(*kind) == import.file.kind.name() && staff.may(&[*role]))
}

async fn map(staff: Staff, State(shared): State<Shared>, Path(id): Path<u64>) -> Page {
    let import = ImportView::from(find(&staff, id).await?);
    match lock(&shared.maps).get(&id) {
        Some(map) if may_import(&staff, &import) => map_file(map, import.file.kind.name()),
        _ => Err(Problem::NotFound),
    }
}

async fn show(staff: Staff, State(shared): State<Shared>, Path(id): Path<u64>) -> Page {
    let import = find(&staff, id).await?;
    let pending_undo = import.pending_undo;
    let import = ImportView::from(import);
    let may_undo = may_import(&staff, &import);
    let is_waiting = import.state == ImportState::Pending
        || (import.state == ImportState::Open && import.answered.is_some());
    let has_map = may_undo && lock(&shared.maps).contains_key(&id);

    let page = ImportPage {
        next_step: is_waiting.then(|| msg!(ui_import_upload_again, file = import.file.name)),
        has_map,
        needs_approval: staff.four_eyes && import.file.kind == ImportKind::Loans,
        details: ImportDetails::read(&staff, import, may_undo).await?,
        is_undo_pending: pending_undo != 0,
        request: staff
            .may(&[v1::Role::Review])
            .then(|| change::path(pending_undo)),
    };
    Ok(staff.page(
        Section::Import,
        &msg!(ui_imports_one, id = id.to_string()),
        &page,
    ))
}

async fn undo(staff: Staff, Path(id): Path<u64>, Form(Fields { why, .. }): Form<Fields>) -> Page {
    let path = format!("/imports/{id}");
    let (tone, notice) = match reason(&staff, &why) {
        Err(problem) => (Tone::Refused, problem),
        Ok(why) => match staff
            .client
            .with_reason(&why)
            .call(&v1::UndoImportRequest { id })
            .await
        {
            Err(error) if error.pending_approval().is_some() => {
                return Ok(see(&path));
            }
            result => (
                Tone::Done,
                msg!(
                    ui_imports_undo_started,
                    state = ImportState::from(result?.state())
                ),
            ),
        },
    };
    Ok(staff.redirect(&path, tone, notice))
}

impl ImportDetails {
    pub(crate) async fn read(
        staff: &Staff,
        import: ImportView,
        previews_undo: bool,
    ) -> Result<Self, Problem> {
        let mut undo = None;
        let mut undo_effect = None;
        if previews_undo && import.can_undo {
            let mut preview = staff
                .client
                .call(&v1::PreviewUndoRequest { id: import.id })
                .await?;
            let warnings = EffectView::from(preview.effect.take().unwrap_or_default()).warnings;
            let view = undo.insert(UndoPreviewView::from(preview));
            let mut effect = EffectView::from(view.measures.as_deref().unwrap_or_default());
            effect.warnings = warnings;
            let effect = EffectSummary::new(effect, &staff.locale.zone);
            // The page itself says why measures are hidden.
            undo_effect = if view.measures.is_some() {
                Some(effect)
            } else {
                effect.beyond(|_| false)
            };
        }
        let planned = Some(&import.file.measures[..]).filter(|it| !it.is_empty());
        Ok(Self {
            planned_effect: planned.map(EffectSummary::of_changes),
            undo_effect,
            hidden_effect: hidden_effect(staff, import.file.kind.name()),
            as_of: import.file.as_of.map(|at| staff.locale.date(at)),
            import,
            undo,
        })
    }

    /// For a page that shows a request's effect itself.
    pub(crate) fn without_effects(self) -> Self {
        Self {
            planned_effect: None,
            undo_effect: None,
            ..self
        }
    }

    fn options(&self) -> Option<Message> {
        let file = &self.import.file;
        let term = |term: &str| msg!(ui_change_term, term);
        let parts = [
            self.as_of
                .as_deref()
                .map(|value| msg!(ui_change_field, field = "AS_OF", value)),
            file.applied_measure
                .map(|measure| msg!(ui_approval_applied, measure = words::measure(measure))),
            file.list
                .as_deref()
                .map(|value| msg!(ui_change_field, field = "LIST", value)),
            file.correction.then(|| term("CORRECTION")),
            file.backfill.then(|| term("BACKFILL")),
        ];
        words::details(parts)
    }

    fn events(&self) -> impl Iterator<Item = (Message, &ImportEventView)> {
        let ImportView {
            started,
            answered,
            undone,
            state,
            ..
        } = &self.import;
        let answer = if *state == ImportState::NotApproved {
            "NOT_APPROVED"
        } else {
            "APPROVED"
        };
        let events = [
            ("STARTED", Some(started)),
            (answer, answered.as_ref()),
            ("UNDONE", undone.as_ref()),
        ];
        events
            .into_iter()
            .filter_map(|(event, it)| Some((msg!(ui_imports_event, event), it?)))
    }
}
