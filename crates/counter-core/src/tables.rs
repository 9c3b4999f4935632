//! The counter's tables in memory, with the same reads and commits as in the database.

use std::collections::BTreeMap;

use interlock_wire::counter::Mark;

use crate::store::{
    ChangeRows, Commit, History, HistoryQuery, MAX_PAGE_BYTES, MAX_PAGE_ROWS, Marks, Pseudonym,
    Query, Question, RECOVERY_KEY, Settings, Snapshot, mark,
};

/// All tables of one counter. A clone is a backup.
#[derive(Debug, Clone, Default)]
pub struct Tables {
    settings: Option<Settings>,
    last_version: i64,
    subjects: BTreeMap<Pseudonym, Row>,
    index: BTreeMap<Vec<u8>, Vec<u8>>,
    log: Vec<Question>,
    usage: BTreeMap<String, (i64, i64)>,
    changes: BTreeMap<String, ChangeList>,
}

/// A member's changes by number.
type ChangeList = BTreeMap<u64, (Mark, Vec<u8>)>;

#[derive(Debug, Clone)]
struct Row {
    version: i64,
    due_at: i64,
    value: Vec<u8>,
}

impl Tables {
    /// Returns to a backup, without using any version again.
    pub fn restore(&mut self, backup: Self) {
        *self = Self {
            last_version: self.last_version.max(backup.last_version),
            ..backup
        };
    }

    /// Stores the first settings, unless there are some.
    pub fn initialise(&mut self, settings: Settings) {
        let revision = self.next_version();
        self.settings.get_or_insert(Settings {
            revision,
            ..settings
        });
    }

    /// Whether settings are stored.
    pub fn is_initialised(&self) -> bool {
        self.settings.is_some()
    }

    /// Answers a query at `now`, in microseconds. Returns `None` if there are no settings.
    pub fn read(&self, query: &Query, now: i64) -> Option<Snapshot> {
        let settings = self.settings.as_ref()?;
        let named = query
            .subjects
            .iter()
            .filter_map(|it| self.subjects.get_key_value(it));
        let due = self
            .subjects
            .iter()
            .filter(|(_, row)| row.due_at <= now)
            .take(query.due);
        let ranges = query.ranges.iter().map(|range| {
            let rows = self
                .index
                .range(range.start()..range.end())
                .take(range.limit);
            rows.map(|(key, value)| (key.clone(), value.clone()))
                .collect()
        });

        Some(Snapshot {
            now,
            settings: (settings.revision != query.revision).then(|| settings.clone()),
            subjects: named
                .chain(due)
                .map(|(key, row)| (key.clone(), (row.version, row.value.clone())))
                .collect(),
            ranges: ranges.collect(),
            histories: query.histories.iter().map(|it| self.history(it)).collect(),
            usage: self.usage.clone(),
        })
    }

    /// Returns `None` after a conflict, which changes nothing.
    pub fn commit(&mut self, mut commit: Commit) -> Option<Marks> {
        let version = self.next_version();
        let Tables {
            settings: Some(settings),
            subjects,
            index,
            log,
            usage,
            ..
        } = self
        else {
            return None;
        };

        for (account, (amount, _)) in &mut commit.charges {
            *amount += usage
                .get(account)
                .filter(|(day, _)| *day >= commit.day)
                .map_or(0, |it| it.1);
        }
        if settings.revision != commit.revision
            || commit
                .read
                .iter()
                .any(|(key, read)| subjects.get(key).map_or(0, |it| it.version) != *read)
            || commit.charges.values().any(|(total, limit)| total > limit)
        {
            return None;
        }

        if commit.changes_settings() {
            settings.revision = version;
        }
        if let Some(recovery) = commit.index.remove(RECOVERY_KEY) {
            settings.recovery = recovery;
        }

        for (key, value, due_at) in commit.subjects {
            match value {
                Some(value) => subjects.insert(
                    key,
                    Row {
                        version,
                        due_at,
                        value,
                    },
                ),
                None => subjects.remove(&key),
            };
        }
        for (key, value) in commit.index {
            match value {
                Some(value) => index.insert(key, value),
                None => index.remove(&key),
            };
        }

        log.extend(commit.questions);
        usage.extend(
            commit
                .charges
                .into_iter()
                .map(|(account, (total, _))| (account, (commit.day, total))),
        );
        if let Some(charters) = commit.charters {
            settings.charters = charters;
        }
        Some(commit.changes.map_or_default(|it| self.append(it)))
    }

    /// The logged questions about a pseudonym, the oldest first.
    pub fn questions(&self, subject: &[u8]) -> Vec<Question> {
        self.log
            .iter()
            .filter(|it| it.subject == subject)
            .cloned()
            .collect()
    }

    /// Deletes the questions from before a time.
    pub fn trim_log(&mut self, before: i64) {
        self.log.retain(|it| it.at >= before);
    }

    /// Deletes the changes from before a time. Each member's last one stays as an empty row.
    pub fn trim_changes(&mut self, before: i64) {
        for list in self.changes.values_mut() {
            let old = list.values().take_while(|(mark, _)| mark.at < before);
            if let Some(last) = old.last().map(|(mark, _)| mark.clone()) {
                *list = list.split_off(&last.number);
                list.insert(last.number, (last, Vec::new()));
            }
        }
    }

    const fn next_version(&mut self) -> i64 {
        self.last_version += 1;
        self.last_version
    }

    fn append(
        &mut self,
        ChangeRows {
            token,
            at,
            by_member,
        }: ChangeRows,
    ) -> Marks {
        let mut marks = Marks::new();
        for (member, changes) in by_member {
            let list = self.changes.entry(member.clone()).or_default();
            let number = list.last_key_value().map_or(1, |(last, _)| last + 1);
            list.insert(number, (mark(number, token, at), changes));
            marks.insert(member, mark(number, token, at));
        }
        marks
    }

    fn history(
        &self,
        HistoryQuery {
            member,
            numbers,
            after,
        }: &HistoryQuery,
    ) -> History {
        let Some(list) = self.changes.get(member) else {
            return History::default();
        };

        let mut page = BTreeMap::new();
        let mut bytes = 0;
        let later = after
            .iter()
            .flat_map(|it| list.range(it.saturating_add(1)..));
        for (number, (_, changes)) in later.take(MAX_PAGE_ROWS) {
            if bytes < MAX_PAGE_BYTES {
                page.insert(*number, changes.clone());
            }
            bytes += changes.len();
        }

        let named = numbers
            .iter()
            .chain(page.keys())
            .filter_map(|it| list.get(it));
        History {
            oldest: list.first_key_value().map_or(0, |(number, _)| *number),
            newest: list.last_key_value().map_or(0, |(number, _)| *number),
            marks: named.map(|(mark, _)| (mark.number, mark.clone())).collect(),
            page,
        }
    }
}
