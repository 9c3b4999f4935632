//! The page of one draft: what it changes, whom it affects, who must still sign, and what to run next.

use askama::Template;
use axum::extract::Path;
use axum::http::{StatusCode, Uri};
use interlock_client::view::time;
use interlock_client::{Error, Time, v1};
use interlock_i18n::{Message, msg};
use interlock_record::hex;
use interlock_rules::charter::{Charter, KeyChange};

use super::effect::DraftEffect;
use super::{DraftSummary, members, stage, unreachable_members};
use crate::layout::Section;
use crate::locale::Locale;
use crate::pages::policy::warnings::Warnings;
use crate::pages::policy::{Changes, preview, table, wording};
use crate::problem::{self, Page, Problem};
use crate::staff::Staff;
use crate::{filters, words};

#[derive(Template)]
#[template(path = "policy/draft.html")]
struct DraftPage {
    summary: DraftSummary,
    dates: Message,
    cautions: Vec<Message>,
    warnings: Warnings,
    changes: Changes,
    keys: Vec<KeyChange>,
    /// Only on request, because it can take minutes. An error says why there are no figures.
    effect: Option<Result<DraftEffect, Message>>,
    quorums: Vec<Quorum>,
    signature_notes: Vec<Message>,
    commands: Vec<(Message, String)>,
    hash: String,
}

struct Quorum {
    title: Message,
    signed: Message,
    missing: Message,
}

pub(crate) async fn show(
    staff: Staff,
    uri: Uri,
    Path((proposer, hash)): Path<(String, String)>,
) -> Page {
    staff.require(Section::Policy.roles())?;
    let listed = staff.client.call(&v1::ListDraftsRequest {}).await?;
    let charters = staff.client.verified_charters().await?;

    let closed = || Problem::Other(StatusCode::NOT_FOUND, msg!(ui_draft_closed));
    let draft = listed
        .drafts
        .iter()
        .find(|it| it.proposer == proposer && hex(&it.hash) == hash)
        .ok_or_else(closed)?;
    let next = Charter::parse("the draft", &String::from_utf8_lossy(&draft.document))
        .map_err(|error| Error::InvalidResponse(error.to_string()))?;
    let base: &Charter = charters.newest();
    if next.previous != Some(base.id()) {
        return Err(closed());
    }

    let effect = if !staff.may(preview::ROLES) {
        Some(Err(msg!(ui_draft_needs_role)))
    } else if uri.query() == Some("effect=1") {
        Some(effect(&staff, &next).await)
    } else {
        None
    };

    let [from, until] =
        [next.effective_from, time(draft.expires_at)].map(|at| staff.locale.time(at));
    let mut cautions = cautions(base, &next, staff.source.as_of, &staff.locale);
    cautions.extend((!draft.signed_rivals.is_empty()).then(|| msg!(ui_draft_signed_rival)));
    let signature_notes = [
        (!draft.own).then(|| msg!(ui_draft_signers_reported)),
        unreachable_members(&staff, &listed),
    ];
    let late = if next.is_late(base, staff.source.as_of) {
        " --late"
    } else {
        ""
    };

    let page = DraftPage {
        summary: DraftSummary::new(&staff, draft),
        dates: msg!(ui_draft_dates, from, until),
        cautions,
        warnings: Warnings::new(next.policy_warnings()).with_gaps(next.protection_gaps()),
        changes: changes(base, &next, &staff.locale),
        keys: base.changes_to(&next),
        effect,
        quorums: quorums(&staff, &draft.quorums),
        signature_notes: signature_notes.into_iter().flatten().collect(),
        commands: stage::commands(draft, &staff.source.member, late),
        hash,
    };
    Ok(staff.page(Section::Policy, &page.summary.title, &page))
}

async fn effect(staff: &Staff, draft: &Charter) -> Result<DraftEffect, Message> {
    let review = staff
        .client
        .review_charter(draft.text.clone(), |_| ())
        .await;
    review
        .map(|it| DraftEffect::new(staff, it))
        .map_err(|error| msg!(ui_draft_review_failed, why = problem::describe(&error)))
}

pub(super) fn changes(base: &Charter, next: &Charter, locale: &Locale) -> Changes {
    let tables = |charter: &Charter| {
        let mut tables = vec![members::table(charter, base, locale)];
        tables.extend(wording::tables(&charter.policy, charter));
        tables
    };
    Changes {
        changes: table::changes(&tables(base), &tables(next)),
        headings: [
            msg!(ui_draft_base, version = base.version),
            msg!(ui_draft_proposed),
        ],
    }
}

/// What a draft does that its list of changes does not show.
pub(super) fn cautions(base: &Charter, next: &Charter, now: Time, locale: &Locale) -> Vec<Message> {
    let schedule = if next.effective_from <= base.effective_from {
        next.effective_from
            .map(|at| msg!(ui_draft_supersedes, date = locale.time(at)))
    } else {
        let pending = base.effective_from.filter(|at| *at > now);
        pending.map(|at| {
            msg!(
                ui_draft_follows,
                version = base.version,
                date = locale.time(at)
            )
        })
    };
    let cautions = [
        next.is_late(base, now).then(|| msg!(ui_draft_late)),
        (next.pepper_epoch > base.pepper_epoch && next.is_too_soon_for_pepper(now))
            .then(|| msg!(ui_draft_early_pepper)),
        schedule,
        (!next.resolves.is_empty()).then(|| msg!(ui_draft_resolves)),
        (next.rules > base.rules).then(|| msg!(ui_draft_newer_rules, rules = next.rules)),
    ];
    cautions.into_iter().flatten().collect()
}

/// The two quorums are shown as one unless the draft changes who must sign.
fn quorums(staff: &Staff, quorums: &[v1::CharterQuorum]) -> Vec<Quorum> {
    let mut distinct = quorums.to_vec();
    distinct.dedup_by_key(|it| v1::CharterQuorum {
        of_version: 0,
        ..it.clone()
    });
    // A member without affiliates is a group that has the member's id.
    let groups = |groups: &[String]| {
        staff
            .member_names(groups)
            .unwrap_or_else(|| msg!(ui_draft_nobody))
    };
    let quorum = |it: &v1::CharterQuorum| Quorum {
        title: msg!(
            ui_draft_quorum,
            signed = words::number(it.signed_groups.len()),
            needed = it.needed,
            version = (distinct.len() > 1).then_some(it.of_version)
        ),
        signed: groups(&it.signed_groups),
        missing: groups(&it.missing_groups),
    };
    distinct.iter().map(quorum).collect()
}
