//! Expands a script and a seed into a fixed list of steps. Scripts are read at run time, so an edit needs no build.
//!
//! | line | meaning |
//! | --- | --- |
//! | `CALLER Method JSON` | An API call. The caller is a token's name, or a member for the owner of its socket. |
//! | `CALLER interlock WORDS` | A command, whose output is piped. |
//! | `CALLER metrics` | The names, types and labels of the metrics. |
//! | `while WORD CALLER …` | Repeats the call while its answer contains the word. Only the last answer counts. |
//! | `keep NAME POINTER` | `%NAME` is now this part of the last answer. If it is absent, calls that use it are left out. |
//! | `wait DURATION` | Waits until the nodes have the same records, and steps their clocks. |
//! | `file NAME ROW; ROW` | Writes a file for commands. |
//! | `members ID[,TERM] …`, `config LINE` | The charter's members, and a setting of the first one's node. |
//! | `reaches WORD …` | In CI, each word must occur in one of the release's answers to this script. |
//! | `let NAME TEXT` | `$NAME` is now this text. `$now`, and dates such as `$ago3` and `$in30`, are predefined. |
//! | `def NAME PARAMETER …` to `end` | Defines the line `NAME ARGUMENT …`. The last parameter takes the rest of it. |
//! | `for NAME A,B LINE` | Repeats the line with each value. |
//!
//! The seed picks one of `<a|b|c>`. A line that ends with `\` continues, and one that starts with `#` is a comment.

use std::collections::BTreeMap;

use interlock_trials::dice::Dice;
use jiff::{SignedDuration, Timestamp};
use sha2::{Digest as _, Sha256};

const DIRECTORY: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/../../tests/integration/compatibility/scripts"
);

#[derive(Default)]
pub(super) struct Script {
    pub(super) seed: u64,
    pub(super) start: Timestamp,
    pub(super) members: Vec<String>,
    pub(super) config: Vec<String>,
    pub(super) reaches: Vec<String>,
    pub(super) steps: Vec<Step>,
}

pub(super) enum Step {
    Call {
        place: String,
        call: String,
        repeat_while: Option<String>,
    },
    Keep {
        name: String,
        pointer: String,
    },
    AdvanceTo(Timestamp),
    File {
        name: String,
        text: String,
    },
}

impl Script {
    pub(super) fn load(name: &str, mode: &str, seed: u64) -> Self {
        // Commands compare dates with the system clock, so the nodes start at midnight of yesterday.
        let start = Timestamp::from_second((Timestamp::now().as_second() / 86_400 - 1) * 86_400);
        let start = start.expect("the clock is set");
        let digest = Sha256::digest(format!("{name} {mode} {seed}"));
        let mut expander = Expander {
            script: Self {
                seed,
                start,
                ..Self::default()
            },
            dice: Dice::new(u64::from_le_bytes(
                *digest.first_chunk().expect("it has 32 bytes"),
            )),
            now: start,
            variables: [("mode".to_owned(), mode.to_owned())].into(),
            definitions: BTreeMap::new(),
        };
        expander.file("common.txt");
        expander.file(&format!("{name}.txt"));
        expander.script
    }
}

/// A file in `scripts/`.
pub(super) fn read(file: &str) -> String {
    std::fs::read_to_string(format!("{DIRECTORY}/{file}")).expect("the file exists")
}

/// The first word, and the rest.
pub(super) fn split_word(text: &str) -> (&str, &str) {
    text.split_once(' ')
        .map_or((text, ""), |(word, rest)| (word, rest.trim_start()))
}

/// Replaces each name that follows the sigil. Returns `None` if one has no value.
pub(super) fn substitute(
    text: &str,
    sigil: char,
    value: impl Fn(&str) -> Option<String>,
) -> Option<String> {
    let mut parts = text.split(sigil);
    let mut result = parts.next()?.to_owned();
    for part in parts {
        let end =
            part.find(|it: char| !it.is_ascii_lowercase() && !it.is_ascii_digit() && it != '_');
        let (name, rest) = part.split_at(end.unwrap_or(part.len()));
        result.extend([&value(name)?, rest]);
    }
    Some(result)
}

struct Expander {
    script: Script,
    dice: Dice,
    now: Timestamp,
    variables: BTreeMap<String, String>,
    /// The parameters and lines of each `def`.
    definitions: BTreeMap<String, (String, Vec<String>)>,
}

impl Expander {
    fn file(&mut self, file: &str) {
        let mut lines: Vec<(usize, String)> = Vec::new();
        for (number, line) in (1..).zip(read(file).lines().map(str::trim)) {
            match lines.last_mut() {
                Some((_, last)) if last.ends_with('\\') => {
                    last.replace_range(last.len() - 1.., line);
                }
                _ if line.is_empty() || line.starts_with('#') => {}
                _ => lines.push((number, line.to_owned())),
            }
        }
        let mut lines = lines.into_iter();
        while let Some((number, line)) = lines.next() {
            if let Some((name, parameters)) = line.strip_prefix("def ").map(split_word) {
                let body = lines
                    .by_ref()
                    .map(|(_, line)| line)
                    .take_while(|line| line != "end");
                self.definitions
                    .insert(name.to_owned(), (parameters.to_owned(), body.collect()));
            } else {
                self.line(&format!("{file}:{number}"), &line);
            }
        }
    }

    fn line(&mut self, place: &str, line: &str) {
        if let Some((name, rest)) = line.strip_prefix("for ").map(split_word) {
            let (values, line) = split_word(rest);
            for value in self.expand(place, values).split(',') {
                self.variables.insert(name.to_owned(), value.to_owned());
                self.line(place, line);
            }
            return;
        }
        let line = self.expand(place, line);
        let (verb, arguments) = split_word(&line);
        let [name, rest] = <[&str; 2]>::from(split_word(arguments)).map(str::to_owned);
        let words = arguments.split_whitespace().map(str::to_owned);
        let call = |call, repeat_while| Step::Call {
            place: place.to_owned(),
            call,
            repeat_while,
        };
        let steps = &mut self.script.steps;
        match verb {
            "let" => drop(self.variables.insert(name, rest)),
            "members" => self.script.members = words.collect(),
            "config" => self.script.config.push(arguments.to_owned()),
            "reaches" => self.script.reaches.extend(words),
            "keep" => steps.push(Step::Keep {
                name,
                pointer: rest,
            }),
            "file" => steps.push(Step::File {
                name,
                text: rest.replace("; ", "\n") + "\n",
            }),
            "wait" => {
                self.now += arguments
                    .parse::<SignedDuration>()
                    .expect("a duration, such as 3s or 72h");
                steps.push(Step::AdvanceTo(self.now));
            }
            "while" => steps.push(call(rest, Some(name))),
            _ if self.definitions.contains_key(verb) => self.invoke(place, verb, arguments),
            _ => steps.push(call(line.clone(), None)),
        }
    }

    fn invoke(&mut self, place: &str, name: &str, arguments: &str) {
        let (parameters, body) = self.definitions[name].clone();
        let arguments = arguments.splitn(parameters.split_whitespace().count(), ' ');
        let mut shadowed = Vec::new();
        for (name, argument) in parameters.split_whitespace().zip(arguments) {
            let outer = self.variables.insert(name.to_owned(), argument.to_owned());
            shadowed.extend(outer.map(|it| (name.to_owned(), it)));
        }
        for line in body {
            self.line(place, &line);
        }
        self.variables.extend(shadowed);
    }

    fn expand(&mut self, place: &str, text: &str) -> String {
        let mut text = text.to_owned();
        while let Some((before, rest)) = text.rsplit_once('<') {
            let (choices, after) = rest.split_once('>').expect("a choice ends with >");
            let choices: Vec<_> = choices.split('|').map(|it| (it, 1)).collect();
            text = [before, self.dice.weighted(&choices), after].concat();
        }
        substitute(&text, '$', |name| self.variable(name))
            .unwrap_or_else(|| panic!("{place} uses an undefined variable: {text}"))
    }

    fn variable(&self, name: &str) -> Option<String> {
        let number = |prefix: &str| name.strip_prefix(prefix)?.parse::<i64>().ok();
        if let Some(days) = number("in").or(number("ago").map(|days| -days)) {
            let day = self.script.start + SignedDuration::from_hours(24 * days);
            Some(day.strftime("%F").to_string())
        } else if name == "now" {
            Some(self.now.to_string())
        } else {
            self.variables.get(name).cloned()
        }
    }
}
