//! Import: upload a table, confirm how it is read, see the plan, apply it.
//!
//! `upload` receives a file and `job` works on it in the background. The handlers here only start
//! that work and show its state.

mod answers;
mod causes;
mod check;
mod decision;
mod entries;
pub(super) mod history;
mod job;
mod plan;
mod summary;
mod upload;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use askama::Template;
use axum::extract::{DefaultBodyLimit, Path, State};
use axum::http::StatusCode;
use axum::response::{IntoResponse as _, Redirect, Response};
use axum::routing::{get, post};
use axum::{Form, Router};
use interlock_i18n::{Message, msg};
use interlock_import::{Error, Kind, Map, Progress, field_label as field};
use serde::Deserialize;
use tokio::sync::Semaphore;

use self::answers::Fields;
use self::job::{Stage, Task, Upload};
use self::upload::Uploads;
use super::download::{CSV, Download, MIB, Memory, attachment};
use crate::filters;
use crate::layout::{Section, Tone, see};
use crate::problem::{Page, Problem};
use crate::session::lock;
use crate::staff::Staff;

/// The memory for all sessions' files, plans and refused rows.
const MAX_MEMORY_BYTES: usize = 512 * MIB;
/// How many files are parsed at once. Each needs further memory meanwhile, within `upload::LIMITS`.
const MAX_PARSING: usize = 2;
/// How many maps are kept for imports that need approval.
const MAX_KEPT_MAPS: usize = 32;
/// How long a request waits for its work, so that a small file needs no progress page.
const PATIENCE: Duration = Duration::from_secs(1);

/// What all sessions' imports share.
#[derive(Clone)]
struct Shared {
    memory: Memory,
    parsers: Arc<Semaphore>,
    /// By the import's id. An approval may come after the session that had the map has ended.
    maps: Arc<Mutex<BTreeMap<u64, Arc<Map>>>>,
}

/// The frame of an upload's pages.
#[derive(Template)]
#[template(path = "import/frame.html")]
struct Frame<'a> {
    upload: &'a Upload,
    /// Which of the three steps is shown, from 0.
    step: usize,
    body: String,
}

#[derive(Template)]
#[template(path = "import/working.html")]
struct Working<'a> {
    path: &'a str,
    bar: Bar,
}

#[derive(Template)]
#[template(path = "import/bar.html")]
struct Bar {
    label: Message,
    percent: Option<u64>,
}

#[derive(Template)]
#[template(path = "import/unusable.html")]
struct Unusable<'a> {
    causes: &'a [Message],
}

/// The state that a form was rendered from.
#[derive(Deserialize)]
struct Seen {
    version: u64,
    /// The reason for applying a plan.
    #[serde(default)]
    why: String,
}

pub(super) fn routes() -> Router {
    let shared = Shared {
        memory: Memory::new(MAX_MEMORY_BYTES),
        parsers: Arc::new(Semaphore::new(MAX_PARSING)),
        maps: Arc::default(),
    };
    let receive = post(upload::receive).layer(DefaultBodyLimit::max(upload::MAX_REQUEST_BYTES));
    Router::new()
        .route("/import", receive.get(upload::form))
        .route("/import/{id}", get(show))
        .route("/import/{id}/check", get(edit).post(submit))
        .route("/import/{id}/progress", get(progress))
        .route("/import/{id}/apply", post(apply))
        .route("/import/{id}/continue", post(resume))
        .route("/import/{id}/refused", get(refused))
        .route("/import/{id}/map", get(map))
        .route("/import/{id}/discard", post(discard))
        .merge(history::routes())
        .with_state(shared)
}

/// Why the preview of an import of this kind has no measures.
fn hidden_effect(staff: &Staff, kind: &str) -> Message {
    if staff.uses_counter && kind == kind_code(Kind::Activity) {
        msg!(ui_import_effect_counter)
    } else {
        msg!(ui_import_effect_unknown)
    }
}

async fn show(staff: Staff, Path(id): Path<String>) -> Page {
    let upload = find(&staff, &id)?;
    let state = upload.state();
    let render = &staff.locale;
    let (step, body) = match &state.stage {
        Stage::Working(progress) => {
            let working = Working {
                path: &upload.path(),
                bar: Bar::new(*progress),
            };
            (progress.stage as usize, render.render(&working))
        }
        Stage::Unusable(causes) => (0, render.render(&Unusable { causes })),
        Stage::Checking(_) | Stage::Confirming(_) => (0, check::render(&staff, &upload, &state)),
        Stage::Planned(summary, _) => {
            let decision = match &summary.pending {
                Some((import, _)) => decision::Decision::of(&staff, *import).await?,
                None => None,
            };
            (
                1,
                summary::render(&staff, &upload, &state, summary, decision),
            )
        }
        Stage::Applied(summary) => (2, summary::render(&staff, &upload, &state, summary, None)),
    };
    Ok(frame(&staff, &upload, step, body))
}

async fn edit(staff: Staff, Path(id): Path<String>) -> Page {
    let upload = find(&staff, &id)?;
    let state = upload.state();
    Ok(match state.stage {
        Stage::Planned(..) | Stage::Applied(_) => {
            frame(&staff, &upload, 0, check::render(&staff, &upload, &state))
        }
        _ => see(&upload.path()),
    })
}

async fn progress(staff: Staff, Path(id): Path<String>) -> Response {
    let Ok(upload) = find(&staff, &id) else {
        return [("x-location", "/import")].into_response();
    };
    match upload.state().stage {
        Stage::Working(progress) => {
            // Or the idle timeout would end an import that somebody is watching.
            staff.session.touch();
            staff.fragment(&Bar::new(progress))
        }
        _ => [("x-location", upload.path())].into_response(),
    }
}

async fn submit(staff: Staff, Path(id): Path<String>, Form(fields): Form<Fields>) -> Page {
    let version = fields.get("version").parse().unwrap_or_default();
    start(&staff, &id, version, Task::Submit(fields)).await
}

async fn apply(staff: Staff, Path(id): Path<String>, Form(seen): Form<Seen>) -> Page {
    match super::action::reason(&staff, &seen.why) {
        Ok(why) => start(&staff, &id, seen.version, Task::Apply(why)).await,
        Err(problem) => Ok(staff.redirect(&find(&staff, &id)?.path(), Tone::Refused, problem)),
    }
}

async fn resume(staff: Staff, Path(id): Path<String>, Form(seen): Form<Seen>) -> Page {
    start(&staff, &id, seen.version, Task::Plan).await
}

async fn start(staff: &Staff, id: &str, version: u64, task: Task) -> Page {
    let upload = find(staff, id)?;
    let is_outdated = upload.start(staff, version, task).is_err();
    upload.settle(PATIENCE).await;
    Ok(if is_outdated {
        staff.redirect(
            &upload.path(),
            Tone::Refused,
            msg!(ui_import_problem, problem = "OUTDATED"),
        )
    } else {
        see(&upload.path())
    })
}

async fn refused(staff: Staff, State(shared): State<Shared>, Path(id): Path<String>) -> Page {
    let upload = find(&staff, &id)?;

    let parser = shared.parsers.acquire_owned().await;
    let locale = staff.locale.clone();
    let path = upload.path();
    let mut file = Download::new(&shared.memory, MAX_MEMORY_BYTES);
    let written = tokio::task::spawn_blocking(move || {
        let _parser = parser;
        let word = |cause: &_| causes::in_zone(cause, &locale.zone).text(locale.language);
        let written = upload.with_input(|input| input.write_refused(&mut file, word))?;
        Some(written.map(|()| file))
    });
    match written.await {
        Ok(Some(Ok(file))) => Ok(file.send("refused-rows.csv", CSV)),
        Ok(None) => Ok(see(&path)),
        Ok(Some(Err(Error::Write(_)))) => Err(Problem::Other(
            StatusCode::SERVICE_UNAVAILABLE,
            msg!(ui_import_refusal_busy),
        )),
        _ => Err(failed()),
    }
}

/// The map that was last confirmed, as a file for the next upload.
async fn map(staff: Staff, Path(id): Path<String>) -> Page {
    let upload = find(&staff, &id)?;
    map_file(&upload.state().map, kind_code(upload.kind))
}

fn map_file(map: &Map, kind: &str) -> Page {
    let saved = map.save("map", "").map_err(|_| failed())?;
    let name = format!("{}-map.toml", kind.to_lowercase());
    Ok(attachment(&name, "application/toml", saved.text))
}

fn failed() -> Problem {
    Problem::Other(
        StatusCode::INTERNAL_SERVER_ERROR,
        msg!(ui_import_problem, problem = "FAILED"),
    )
}

async fn discard(staff: Staff, Path(id): Path<String>) -> Redirect {
    staff.session.state::<Uploads>().discard(&id);
    Redirect::to("/import")
}

fn find(staff: &Staff, id: &str) -> Result<Arc<Upload>, Problem> {
    let gone = || Problem::Other(StatusCode::NOT_FOUND, msg!(ui_import_refusal_gone));
    staff.session.state::<Uploads>().find(id).ok_or_else(gone)
}

fn frame(staff: &Staff, upload: &Upload, step: usize, body: String) -> Response {
    staff.page(
        Section::Import,
        &msg!(ui_import_title),
        &Frame { upload, step, body },
    )
}

/// A kind's name in forms and in the catalogue.
const fn kind_code(kind: Kind) -> &'static str {
    match kind {
        Kind::Loans => "LOANS",
        Kind::Customers => "CUSTOMERS",
        Kind::Activity => "ACTIVITY",
    }
}

impl Shared {
    fn keep_map(&self, import: u64, map: Arc<Map>) {
        let mut maps = lock(&self.maps);
        if map.is_confirmed() {
            maps.insert(import, map);
        }
        if maps.len() > MAX_KEPT_MAPS {
            maps.pop_first();
        }
    }
}

impl Bar {
    fn new(Progress { stage, done, total }: Progress) -> Self {
        let stage = ["READING", "PLANNING", "APPLYING"][stage as usize];
        Self {
            label: msg!(ui_import_stage, stage),
            percent: (done * 100).checked_div(total),
        }
    }
}
