//! A store in PostgreSQL. A read and a commit each take one statement.

use std::sync::Arc;
use std::time::Duration;

use interlock_cluster::{DatabaseChecks, Error, Parameters, Session, durable};
use interlock_counter_core::store::{
    ChangeRows, Commit, History, HistoryQuery, MAX_PAGE_BYTES, MAX_PAGE_ROWS, Marks, Query,
    Question, RECOVERY_KEY, Range, Settings, Snapshot, StampClock, mark,
};
use interlock_record::{Time, hex, saturating_i64};

use super::StoreError;

/// The first column names the part of the snapshot that a row belongs to. Even an unused branch takes time
/// to start, so a read uses the shortest of these three statements that is enough.
macro_rules! read_subjects { () => { "
    SELECT 'now', coalesce($1::bigint, (date_part('epoch', clock_timestamp()) * 1000000)::bigint),
        revision, ''::bytea, ''::bytea FROM counter_settings WHERE id = 1
    UNION ALL SELECT 'usage', day, used, convert_to(account, 'UTF8'), '' FROM counter_usage
    UNION ALL SELECT 'subject', version, 0, subject, value FROM counter_subjects WHERE subject = ANY ($2)" }; }

macro_rules! read_ranges { () => { concat!(read_subjects!(), "
    UNION ALL SELECT 'index', r.number - 1, 0, i.key, i.value
        FROM (SELECT unnest($3::bytea[]), unnest($4::bytea[]), unnest($5::bigint[]),
            generate_subscripts($5::bigint[], 1)) AS r (low, high, most, number),
        LATERAL (SELECT * FROM counter_index WHERE key >= r.low AND key < r.high ORDER BY key LIMIT r.most) i") }; }

const READ_ALL: &str = concat!(
    read_ranges!(),
    "
    UNION ALL SELECT 'settings', revision, created_at, identity, charters
        FROM counter_settings WHERE id = 1 AND revision <> $6
    UNION ALL SELECT 'recovery', 0, 0, key, value FROM counter_index WHERE key = $7
    UNION ALL (SELECT 'subject', version, 0, subject, value FROM counter_subjects
        WHERE due_at <= coalesce($1::bigint, (date_part('epoch', now()) * 1000000)::bigint)
        ORDER BY due_at LIMIT $8)"
);

/// A member's first and last numbers, its marks with the numbers `$2`, and the page after `$3`.
const HISTORY: &str = "
    SELECT 'bounds', coalesce(min(number), 0), coalesce(max(number), 0), 0::bigint, NULL::bytea
        FROM counter_changes WHERE member = $1
    UNION ALL SELECT 'row', number, token, at, NULL FROM unnest($2::bigint[]) AS named (wanted),
        LATERAL (SELECT * FROM counter_changes WHERE member = $1 AND number = wanted LIMIT 1) found
    UNION ALL SELECT 'row', number, token, at, changes FROM (
        SELECT *, sum(length(changes)) OVER (ORDER BY number) - length(changes) AS earlier_bytes
        FROM (SELECT * FROM counter_changes WHERE member = $1 AND number > $3 ORDER BY number LIMIT $4) later
    ) page WHERE earlier_bytes < $5";

const COMMIT: &str = concat!(
    "SELECT CASE WHEN counter_commit($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17)
    THEN '{}'::bigint[] END WHERE ",
    durable!()
);

const COMMIT_WITH_HISTORY: &str = concat!(
    "SELECT counter_commit_2($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17,
    $18, $19, $20, $21, $22) WHERE ",
    durable!()
);

const CREATE: &str = concat!(
    "SELECT ",
    durable!(),
    ";",
    include_str!("schema.sql"),
    include_str!("commit.sql")
);
const ADD_HISTORY: &str = concat!(
    "SELECT ",
    durable!(),
    ";",
    include_str!("history.sql"),
    include_str!("commit.sql")
);

const HAS_TABLES: &str =
    "SELECT coalesce(to_regclass('counter_settings'), to_regclass('counter_subjects')) IS NOT NULL";

/// Probes the index for the next 100 hours after hour `$2` that have questions, and returns at least one row for
/// each. Years of them could exceed a statement's timeout. `OFFSET 0` keeps the planner from scanning the table.
const QUESTIONS: &str = "
    WITH RECURSIVE hours (number) AS (
        SELECT min(at / 3600000000) FROM counter_log WHERE at / 3600000000 > $2
        UNION ALL SELECT (SELECT min(at / 3600000000) FROM counter_log WHERE at / 3600000000 > number)
            FROM hours WHERE number IS NOT NULL)
    SELECT at, member, call, number FROM (SELECT * FROM hours WHERE number IS NOT NULL LIMIT 100) page
        LEFT JOIN LATERAL (SELECT * FROM counter_log WHERE at / 3600000000 = number AND subject = $1 OFFSET 0) found
        ON true
    ORDER BY number, at";

/// It reads only the old rows and one more for each member. The lock keeps two instances from deadlocking.
const TRIM_CHANGES: &str = "
    WITH RECURSIVE walk (member, number, place) AS (
        SELECT member, number, ctid FROM unnest($1::text[]) AS members (name),
            LATERAL (SELECT *, ctid FROM counter_changes WHERE member = name ORDER BY number LIMIT 1) oldest
        WHERE at < $2 AND (SELECT pg_try_advisory_xact_lock('counter_changes'::regclass::oid::bigint))
        UNION ALL SELECT later.member, later.number, later.ctid FROM walk,
            LATERAL (SELECT *, ctid FROM counter_changes c
                WHERE c.member = walk.member AND c.number = walk.number + 1 LIMIT 1) later
        WHERE at < $2),
    expired AS (
        SELECT place, number = max(number) OVER (PARTITION BY member) AS is_last
        FROM (SELECT * FROM walk LIMIT 10000) walked),
    emptied AS (
        UPDATE counter_changes SET changes = ''
        WHERE ctid = ANY (ARRAY(SELECT place FROM expired WHERE is_last)) AND changes <> '')
    DELETE FROM counter_changes WHERE ctid = ANY (ARRAY(SELECT place FROM expired WHERE NOT is_last))";

const TRIM_LOG: &str = "
    DELETE FROM counter_log WHERE ctid = ANY (ARRAY(
        SELECT ctid FROM counter_log WHERE at / 3600000000 < $1::bigint / 3600000000
        ORDER BY at / 3600000000 LIMIT 10000 FOR UPDATE SKIP LOCKED))";

/// A connection to the primary, which is opened when needed. Clones share it.
#[derive(Clone)]
pub struct Postgres {
    session: Arc<Session>,
    pub(super) stamps: StampClock,
}

impl From<Error> for StoreError {
    fn from(error: Error) -> Self {
        if error == Error::NotInitialised {
            Self::NotInitialised
        } else {
            Self::Database(error)
        }
    }
}

impl From<Session> for Postgres {
    fn from(session: Session) -> Self {
        Self {
            session: Arc::new(session),
            stamps: StampClock::default(),
        }
    }
}

impl Postgres {
    pub(super) fn reconnected(&self) -> Self {
        Self {
            session: Arc::new(self.session.another()),
            stamps: self.stamps.clone(),
        }
    }

    /// The charter's history is written as one value, which gets an extra second for each MiB.
    fn session_to_write(&self, charters: &str) -> Arc<Session> {
        match charters.len() as u64 >> 20 {
            0 => self.session.clone(),
            mib => Arc::new(self.session.with_extra_time(Duration::from_secs(mib))),
        }
    }

    /// One transaction does all of it, so that no instance answers before it sees the recovery.
    pub(super) async fn initialise(&self, settings: &Settings) -> Result<(), StoreError> {
        let Settings {
            revision,
            created_at,
            identity,
            charters,
            recovery,
        } = settings;
        let recovery = recovery.as_deref().unwrap_or_default();
        let [identity, charters, key, recovery] =
            [&identity[..], charters.as_bytes(), RECOVERY_KEY, recovery]
                .map(|it| format!("decode('{}', 'hex')", hex(it)));

        let script = format!(
            "{CREATE}
            WITH created AS (
                INSERT INTO counter_settings
                VALUES (1, {revision}, {created_at}, set_byte({identity}, 0, 1), {charters})
                ON CONFLICT DO NOTHING RETURNING id)
            INSERT INTO counter_index SELECT {key}, {recovery} FROM created WHERE {recovery} <> ''
            ON CONFLICT (key) DO UPDATE SET value = excluded.value;
            {ADD_HISTORY}"
        );
        Ok(self
            .session_to_write(&settings.charters)
            .script(&script)
            .await?)
    }

    pub(super) async fn add_history(&self) -> Result<(), StoreError> {
        Ok(self.session.script(ADD_HISTORY).await?)
    }

    pub(super) async fn has_tables(&self) -> Result<bool, StoreError> {
        Ok(self
            .session
            .query(HAS_TABLES, &[])
            .await?
            .iter()
            .any(|row| row.get(0)))
    }

    pub(super) async fn read(&self, query: &Query) -> Result<Snapshot, StoreError> {
        let Query {
            subjects,
            ranges,
            histories,
            due,
            revision,
            now,
        } = query;
        let parameters: Parameters<'_> = &[
            &now.map(Time::micros),
            &column(subjects, |it| it),
            &column(ranges, Range::start),
            &column(ranges, Range::end),
            &column(ranges, |it| saturating_i64(it.limit)),
            revision,
            &RECOVERY_KEY,
            &saturating_i64(*due),
        ];

        let (statement, count) = match (ranges.len(), due) {
            (0, 0) => (read_subjects!(), 2),
            (_, 0) => (read_ranges!(), 5),
            _ => (READ_ALL, parameters.len()),
        };
        let mut rows = self.session.query(statement, &parameters[..count]).await?;
        let head = rows.iter().find(|row| row.get::<_, &str>(0) == "now");
        if head.ok_or(StoreError::NotInitialised)?.get::<_, i64>(2) != *revision {
            rows = self.session.query(READ_ALL, parameters).await?;
            if rows.iter().all(|row| row.get::<_, &str>(0) != "now") {
                return Err(StoreError::NotInitialised);
            }
        }

        let mut snapshot = Snapshot {
            ranges: vec![Vec::new(); ranges.len()],
            ..Snapshot::default()
        };
        let mut recovery = None;
        for row in rows {
            let first: i64 = row.get(1);
            let second: i64 = row.get(2);
            let key: Vec<u8> = row.get(3);
            let value: Vec<u8> = row.get(4);
            match row.get(0) {
                "now" => snapshot.now = first,
                "recovery" => recovery = Some(value),
                "settings" => {
                    let charters = String::from_utf8_lossy(&value).into_owned();
                    snapshot.settings = Some(Settings {
                        revision: first,
                        created_at: second,
                        identity: key,
                        charters,
                        recovery: None,
                    });
                }
                "usage" => {
                    _ = snapshot
                        .usage
                        .insert(String::from_utf8_lossy(&key).into_owned(), (first, second));
                }
                "subject" => _ = snapshot.subjects.insert(key, (first, value)),
                _ => snapshot.ranges[usize::try_from(first).unwrap_or_default()].push((key, value)),
            }
        }

        if let Some(settings) = &mut snapshot.settings {
            settings.recovery = recovery;
        } else {
            for query in histories {
                snapshot.histories.push(self.history(query).await?);
            }
        }
        Ok(snapshot)
    }

    async fn history(&self, query: &HistoryQuery) -> Result<History, StoreError> {
        let numbers = column(&query.numbers, |it| it.cast_signed());
        let after = query.after.map(u64::cast_signed);
        let [most_rows, most_bytes] = [MAX_PAGE_ROWS, MAX_PAGE_BYTES].map(saturating_i64);
        let rows = self
            .session
            .query(
                HISTORY,
                &[&query.member, &numbers, &after, &most_rows, &most_bytes],
            )
            .await?;

        let mut history = History::default();
        for row in rows {
            let [first, second] = [row.get(1), row.get(2)].map(i64::cast_unsigned);
            if row.get::<_, &str>(0) == "bounds" {
                history.oldest = first;
                history.newest = second;
            } else {
                history.marks.insert(first, mark(first, second, row.get(3)));
                history
                    .page
                    .extend(row.get::<_, Option<Vec<u8>>>(4).map(|it| (first, it)));
            }
        }
        Ok(history)
    }

    pub(super) async fn commit(&self, commit: &Commit) -> Result<Option<Marks>, StoreError> {
        let Commit {
            day,
            revision,
            read,
            subjects,
            index,
            questions,
            charges,
            charters,
            changes,
        } = commit;
        let none = ChangeRows::default();
        let ChangeRows {
            token,
            at,
            by_member,
        } = changes.as_ref().unwrap_or(&none);

        let parameters: Parameters<'_> = &[
            day,
            revision,
            &charters.as_ref().map(String::as_bytes),
            &column(read, |(subject, _)| subject),
            &column(read, |(_, version)| version),
            &column(subjects, |(subject, ..)| subject),
            &column(subjects, |(_, value, _)| value),
            &column(subjects, |(.., due_at)| due_at),
            &column(index, |(key, _)| key),
            &column(index, |(_, value)| value),
            &column(questions, |it| it.at),
            &column(questions, |it| &it.member),
            &column(questions, |it| &it.call),
            &column(questions, |it| &it.subject),
            &column(charges, |(account, _)| account),
            &column(charges, |(_, (amount, _))| amount),
            &column(charges, |(_, (_, limit))| limit),
            &token.cast_signed(),
            at,
            &column(by_member, |(member, _)| member),
            &column(by_member, |(_, changes)| changes),
            &commit.changes_settings(),
        ];

        let (statement, count) = if changes.is_some() {
            (COMMIT_WITH_HISTORY, parameters.len())
        } else {
            (COMMIT, 17)
        };
        let session = self.session_to_write(charters.as_deref().unwrap_or_default());
        let rows = session.query(statement, &parameters[..count]).await?;
        let numbers: Option<Vec<i64>> = rows.first().and_then(|row| row.get(0));
        Ok(numbers.map(|numbers| {
            let marks = numbers
                .into_iter()
                .map(|it| mark(it.cast_unsigned(), *token, *at));
            by_member.keys().cloned().zip(marks).collect()
        }))
    }

    pub(super) async fn questions(&self, subject: &[u8]) -> Result<Vec<Question>, StoreError> {
        let mut questions = Vec::new();
        let mut last_hour = i64::MIN;
        loop {
            let rows = self
                .session
                .query(QUESTIONS, &[&subject, &last_hour])
                .await?;
            let Some(last) = rows.last() else {
                return Ok(questions);
            };
            last_hour = last.get(3);
            questions.extend(rows.iter().filter_map(|row| {
                Some(Question {
                    at: row.get::<_, Option<i64>>(0)?,
                    member: row.get(1),
                    call: row.get(2),
                    subject: subject.to_vec(),
                })
            }));
        }
    }

    pub(super) async fn checks(&self) -> Result<DatabaseChecks, StoreError> {
        Ok(self.session.checks().await?)
    }

    pub(super) async fn trim_changes(
        &self,
        members: &[String],
        before: i64,
    ) -> Result<(), StoreError> {
        self.session
            .query(TRIM_CHANGES, &[&members, &before])
            .await?;
        Ok(())
    }

    pub(super) async fn trim_log(&self, before: i64) -> Result<(), StoreError> {
        self.session.query(TRIM_LOG, &[&before]).await?;
        Ok(())
    }
}

fn column<R, T>(rows: impl IntoIterator<Item = R>, field: impl Fn(R) -> T) -> Vec<T> {
    rows.into_iter().map(field).collect()
}
