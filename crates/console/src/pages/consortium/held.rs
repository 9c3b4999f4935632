//! The records that the breaker holds, and accepting their flags.

use std::collections::BTreeSet;

use askama::Template;
use axum::extract::{Form, Path};
use axum::http::Uri;
use interlock_client::v1::{self, Role};
use interlock_client::view::HeldView;
use interlock_i18n::{Message, msg};
use interlock_record::FeedId;
use interlock_rules::charter::Charter;
use serde::Deserialize;

use crate::effect::EffectSummary;
use crate::layout::{Section, Tone};
use crate::pages::action::{self, Request};
use crate::problem::{Page, Problem};
use crate::staff::Staff;
use crate::{filters, session, words};

const PAGE_SIZE: u32 = 20;

#[derive(Template)]
#[template(path = "consortium/held.html")]
pub(super) struct Held {
    rows: Vec<Row>,
    may_govern: bool,
    is_first_page: bool,
    next_page: String,
}

struct Row {
    record: HeldView,
    member: String,
    accepted_by: Option<Message>,
    /// How many more groups must accept it.
    missing: usize,
    standing: Standing,
}

/// What this member can do about a record.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Standing {
    Open,
    Counts,
    OwnGroup,
    AcceptedHere,
}

#[derive(Template)]
#[template(path = "consortium/accept.html")]
struct AcceptPage {
    row: Row,
    effect: Option<EffectSummary>,
    key: String,
}

#[derive(Deserialize)]
pub(super) struct Acceptance {
    /// Makes a repeated submission harmless.
    key: String,
    #[serde(default)]
    why: String,
}

/// A record's member, feed and sequence number.
type Place = Path<(String, u32, u64)>;

impl Held {
    pub(super) async fn load(
        staff: &Staff,
        charter: &Charter,
        page_token: String,
    ) -> Result<Self, Problem> {
        let is_first_page = page_token.is_empty();
        let request = v1::ListHeldRequest {
            limit: PAGE_SIZE,
            page_token,
            ..Default::default()
        };
        let page = staff.client.list_held(request).await?;
        Ok(Self {
            rows: page
                .records
                .into_iter()
                .map(|record| Row::new(staff, charter, record))
                .collect(),
            may_govern: staff.may(&[Role::Govern]),
            is_first_page,
            next_page: page.next_page,
        })
    }
}

impl Row {
    fn new(staff: &Staff, charter: &Charter, record: HeldView) -> Self {
        let group = |member: &str| charter.group_of(member.parse().ok()?);
        let issuer = record.feed.split('/').next().unwrap_or_default();
        let mut groups: BTreeSet<_> = record.released_by.iter().map(|it| group(it)).collect();
        groups.remove(&group(issuer));
        let missing = (record.needed as usize).saturating_sub(groups.len());
        let own = group(&staff.source.member);
        let standing = match missing {
            0 => Standing::Counts,
            _ if own == group(issuer) => Standing::OwnGroup,
            _ if groups.contains(&own) => Standing::AcceptedHere,
            _ => Standing::Open,
        };

        Self {
            member: staff.member_name(issuer).to_owned(),
            accepted_by: staff.member_names(&record.released_by),
            record,
            missing,
            standing,
        }
    }

    async fn find(
        staff: &Staff,
        Path((member, number, sequence)): &Place,
    ) -> Result<Self, Problem> {
        staff.require(&[Role::Govern])?;
        let member = member.parse().map_err(|_| Problem::NotFound)?;
        let feed = FeedId::new(member, *number);
        let client = &staff.client;
        let (record, charters) = tokio::try_join!(
            client.held_record(feed, *sequence),
            client.verified_charters()
        )?;
        Ok(Self::new(
            staff,
            charters.newest(),
            record.ok_or(Problem::NotFound)?,
        ))
    }

    fn reasons(&self) -> Option<Message> {
        let counts = self.record.reasons.iter().map(|(reason, count)| {
            msg!(ui_import_pair, name = words::reason(reason), value = count)
        });
        Message::list(counts, msg!(separator_semicolon))
    }

    /// Why this member cannot accept it.
    fn obstacle(&self) -> Option<Message> {
        match self.standing {
            Standing::Open => None,
            Standing::Counts => Some(msg!(ui_held_counts_already)),
            Standing::OwnGroup => Some(msg!(ui_held_own)),
            Standing::AcceptedHere => Some(msg!(ui_held_accepted_here)),
        }
    }
}

/// Says what accepting does.
pub(super) async fn confirm(staff: Staff, place: Place) -> Page {
    let row = Row::find(&staff, &place).await?;
    let Path((member, feed, sequence)) = place;
    let release = Some(v1::ReleaseRequest {
        member,
        feed,
        sequence,
        ..Default::default()
    });
    let action = v1::PreviewActionRequest {
        release,
        ..Default::default()
    };
    // Before the last acceptance, "no measure changes" would be true but misleading.
    let effect = if row.missing == 1 {
        Some(EffectSummary::preview(&staff.client, action, &staff.locale.zone).await)
    } else {
        None
    };
    let page = AcceptPage {
        row,
        effect,
        key: session::secret(),
    };
    Ok(staff.page(Section::Consortium, &msg!(ui_held_accept), &page))
}

pub(super) async fn accept(
    staff: Staff,
    uri: Uri,
    place: Place,
    Form(form): Form<Acceptance>,
) -> Page {
    let row = Row::find(&staff, &place).await?;
    if let Some(obstacle) = row.obstacle() {
        return Ok(staff.redirect("/consortium", Tone::Warning, obstacle));
    }
    let why = match action::reason(&staff, &form.why) {
        Ok(why) => why,
        Err(error) => return Ok(staff.redirect(uri.path(), Tone::Refused, error)),
    };
    let Path((member, feed, sequence)) = place;
    let request = v1::ReleaseRequest {
        member,
        feed,
        sequence,
        idempotency_key: form.key,
    };
    let notice = match row.missing - 1 {
        0 => msg!(ui_held_done_counts, member = row.member),
        count => msg!(ui_held_done_waits, member = row.member, count),
    };
    let (tone, notice) = Request::Release(request, notice).send(&staff, &why).await?;
    Ok(staff.redirect("/consortium", tone, notice))
}
