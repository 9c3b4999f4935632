//! One call for each of several items, and a report that says what became of every one.

use std::fmt::{self, Display};

use interlock_admin::exit::{Exit, Failure};
use interlock_admin::wording::printable;
use itertools::Itertools as _;
use serde::Serialize;

use crate::exit::say;
use crate::output::Output;

/// What became of an item that the node accepted.
#[derive(Debug)]
pub(crate) enum Sent {
    /// It is in force. The text may be empty.
    Done(String),
    /// It waits for a second person as this request.
    Pending(u64),
    /// It was left out, because an earlier request waits for a second person.
    AlreadyPending(u64),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
enum ItemResult {
    Done,
    Pending,
    AlreadyPending,
    Refused,
    /// The node did not answer, so it may have been written.
    Unconfirmed,
    NotSent,
}

#[derive(Debug, Serialize)]
struct Row<'a, T> {
    #[serde(flatten)]
    item: &'a T,
    result: ItemResult,
    #[serde(skip_serializing_if = "Option::is_none")]
    request: Option<u64>,
    #[serde(skip_serializing_if = "String::is_empty")]
    detail: String,
}

#[derive(Debug, Serialize)]
struct Report<'a, T> {
    results: Vec<Row<'a, T>>,
}

/// Sends each item, and prints the results. A refusal does not stop the others, but an outage does.
///
/// # Errors
/// When stdout cannot be written.
pub(crate) async fn send_each<T: Serialize + Display>(
    output: &mut Output,
    items: &[T],
    send: impl AsyncFn(&T) -> Result<Sent, Failure>,
) -> anyhow::Result<Exit> {
    let mut report = Report {
        results: Vec::new(),
    };
    for item in items {
        let sent = if report.has(ItemResult::Unconfirmed) {
            None
        } else {
            Some(send(item).await)
        };
        let row = Row::of(item, sent);

        // Whoever interrupts the command must see how far it got.
        if !output.is_json() {
            output.line(&row)?;
            output.flush()?;
        }
        report.results.push(row);
    }

    output.result(&report)?;
    output.flush()?;
    report.advise();
    Ok(report.exit())
}

impl<'a, T> Row<'a, T> {
    /// `sent` is `None` for an item that was not sent.
    fn of(item: &'a T, sent: Option<Result<Sent, Failure>>) -> Self {
        let (result, request, detail) = match sent {
            None => (ItemResult::NotSent, None, String::new()),
            Some(Ok(Sent::Done(detail))) => (ItemResult::Done, None, detail),
            Some(Ok(Sent::Pending(id))) => (ItemResult::Pending, Some(id), String::new()),
            Some(Ok(Sent::AlreadyPending(id))) => {
                let detail = "that request keeps its own answer".to_owned();
                (ItemResult::AlreadyPending, Some(id), detail)
            }
            Some(Err(failure)) if failure.exit() == Exit::Unreachable => {
                (ItemResult::Unconfirmed, None, failure.to_string())
            }
            Some(Err(failure)) => (ItemResult::Refused, None, failure.to_string()),
        };
        Self {
            item,
            result,
            request,
            detail,
        }
    }
}

impl<T> Report<'_, T> {
    fn has(&self, result: ItemResult) -> bool {
        self.results.iter().any(|it| it.result == result)
    }

    fn exit(&self) -> Exit {
        match self.results.iter().map(|it| it.result).max() {
            None | Some(ItemResult::Done) => Exit::Done,
            Some(ItemResult::Pending | ItemResult::AlreadyPending) => Exit::Pending,
            Some(ItemResult::Refused) => Exit::Refused,
            Some(ItemResult::Unconfirmed | ItemResult::NotSent) => Exit::Unreachable,
        }
    }

    /// Says what is left to do.
    fn advise(&self) {
        let requests = self.results.iter().filter_map(|it| it.request).join(" ");
        if !requests.is_empty() {
            say(&format!(
                "not in force yet: a second person runs `interlock review approve {requests}` [APPROVAL_PENDING]"
            ));
        }
        if self.has(ItemResult::Unconfirmed) {
            say("run the same command again once the node answers: nothing is done twice");
        }
    }
}

impl Display for ItemResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Done => "done",
            Self::Pending => "pending",
            Self::AlreadyPending => "already pending",
            Self::Refused => "refused",
            Self::Unconfirmed => "unconfirmed",
            Self::NotSent => "not sent",
        })
    }
}

impl<T: Display> Display for Row<'_, T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.item, self.result)?;
        if let Some(id) = self.request {
            write!(f, " as request {id}")?;
        }
        if !self.detail.is_empty() {
            write!(f, "; {}", printable(&self.detail))?;
        }
        Ok(())
    }
}

/// The totals, which follow the rows.
impl<T> Display for Report<'_, T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.results.is_empty() {
            return f.write_str("nothing is left to do");
        }
        let results = self.results.iter().map(|it| it.result).sorted();
        let mut totals = results
            .dedup_with_count()
            .map(|(count, result)| format!("{count} {result}"));
        f.write_str(&totals.join(", "))
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;
    use crate::output::Format;

    #[tokio::test]
    async fn a_refusal_stops_nothing_and_an_outage_stops_the_rest() {
        for (failure, calls) in [(Exit::Refused, 3), (Exit::Unreachable, 2)] {
            let sent = Cell::new(0);
            let send = async |item: &u8| {
                sent.set(sent.get() + 1);
                match item {
                    2 => Err(Failure::new(failure, "no")),
                    _ => Ok(Sent::Pending(7)),
                }
            };
            let exit = send_each(&mut Output::new(Format::Human), &[1, 2, 3], send).await;
            assert_eq!((exit.expect("it prints"), sent.get()), (failure, calls));
        }
    }
}
