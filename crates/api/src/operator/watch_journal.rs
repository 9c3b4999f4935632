//! `WatchJournal`: every journal entry from a cursor on, without end, with its details in JSON.

use std::sync::Arc;

use interlock_engine::ledger::Result;
use interlock_engine::replica::{
    DecidedMeasure, EntryFilter, JournalEntry, JournalEvent, JournalPage, event_names_lender,
};
use interlock_wire::{Violations, timestamp, v1};
use serde_json::{Value, json};
use tonic::Status;

use crate::queries::journal_stream::{
    Cursor, Heartbeat, JournalRange, MAX_WAITING, Messages, check_resumable, check_retained, floor,
    last_before, send_journal_while, stream,
};
use crate::{ReadContext, read_for_stream, requests};

/// The messages for a client.
///
/// # Errors
/// For a cursor that the client cannot go on from, or a wrong field.
pub(super) async fn watch_journal(
    context: &ReadContext,
    request: v1::WatchJournalRequest,
) -> Result<Messages<v1::WatchJournalResponse>, Status> {
    let end = context.journal_end();
    let mut violations = Violations::default();
    let since = requests::optional_time("since", request.since.as_ref(), &mut violations);
    let has_known_kind = JournalEvent::names().any(|name| request.kinds.contains(&name));
    // An empty list is the right answer to a query, but a stream would look healthy and drop every entry.
    if !request.until_now && !request.kinds.is_empty() && !has_known_kind {
        violations.add("kinds", "expected at least one known kind of entry, such as DECISION_EFFECTIVE, or an empty list for all");
    }
    let since = violations.finish(since)?;
    let resumed = Cursor::read(&request.cursor, &context.store, end)?;
    let after = match (resumed, since) {
        (None, None) => 0,
        (None, Some(since)) => last_before(context, since).await?,
        (Some(cursor), _) => cursor.number,
    };

    let skipped = if request.latest == 0 {
        0
    } else {
        end.saturating_sub(request.latest.into())
    };
    let floor = floor(context).await?;
    if skipped < floor.through {
        match (resumed, since) {
            (None, None) => {}
            (None, Some(since)) => check_retained(floor, since)?,
            _ => check_resumable(floor, after)?,
        }
    }
    let after = after.max(skipped).max(floor.through);

    let kinds = request.kinds;
    let is_statement = |kind: &String| kind.ends_with("_ACCEPTED") || kind == "STATEMENT_INERT";
    let entries = if kinds.is_empty() || kinds.iter().any(is_statement) {
        EntryFilter::All
    } else {
        EntryFilter::Changes
    };
    let range = JournalRange {
        after,
        entries,
        through: request.until_now.then_some(end),
        resumed,
    };

    let has_heartbeats = request.heartbeats;
    let context = context.clone();
    Ok(stream(MAX_WAITING, async move |sender| {
        let heartbeat_after = |number| {
            has_heartbeats.then(|| v1::WatchJournalResponse {
                cursor: range.cursor(&context.store, number).to_string(),
                ..Default::default()
            })
        };
        if let Some(first) = heartbeat_after(after) {
            sender.send(Ok(first)).await.ok()?;
        }

        let messages = |page: Arc<JournalPage>| {
            let context = context.clone();
            let kinds = kinds.clone();
            read_for_stream(move || {
                let is_wanted =
                    |entry: &&JournalEntry| kinds.is_empty() || kinds.contains(&entry.event.name());
                page.entries
                    .iter()
                    .filter(is_wanted)
                    .map(|entry| message(&context, range, entry))
                    .collect()
            })
        };

        let verdict = context.readiness.verdict();
        let heartbeat = Heartbeat {
            verdict,
            early_warnings: false,
            message: |number, _, _| heartbeat_after(number),
        };
        let sent = send_journal_while(&context, range, &sender, messages, heartbeat, |_| true);
        sent.await.err().flatten()
    }))
}

/// An entry without the names of other lenders where someone applied. Blocks.
fn message(
    context: &ReadContext,
    range: JournalRange,
    entry: &JournalEntry,
) -> Result<v1::WatchJournalResponse> {
    let mut detail = detail(&entry.event);
    if let JournalEvent::Statement { feed, .. } = &entry.event
        && feed.member != context.me
        && event_names_lender(&context.store, &entry.event)?
    {
        detail["feed"] = json!("");
        detail["sequence"] = json!(0);
    }
    Ok(v1::WatchJournalResponse {
        cursor: range.cursor(&context.store, entry.number).to_string(),
        number: entry.number,
        recorded_at: Some(timestamp(entry.recorded_at)),
        kind: entry.event.name(),
        detail: detail.to_string(),
    })
}

fn detail(event: &JournalEvent) -> Value {
    match event {
        JournalEvent::Announced(decided) | JournalEvent::Effective(decided) => {
            decided_json(decided, 0)
        }
        JournalEvent::Revised { decided, corrects } => decided_json(decided, *corrects),
        JournalEvent::SigningForced {
            reason,
            given_up: Some(given_up),
        } => json!({
            "reason": reason,
            "given_up": {
                "first": given_up.ledger_ends + 1, "last": given_up.head.sequence,
                "record": given_up.head.id, "shown_by": given_up.shown_by,
            },
        }),
        _ => json!(event),
    }
}

fn decided_json(decided: &DecidedMeasure, corrects: u64) -> Value {
    json!({
        "subject": decided.subject, "scope": if decided.own { "OWN" } else { "CONSORTIUM" },
        "from": decided.from, "to": decided.to, "at": decided.at, "because": decided.because,
        "frontier_digest": decided.frontier, "corrects": corrects, "arrivals": decided.arrivals,
    })
}
