//! Names, paths and counts as they appear in English messages.

use std::borrow::Cow;
use std::path::Path;

use interlock_client::Remarks;

/// Receives a note or a warning for the operator as soon as it is known, so that an error does not lose it.
pub type Say = fn(&str);

/// Words a node's remarks in the operator's language and time zone.
pub type Word = fn(&Remarks<'_>) -> String;

/// The text with whatever could move a terminal's cursor written out.
pub fn printable(text: &str) -> String {
    let mut shown = String::with_capacity(text.len());
    for c in text.chars() {
        if c.is_control() {
            shown.extend(c.escape_default());
        } else {
            shown.push(c);
        }
    }
    shown
}

/// A path as a shell takes it for one word, for commands that are to be typed.
pub fn quoted(path: &Path) -> String {
    let text = path.display().to_string();
    shlex::try_quote(&text).map_or_else(|_| text.clone(), Cow::into_owned)
}

/// "1 flag", "2 flags", "2 entries".
pub fn counted(count: impl TryInto<u64>, noun: &str) -> String {
    let count = count.try_into().unwrap_or(u64::MAX);
    match noun.strip_suffix("ry") {
        _ if count == 1 => format!("1 {noun}"),
        Some(stem) => format!("{count} {stem}ries"),
        None => format!("{count} {noun}s"),
    }
}

/// "1 person", "2 people".
pub fn people(count: u64) -> String {
    if count == 1 {
        "1 person".to_owned()
    } else {
        format!("{count} people")
    }
}

/// A value in a table, or a dash.
pub fn or_dash(value: Option<impl ToString>) -> String {
    value.map_or_else(|| "-".to_owned(), |it| it.to_string())
}

/// The first digits of an id, enough for people to tell ids apart.
pub fn short(id: &str) -> String {
    id.chars().take(12).collect()
}

/// Microseconds as seconds, to a tenth.
pub fn seconds(micros: u64) -> String {
    format!("{}.{}", micros / 1_000_000, micros % 1_000_000 / 100_000)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nothing_printed_can_move_the_cursor() {
        assert_eq!(printable("a\u{1b}[2Jb\n"), "a\\u{1b}[2Jb\\n");
        assert_eq!(printable("张三"), "张三");
    }

    #[test]
    fn a_path_in_a_command_is_one_word() {
        for (path, word) in [
            ("acme/node.toml", "acme/node.toml"),
            ("my node/$x", "'my node/$x'"),
        ] {
            assert_eq!(quoted(Path::new(path)), word);
        }
    }

    #[test]
    fn one_is_singular() {
        assert_eq!(counted(1u32, "flag"), "1 flag");
        assert_eq!(counted(0u32, "flag"), "0 flags");
        assert_eq!(counted(2u32, "journal entry"), "2 journal entries");
    }
}
