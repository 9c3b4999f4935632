//! The preview of a proposed policy: what changes, and for how many.

use askama::Template;
use axum::extract::Multipart;
use axum::extract::multipart::MultipartError;
use axum::http::{StatusCode, Uri};
use axum::response::IntoResponse as _;
use interlock_client::v1::{DiagnosticCode, Role};
use interlock_i18n::{Message, msg};
use interlock_rules::charter::Charter;
use interlock_rules::limits::MAX_POLICY_BYTES;
use interlock_rules::policy::{self, Policy};
use interlock_rules::text::{FileError, parse_toml};
use toml_edit::{DocumentMut, Item};

use super::drafts::effect::caveats;
use super::moves::{Exception, Moves, Population};
use super::warnings::Warnings;
use super::{Changes, mistakes, table, wording};
use crate::layout::Section;
use crate::pages::download::attachment;
use crate::problem::{self, Page, Problem};
use crate::staff::Staff;
use crate::{filters, words};

pub(super) const ROLES: &[Role] = &[Role::Review, Role::Govern];
/// The text with two-byte line ends, a file, and the form's own bytes.
pub(super) const MAX_FORM_BYTES: usize = 4 * MAX_POLICY_BYTES;
/// The lines shown on each side of a mistake.
const CONTEXT_LINES: u32 = 2;
/// The characters shown of each of them.
const MAX_LINE_CHARS: usize = 160;

#[derive(Template)]
#[template(path = "policy/preview.html")]
struct PreviewPage {
    text: String,
    mistake: Option<Mistake>,
    outcome: Option<Outcome>,
}

/// Why there is no preview.
#[derive(Debug)]
pub(super) struct Mistake {
    pub title: Message,
    /// The parser's error, whose message is in English.
    pub detail: Option<Box<FileError>>,
    pub line: u32,
    /// Numbered lines around it.
    pub excerpt: Vec<(u32, String)>,
}

struct Outcome {
    evaluated: Message,
    is_degraded: bool,
    caveats: Vec<Message>,
    groups: Vec<Moves>,
    changes: Changes,
    warnings: Warnings,
}

pub(super) async fn form(staff: Staff) -> Page {
    staff.require(ROLES)?;
    let charters = staff.client.verified_charters().await?;
    let text = policy_text(charters.at(staff.source.as_of));
    let page = PreviewPage {
        text,
        mistake: None,
        outcome: None,
    };
    Ok(staff.page(Section::Policy, &msg!(ui_policy_preview_title), &page))
}

pub(super) async fn evaluate(staff: Staff, uri: Uri, form: Multipart) -> Page {
    staff.require(ROLES)?;
    let (text, file) = fields(form).await.map_err(|error| match error.status() {
        status @ StatusCode::PAYLOAD_TOO_LARGE => Problem::Other(status, too_large()),
        status => Problem::Other(status, msg!(ui_problem_bad_request)),
    })?;

    let (text, outcome) = match file.map(String::from_utf8) {
        Some(Err(_)) => (text, Err(msg!(ui_policy_error_encoding).into())),
        file => {
            let text = file.and_then(Result::ok).unwrap_or(text);
            let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
            if uri.query() == Some("download") {
                return Ok(attachment("policy.toml", "application/toml", text));
            }
            let outcome = Outcome::of(&staff, &text).await;
            (text, outcome)
        }
    };

    let (status, mistake, outcome) = match outcome {
        Ok(outcome) => (StatusCode::OK, None, Some(outcome)),
        Err(mistake) => (StatusCode::UNPROCESSABLE_ENTITY, Some(mistake), None),
    };
    let page = PreviewPage {
        text,
        mistake,
        outcome,
    };
    Ok((
        status,
        staff.page(Section::Policy, &msg!(ui_policy_preview_title), &page),
    )
        .into_response())
}

/// The text, and the file if one was chosen.
async fn fields(mut form: Multipart) -> Result<(String, Option<Vec<u8>>), MultipartError> {
    let mut text = String::new();
    let mut file = None;
    while let Some(field) = form.next_field().await? {
        match field.name() {
            Some("text") => text = field.text().await?,
            Some("file") if field.file_name().is_some_and(|name| !name.is_empty()) => {
                file = Some(field.bytes().await?.into());
            }
            _ => {}
        }
    }
    Ok((text, file))
}

/// The charter's policy as a file of its own, with its comments.
pub(super) fn policy_text(charter: &Charter) -> String {
    let mut document: DocumentMut = charter.text.parse().expect("a parsed charter is TOML");
    let policy = document
        .remove("policy")
        .map(Item::into_table)
        .and_then(Result::ok);
    let mut policy = policy.expect("a parsed charter has a policy table");
    policy.set_dotted(false);
    policy.decor_mut().clear();
    DocumentMut::from(policy)
        .to_string()
        .trim_start()
        .to_owned()
}

pub(super) fn parse(text: &str) -> Result<Policy, Mistake> {
    if text.trim().is_empty() {
        return Err(msg!(ui_policy_error_empty).into());
    }
    if text.len() > MAX_POLICY_BYTES {
        return Err(too_large().into());
    }
    let policy = Policy::from_toml("policy", text).map_err(|error| Mistake::at(text, error))?;
    if policy.groups.is_empty() {
        return Ok(policy);
    }
    // The node refuses this too, but without the line.
    let found = parse_toml("policy", text, |table| {
        Err::<(), _>(table.require("groups")?.key_error(""))
    });
    let mistake = Mistake::at(text, found.expect_err("the closure always fails"));
    Err(Mistake {
        title: msg!(ui_policy_error_groups, line = mistake.line),
        detail: None,
        ..mistake
    })
}

fn too_large() -> Message {
    msg!(ui_policy_error_large, size = MAX_POLICY_BYTES / 1_024)
}

impl Outcome {
    /// A failed call is a mistake too, so that the form keeps what the person wrote.
    async fn of(staff: &Staff, text: &str) -> Result<Self, Mistake> {
        let proposed = parse(text)?;
        let warnings = Warnings::new(policy::warnings::warnings(&proposed));

        let client = &staff.client;
        let (charters, effect) = tokio::try_join!(
            client.verified_charters(),
            client.policy_effect(text.to_owned(), |_| ())
        )
        .map_err(|error| problem::describe(&error))?;
        let preview = effect.preview;
        let at = preview.at.unwrap_or(staff.source.as_of);
        let current = charters.at(at);
        let changes = table::changes(
            &wording::tables(&current.policy, current),
            &wording::tables(&charters.newest().adopt(proposed), current),
        );
        let unaffected = preview
            .subjects
            .saturating_sub(preview.borrowers.iter().map(|it| it.count).sum());

        let mut groups = vec![Moves::new(
            msg!(ui_policy_borrowers),
            Population::Borrowers,
            preview.borrowers,
            [(Exception::Kept, effect.borrowers_kept)],
        )];
        let mut codes = effect.caveats.iter().flat_map(|it| &it.message_diagnostic);
        if codes.all(|it| it.code != DiagnosticCode::ReviewNoCustomers) {
            groups.push(Moves::new(
                msg!(ui_policy_customers),
                Population::Customers(staff),
                preview.customers,
                [(Exception::Kept, effect.customers_kept)],
            ));
        }
        Ok(Self {
            evaluated: msg!(
                ui_policy_evaluated,
                count = words::number(preview.subjects),
                unaffected = words::number(unaffected),
                time = staff.locale.time(at)
            ),
            is_degraded: !preview.readiness.ready,
            caveats: caveats(&effect.caveats, &staff.locale.zone),
            groups,
            changes: Changes {
                changes,
                headings: [msg!(ui_policy_now), msg!(ui_policy_proposed)],
            },
            warnings,
        })
    }
}

impl Mistake {
    fn at(text: &str, error: FileError) -> Self {
        let line = error.line;
        let near = (1..)
            .zip(text.lines())
            .filter(|(number, _)| line.abs_diff(*number) <= CONTEXT_LINES);
        let excerpt =
            near.map(|(number, text)| (number, text.chars().take(MAX_LINE_CHARS).collect()));
        Self {
            title: msg!(ui_policy_error_line, line),
            detail: Some(Box::new(error)),
            line,
            excerpt: excerpt.collect(),
        }
    }
}

impl From<Message> for Mistake {
    fn from(title: Message) -> Self {
        Self {
            title,
            detail: None,
            line: 0,
            excerpt: Vec::new(),
        }
    }
}
