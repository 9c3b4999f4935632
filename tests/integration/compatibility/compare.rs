//! Finds and describes the differences between two normalised transcripts.

use serde_json::{Value, json};

use super::permitted::{Extent, Permitted};
use super::runner::Exchange;

/// Stands for a field, item or line that one answer lacks.
const NOTHING: &str = "(nothing)";
/// A report cuts longer values. The saved transcripts have them in full.
const MAX_SHOWN_CHARS: usize = 600;

/// Every difference that is not permitted, below its call. Empty if there is none.
pub(super) fn report(
    run: &str,
    [released, today]: &[Vec<Exchange>; 2],
    table: &[Permitted],
) -> String {
    assert_eq!(
        released.len(),
        today.len(),
        "both programs ran the same script"
    );
    let mut lines = Vec::new();
    for (released, today) in released.iter().zip(today) {
        let extent = |difference: &Difference| {
            let entries = table.iter().filter(|entry| {
                matches(entry.run, run)
                    && matches(entry.call, &released.call)
                    && matches(entry.path, &difference.path)
                    && matches(entry.released, &difference.released)
                    && matches(entry.today, &difference.today)
            });
            entries.map(|entry| entry.extent).max()
        };
        let mut found = differences("", Some(&released.answer), Some(&today.answer));
        match found.iter().filter_map(extent).max() {
            Some(Extent::RestOfRun) => break,
            Some(Extent::Answer) => continue,
            Some(Extent::Value) | None => found.retain(|it| extent(it).is_none()),
        }
        if !found.is_empty() {
            lines.push(format!("{} {}\n", released.place, released.call));
        }
        for Difference {
            path,
            released,
            today,
        } in found
        {
            lines.push(format!(
                "  {path}\n    released: {released:.MAX_SHOWN_CHARS$}\n"
            ));
            lines.push(format!("    today:    {today:.MAX_SHOWN_CHARS$}\n"));
        }
    }
    lines.concat()
}

/// Whether the whole text matches a pattern in which `*` stands for any text.
pub(super) fn matches(pattern: &str, text: &str) -> bool {
    let Some((prefix, pattern)) = pattern.split_once('*') else {
        return pattern == text;
    };
    text.strip_prefix(prefix).is_some_and(|text| {
        (0..=text.len())
            .rev()
            .filter_map(|at| text.get(at..))
            .any(|rest| matches(pattern, rest))
    })
}

struct Difference {
    path: String,
    released: String,
    today: String,
}

fn differences(path: &str, released: Option<&Value>, today: Option<&Value>) -> Vec<Difference> {
    match (released, today) {
        _ if released == today => Vec::new(),
        // Only the released keys are compared, so new fields are permitted.
        (Some(Value::Object(released)), Some(Value::Object(today))) => released
            .iter()
            .flat_map(|(key, it)| differences(&format!("{path}/{key}"), Some(it), today.get(key)))
            .collect(),
        (Some(Value::Array(released)), Some(Value::Array(today))) => {
            in_lists(path, released, today)
        }
        _ => {
            let [released, today] =
                [released, today].map(|it| it.map_or(NOTHING.to_owned(), Value::to_string));
            vec![Difference {
                path: path.to_owned(),
                released,
                today,
            }]
        }
    }
}

/// Pairs the items so that an added or a missing one is a single difference, and does not shift the others.
fn in_lists(path: &str, mut released: &[Value], mut today: &[Value]) -> Vec<Difference> {
    let (mut found, mut index) = (Vec::new(), 0);
    while !released.is_empty() || !today.is_empty() {
        let path = format!("{path}/{index}");
        let paired = differences(&path, released.first(), today.first());
        if paired.is_empty() || released.len() == today.len() {
            found.extend(paired);
            (released, today) = (&released[1..], &today[1..]);
        } else if released.len() > today.len() {
            found.extend(differences(&path, released.split_off_first(), None));
        } else {
            found.extend(differences(&path, None, today.split_off_first()));
        }
        index += 1;
    }
    found
}

/// The paths that are reported if a call that is made twice gets these answers both times.
fn reported(released: &Value, today: &Value, table: &[Permitted]) -> Vec<String> {
    let transcripts = [released, today].map(|answer| {
        let exchange = |call: &str| Exchange {
            place: "flags.txt:1".to_owned(),
            call: call.to_owned(),
            answer: answer.clone(),
        };
        vec![exchange("li Withdraw {}"), exchange("wang Withdraw {}")]
    });
    let report = report("flags.strict", &transcripts, table);
    report
        .lines()
        .filter_map(|line| line.strip_prefix("  /"))
        .map(str::to_owned)
        .collect()
}

#[test]
fn every_change_but_a_new_field_is_reported() {
    let released = json!({ "exit": 0, "stdout": [{ "until": null }, "done"] });
    for (today, paths) in [
        (
            json!({ "exit": 0, "stdout": [{ "until": null, "new": 1 }, "done"] }),
            &[][..],
        ),
        (
            json!({ "exit": 9, "stdout": [{ "until": null }, "waits"] }),
            &["exit", "stdout/1"],
        ),
        (
            json!({ "exit": 0, "stdout": [{}, "done"] }),
            &["stdout/0/until"],
        ),
        (
            json!({ "exit": 0, "stdout": [{ "until": 1 }, "done"] }),
            &["stdout/0/until"],
        ),
        (
            json!({ "exit": 0, "stdout": ["note", { "until": null }, "done"] }),
            &["stdout/0"],
        ),
        (
            json!({ "exit": 0, "stdout": [{ "until": null }] }),
            &["stdout/1"],
        ),
        (
            json!({ "exit": 0, "stdout": ["done", { "until": null }] }),
            &["stdout/0", "stdout/1"],
        ),
    ] {
        assert_eq!(reported(&released, &today, &[]), paths.repeat(2), "{today}");
    }
}

#[test]
fn an_entry_permits_only_what_it_names() {
    let (released, today) = (
        json!({ "body": 1, "status": 200 }),
        json!({ "body": 2, "status": 400 }),
    );
    let entry = Permitted {
        corrects: "An example.",
        run: "*.strict",
        call: "li Withdraw *",
        path: "/status",
        released: "200",
        today: "4*",
        extent: Extent::Value,
    };
    for (entry, left) in [
        (entry, 3),
        (
            Permitted {
                extent: Extent::Answer,
                ..entry
            },
            2,
        ),
        (
            Permitted {
                extent: Extent::RestOfRun,
                ..entry
            },
            0,
        ),
        (
            Permitted {
                run: "flags",
                ..entry
            },
            4,
        ),
        (
            Permitted {
                call: "* Recall *",
                ..entry
            },
            4,
        ),
        (
            Permitted {
                path: "/exit",
                ..entry
            },
            4,
        ),
        (
            Permitted {
                released: "20",
                ..entry
            },
            4,
        ),
        (
            Permitted {
                today: "5*",
                ..entry
            },
            4,
        ),
    ] {
        assert_eq!(reported(&released, &today, &[entry]).len(), left);
    }
}
