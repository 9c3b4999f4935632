//! Receives files into memory, and keeps them for as long as their session lasts.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use askama::Template;
use axum::extract::multipart::MultipartError;
use axum::extract::{FromRequest as _, Multipart, Request, State};
use axum::http::StatusCode;
use axum::http::header::CONTENT_LENGTH;
use axum::response::{IntoResponse as _, Response};
use interlock_client::v1::Role;
use interlock_i18n::{Message, msg};
use interlock_import::{Kind, Map, NodeContext, Source};
use interlock_record::Country;
use interlock_tables::{Limits, decode, mask_identifiers};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, watch};
use tokio_stream::StreamExt as _;

use super::job::{Stage, Task, Upload};
use super::{PATIENCE, Shared, kind_code};
use crate::layout::{Section, see};
use crate::pages::download::MIB;
use crate::problem::{Page, Problem};
use crate::session::lock;
use crate::staff::Staff;
use crate::{filters, guard};

const MAX_FILE_MIB: usize = 32;
const MAX_MAP_BYTES: usize = 64 * 1024;
/// A file, its map and the rest of the form.
pub(super) const MAX_REQUEST_BYTES: usize = MAX_FILE_MIB * MIB + MAX_MAP_BYTES + 16 * 1024;
/// What a file may unpack to.
const LIMITS: Limits = Limits {
    bytes: 64 << 20,
    unpacked_bytes: 128 << 20,
    rows: 300_000,
    workbook_cells: 4_000_000,
};
/// What an upload counts as at least. This also limits the number of threads.
const MIN_RESERVED_BYTES: usize = 4 * MIB;
const MAX_UPLOADS_PER_SESSION: usize = 3;
const MAX_NAME_CHARS: usize = 80;
/// How long a browser may take to send a file.
const UPLOAD_TIMEOUT: Duration = Duration::from_secs(300);
pub(super) const KINDS: [(Kind, Role); 3] = [
    (Kind::Loans, Role::Flag),
    (Kind::Customers, Role::Watch),
    (Kind::Activity, Role::Apply),
];

/// A session's uploads, oldest first.
pub(super) struct Uploads {
    held: Mutex<Vec<Held>>,
    /// A file takes its slot before it arrives.
    slots: Arc<Semaphore>,
}

struct Held {
    upload: Arc<Upload>,
    _slot: OwnedSemaphorePermit,
    /// Dropping it stops the upload's work.
    _wanted: watch::Sender<()>,
}

/// Why a file was not taken.
#[derive(Debug, Clone, Copy)]
enum Refusal {
    Missing,
    TooLarge,
    TooMany,
    Busy,
    Broken,
    BadMap,
}

/// What the form has sent.
struct Received {
    kind: (Kind, Role),
    /// The file's name as it is shown.
    name: String,
    bytes: Vec<u8>,
    map: Map,
}

#[derive(Template)]
#[template(path = "import/upload.html")]
struct UploadPage<'a> {
    staff: &'a Staff,
    kinds: Vec<&'static str>,
    refusal: Option<Message>,
    /// Each with its state and that state's class.
    uploads: Vec<(Arc<Upload>, Message, &'static str)>,
}

pub(super) async fn form(staff: Staff) -> Page {
    staff.require(Section::Import.roles())?;
    Ok(page(&staff, None))
}

pub(super) async fn receive(staff: Staff, State(shared): State<Shared>, request: Request) -> Page {
    staff.require(Section::Import.roles())?;

    let uploads = staff.session.state::<Uploads>();
    let declared = guard::header(request.headers(), CONTENT_LENGTH).and_then(|it| it.parse().ok());
    let length = declared.unwrap_or(MAX_REQUEST_BYTES);
    let admit = || {
        if length > MAX_REQUEST_BYTES {
            return Err(Refusal::TooLarge);
        }
        let slot = uploads.slot().ok_or(Refusal::TooMany)?;
        let memory = shared.memory.reserve(length.max(MIN_RESERVED_BYTES));
        Ok((slot, memory.ok_or(Refusal::Busy)?))
    };
    let (slot, memory) = match admit() {
        Ok(admitted) => admitted,
        Err(refusal) => {
            tokio::spawn(tokio::time::timeout(UPLOAD_TIMEOUT, ignore_body(request)));
            return Ok(refusal.page(&staff));
        }
    };

    let Ok(parts) = Multipart::from_request(request, &()).await else {
        return Ok(Refusal::Missing.page(&staff));
    };
    let read = tokio::time::timeout(UPLOAD_TIMEOUT, read(parts, length, staff.country)).await;
    let Received {
        kind: (kind, role),
        name,
        bytes,
        map,
    } = match read.unwrap_or(Err(Refusal::Broken)) {
        Ok(file) => file,
        Err(refusal) => return Ok(refusal.page(&staff)),
    };
    staff.require(&[role])?;

    let (wanted, is_wanted) = watch::channel(());
    let node = NodeContext {
        country: staff.country,
        zone: staff.source.zone().clone().into(),
        has_counter: staff.uses_counter,
        keeps_lists: true,
    };
    let source = Source::bytes(&name, bytes, node).with_limits(LIMITS);

    let upload = Upload::new(shared, kind, name, (source, map), memory, is_wanted);
    lock(&uploads.held).push(Held {
        upload: upload.clone(),
        _slot: slot,
        _wanted: wanted,
    });
    upload
        .start(&staff, 0, Task::Inspect)
        .map_err(|_| Problem::NotFound)?;
    upload.settle(PATIENCE).await;
    Ok(see(&upload.path()))
}

async fn read(mut parts: Multipart, length: usize, country: Country) -> Result<Received, Refusal> {
    let mut map = Map::default();
    let mut kind = None;
    let mut name = None;
    let mut bytes = Vec::with_capacity(length);
    while let Some(mut part) = parts.next_field().await? {
        match part.name() {
            Some("kind") => {
                let code = part.text().await?;
                kind = KINDS.into_iter().find(|(kind, _)| kind_code(*kind) == code);
            }
            Some("file") if name.is_none() => {
                let masked = mask_identifiers(part.file_name().unwrap_or_default());
                name = Some(masked.chars().take(MAX_NAME_CHARS).collect());
                while let Some(chunk) = part.chunk().await? {
                    bytes.extend_from_slice(&chunk);
                }
            }
            Some("map") => {
                let mut bytes = Vec::new();
                while let Some(chunk) = part.chunk().await? {
                    bytes.extend_from_slice(&chunk);
                    if bytes.len() > MAX_MAP_BYTES {
                        return Err(Refusal::BadMap);
                    }
                }
                let text = decode(&bytes, country).or(Err(Refusal::BadMap))?;
                map = Map::parse("map", &text).or(Err(Refusal::BadMap))?;
            }
            _ => return Err(Refusal::Broken),
        }
    }

    match (kind, name) {
        _ if bytes.len() > MAX_FILE_MIB * MIB => Err(Refusal::TooLarge),
        (Some(kind), Some(name)) if !bytes.is_empty() => Ok(Received {
            kind,
            name,
            bytes,
            map,
        }),
        _ => Err(Refusal::Missing),
    }
}

/// A browser shows the refusal only if it can finish sending; otherwise it reports a lost connection.
async fn ignore_body(request: Request) {
    let mut chunks = request.into_body().into_data_stream();
    while let Some(Ok(_)) = chunks.next().await {}
}

fn page(staff: &Staff, refusal: Option<Message>) -> Response {
    let allowed = KINDS.into_iter().filter(|(kind, role)| {
        staff.may(&[*role]) && (staff.uses_counter || *kind != Kind::Activity)
    });
    let describe = |held: &Held| {
        let (state, class) = match &held.upload.state().stage {
            Stage::Working(_) => ("WORKING", ""),
            Stage::Unusable(_) => ("UNUSABLE", "error"),
            Stage::Checking(_) | Stage::Confirming(_) => ("CHECK", ""),
            Stage::Planned(..) => ("PLANNED", ""),
            Stage::Applied(summary) if summary.is_finished() => ("DONE", "done"),
            Stage::Applied(_) => ("PARTLY", "warning"),
        };
        (held.upload.clone(), msg!(ui_import_state, state), class)
    };
    let uploads = lock(&staff.session.state::<Uploads>().held)
        .iter()
        .rev()
        .map(describe)
        .collect();
    let kinds = allowed.map(|(kind, _)| kind_code(kind)).collect();
    staff.page(
        Section::Import,
        &msg!(ui_import_title),
        &UploadPage {
            staff,
            kinds,
            refusal,
            uploads,
        },
    )
}

impl Uploads {
    pub(super) fn find(&self, id: &str) -> Option<Arc<Upload>> {
        lock(&self.held)
            .iter()
            .find(|it| it.upload.id == id)
            .map(|it| it.upload.clone())
    }

    pub(super) fn discard(&self, id: &str) {
        lock(&self.held).retain(|it| it.upload.id != id);
    }

    /// Takes a slot, if necessary from the oldest upload with which nothing is left to do.
    fn slot(&self) -> Option<OwnedSemaphorePermit> {
        let mut held = lock(&self.held);
        let is_spent = |it: &Held| match &it.upload.state().stage {
            Stage::Applied(summary) => summary.is_finished() && summary.counts.refused == 0,
            stage => matches!(stage, Stage::Unusable(_)),
        };
        if self.slots.available_permits() == 0 {
            let oldest = held.iter().position(is_spent)?;
            held.remove(oldest);
        }
        self.slots.clone().try_acquire_owned().ok()
    }
}

impl Default for Uploads {
    fn default() -> Self {
        Self {
            held: Mutex::default(),
            slots: Arc::new(Semaphore::new(MAX_UPLOADS_PER_SESSION)),
        }
    }
}

impl Refusal {
    fn page(self, staff: &Staff) -> Response {
        let (status, message) = match self {
            Self::Missing => (
                StatusCode::UNPROCESSABLE_ENTITY,
                msg!(ui_import_refusal_missing),
            ),
            Self::TooLarge => (
                StatusCode::PAYLOAD_TOO_LARGE,
                msg!(ui_import_refusal_too_large, mib = MAX_FILE_MIB),
            ),
            Self::TooMany => (
                StatusCode::TOO_MANY_REQUESTS,
                msg!(ui_import_refusal_too_many, most = MAX_UPLOADS_PER_SESSION),
            ),
            Self::Busy => (
                StatusCode::SERVICE_UNAVAILABLE,
                msg!(ui_import_refusal_busy),
            ),
            Self::Broken => (StatusCode::BAD_REQUEST, msg!(ui_import_refusal_broken)),
            Self::BadMap => (
                StatusCode::UNPROCESSABLE_ENTITY,
                msg!(ui_import_refusal_bad_map),
            ),
        };
        (status, page(staff, Some(message))).into_response()
    }
}

impl From<MultipartError> for Refusal {
    fn from(error: MultipartError) -> Self {
        if error.status() == StatusCode::PAYLOAD_TOO_LARGE {
            Self::TooLarge
        } else {
            Self::Broken
        }
    }
}
