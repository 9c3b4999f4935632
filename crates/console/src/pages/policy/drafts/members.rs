//! What a charter says other than its policy and limits, in plain words for a draft's list of changes.

use interlock_client::explanation::duration;
use interlock_i18n::{Message, msg};
use interlock_record::PublicKey;
use interlock_rules::charter::{Charter, Feed, Member, Status};

use crate::locale::Locale;
use crate::pages::policy::table::{Row, Table};
use crate::words;

/// Members are labelled as in `base`, so that a draft cannot disguise one by renaming it.
pub(super) fn table(charter: &Charter, base: &Charter, locale: &Locale) -> Table {
    let mut rows = vec![
        Row::fact(msg!(ui_charter_name), text(&charter.name)),
        Row::fact(msg!(ui_charter_quorum), text(&charter.quorum.to_string())),
        Row::fact(
            msg!(ui_charter_pepper),
            [msg!(ui_charter_epoch, epoch = charter.pepper_epoch)],
        ),
    ];
    for (id, member) in &charter.members {
        let name = base.members.get(id).map(|it| it.name.as_str());
        let row = msg!(
            ui_charter_member,
            id,
            name = name.filter(|name| *name != id.as_str())
        );
        for (column, lines) in facts(member, locale) {
            rows.push(Row::fact(msg!(ui_policy_topic, row, column), lines));
        }
    }
    Table::facts("members", msg!(ui_nav_consortium), rows)
}

fn facts(member: &Member, locale: &Locale) -> Vec<(Message, Vec<Message>)> {
    // No `..`, so that a new field does not compile until it is worded here.
    let Member {
        name,
        group,
        contact,
        borrower_contact,
        address,
        status,
        governance_key,
        recovery_key,
        feeds,
    } = member;

    let status = match status {
        Status::Active => msg!(ui_charter_active),
        Status::Suspended => msg!(ui_charter_suspended),
        Status::Removed => msg!(ui_charter_removed),
    };
    let key = |key: Option<&PublicKey>| text(&key.map_or_default(ToString::to_string));
    let mut facts = vec![
        (msg!(ui_charter_status), vec![status]),
        (msg!(ui_charter_member_name), text(name)),
        (msg!(ui_charter_group), text(group)),
        (msg!(report_contact), text(contact)),
        (
            msg!(ui_charter_borrower_contact),
            text(borrower_contact.as_deref().unwrap_or_default()),
        ),
        (msg!(ui_charter_address), text(address)),
        (
            msg!(ui_charter_governance_key),
            key(governance_key.as_ref()),
        ),
        (msg!(ui_charter_recovery_key), key(recovery_key.as_ref())),
    ];
    facts.extend(
        feeds
            .iter()
            .map(|(number, it)| (msg!(ui_charter_feed, number), feed(it, locale))),
    );
    facts
}

fn feed(feed: &Feed, locale: &Locale) -> Vec<Message> {
    let Feed {
        key,
        quota,
        allowance,
        last,
        trustee,
    } = feed;

    let quota = quota.map_or_else(
        || msg!(ui_charter_no_quota),
        |it| {
            msg!(
                ui_charter_quota,
                flags = words::number(it.flags),
                period = duration(it.window)
            )
        },
    );
    let allowance = allowance.map(|it| {
        let from = locale.time(it.from);
        let until = locale.time(it.until);
        msg!(
            ui_charter_allowance,
            flags = words::number(it.flags),
            from,
            until
        )
    });

    let lines = [
        last.map(|it| msg!(ui_charter_feed_ends, sequence = it.sequence)),
        trustee.map(|member| msg!(ui_charter_trustee, member)),
        Some(quota),
        allowance,
        Some(msg!(ui_charter_feed_key, key)),
    ];
    lines.into_iter().flatten().collect()
}

fn text(value: &str) -> Vec<Message> {
    if value.is_empty() {
        Vec::new()
    } else {
        vec![Message::verbatim(value)]
    }
}
