//! Keeps the generated parts of the manual equal to their source.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

const DOCS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs");
const END: &str = "<!--/generated-->";

/// Checks the part of a page between `<!--generated:NAME-->` and `<!--/generated-->`. With the variable
/// `INTERLOCK_WRITE_DOCS`, it writes that part instead.
///
/// # Panics
/// If the part is missing or out of date.
pub fn assert_generated(page: &str, name: &str, text: &str) {
    let path = format!("{DOCS}/{page}");
    let found = fs::read_to_string(&path).expect("the page exists");
    let start = format!("<!--generated:{name}-->");
    let (before, rest) = found.split_once(&start).expect("the page has the part");
    let (_, after) = rest.split_once(END).expect("the part ends");

    let current = format!("{before}{start}\n\n{}\n\n{END}{after}", text.trim());
    if std::env::var_os("INTERLOCK_WRITE_DOCS").is_some() {
        fs::write(path, current).expect("the page is writable");
    } else {
        assert!(
            found == current,
            "{page} is out of date: run this test with INTERLOCK_WRITE_DOCS=1"
        );
    }
}

/// A table of the metrics in a Prometheus scrape. `remark` gives what to add to a metric's type.
pub fn metrics_table(scrape: &str, remark: impl Fn(&str) -> &'static str) -> String {
    let metadata = |prefix: &str| -> BTreeMap<&str, &str> {
        scrape
            .lines()
            .filter_map(|line| line.strip_prefix(prefix)?.split_once(' '))
            .collect()
    };
    let help = metadata("# HELP ");

    let row = |(name, kind): (&str, &str)| {
        // OpenMetrics describes a counter without the suffix that its samples have.
        let series = match kind {
            "counter" => format!("{}_total", name.trim_end_matches("_total")),
            _ => name.to_owned(),
        };
        let labels = labels(scrape, &series);
        let remark = remark(name);
        format!("| `{series}{labels}` | {kind}{remark} | {} |\n", help[name])
    };
    let rows: String = metadata("# TYPE ").into_iter().map(row).collect();
    format!("| Metric | Type | Description |\n| --- | --- | --- |\n{rows}")
}

/// The names of a series' labels in braces, or nothing if it has none.
fn labels(scrape: &str, series: &str) -> String {
    let samples = scrape.lines().filter_map(|line| {
        let rest = line.strip_prefix(series)?;
        rest.trim_start_matches("_count").strip_prefix('{')
    });
    let names: BTreeSet<&str> = samples
        .flat_map(|sample| sample.split(','))
        .filter_map(|pair| Some(pair.split_once('=')?.0))
        .collect();
    if names.is_empty() {
        return String::new();
    }
    format!("{{{}}}", Vec::from_iter(names).join(","))
}

/// Each call of the program in the `sh` blocks of the manual, with its page. A call runs from `interlock` up to a
/// pipe, a redirection or a comment.
///
/// # Panics
/// If the manual cannot be read.
pub fn shell_commands() -> Vec<(String, String)> {
    let mut commands = Vec::new();
    for directory in ["", "guides/", "reference/", "internals/"] {
        let entries = fs::read_dir(format!("{DOCS}/{directory}")).expect("the directory exists");
        for entry in entries {
            let name = entry.expect("the directory is readable").file_name();
            let page = format!("{directory}{}", name.display());
            let text = fs::read_to_string(format!("{DOCS}/{page}")).unwrap_or_default();

            for block in text.split("```").filter_map(|it| it.strip_prefix("sh\n")) {
                let lines = block.replace("\\\n", "");
                commands.extend(lines.lines().filter_map(call).map(|it| (page.clone(), it)));
            }
        }
    }
    // The commands of one page keep their order.
    commands.sort_by(|one, other| one.0.cmp(&other.0));
    commands
}

fn call(line: &str) -> Option<String> {
    let line = line.trim_start_matches("sudo -u interlock ");
    let line = line.split(['|', '<', '>', '#']).next()?;
    let is_program = |word: &&str| ["interlock", "localhost/interlock"].contains(word);
    let mut words = line.split_whitespace().skip_while(|word| !is_program(word));
    words.next()?;

    let arguments: Vec<&str> = words.collect();
    (!arguments.is_empty()).then(|| format!("interlock {}", arguments.join(" ")))
}
