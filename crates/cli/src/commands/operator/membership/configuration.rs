//! The text of a node's configuration: the sample with all its comments, and with this member's values.

use std::path::Path;

/// The sample that the program brings along.
const SAMPLE: &str = include_str!("../../../../../../node-config/node.toml");

/// A configuration that is being written.
pub(super) struct Configuration(Vec<String>);

impl Configuration {
    pub(super) fn sample() -> Self {
        Self::of(SAMPLE)
    }

    pub(super) fn of(text: &str) -> Self {
        Self(text.lines().map(str::to_owned).collect())
    }

    /// Sets a key where the text has it, be it commented out; the comment behind its value stays.
    pub(super) fn set(&mut self, table: &str, key: &str, value: impl Into<toml_edit::Value>) {
        let value = value.into();
        let value = value.to_string();
        let mut current = "";
        for line in &mut self.0 {
            if let Some(name) = line.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
                // A table that is commented out has no values either.
                let name = name.0.to_owned();
                current = if name == table { table } else { "another" };
                continue;
            }
            let uncommented = line.strip_prefix('#').unwrap_or(line);
            let is_key = uncommented
                .split_once('=')
                .is_some_and(|(name, _)| name.trim() == key);
            if current == table && is_key {
                let comment = line.rsplit_once("  # ").map(|(_, comment)| comment.trim());
                let set = format!("{key} = {}", value.trim());
                *line = match comment {
                    Some(comment) => format!("{set:<31} # {comment}"),
                    None => set,
                };
                return;
            }
        }
        self.0.insert(0, format!("{key} = {}", value.trim()));
    }

    /// Uncomments a table's header, so that its keys can be set.
    pub(super) fn enable(&mut self, table: &str) {
        let header = format!("#[{table}]");
        if let Some(line) = self.0.iter_mut().find(|line| line.starts_with(&header)) {
            *line = line[1..].replacen("] ", "]  ", 1);
        }
    }

    pub(super) fn set_path(&mut self, table: &str, key: &str, path: &Path) {
        self.set(table, key, path.display().to_string());
    }

    pub(super) fn text(&self) -> String {
        let mut text = self.0.join("\n");
        text.push('\n');
        text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_set_in_place_and_comments_stay() {
        let mut configuration = Configuration::sample();
        configuration.set("", "member", "bolt");
        configuration.set("", "last_signed", "state/last-signed");
        configuration.set("api", "listen", "127.0.0.1:7300");
        let text = configuration.text();
        let config: toml::Table = text.parse().expect("it is TOML");
        assert_eq!(config["member"].as_str(), Some("bolt"));
        assert_eq!(config["last_signed"].as_str(), Some("state/last-signed"));
        assert_eq!(config["api"]["listen"].as_str(), Some("127.0.0.1:7300"));
        for key in ["journal", "idempotency_keys"] {
            assert_eq!(config["retention"][key].as_str(), Some("400d"));
        }
        assert!(!config.contains_key("listen"), "{text}");
        assert!(
            text.contains("# what it signed last; never part of a backup"),
            "{text}"
        );
        assert_eq!(text.lines().count(), SAMPLE.lines().count());
    }
}
