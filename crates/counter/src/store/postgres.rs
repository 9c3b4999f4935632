//! A store in PostgreSQL. A read and a commit each take one statement.

use std::collections::BTreeMap;
use std::sync::Arc;

use interlock_cluster::{Error, Session};
use interlock_record::Time;

use super::{Commit, Query, Question, Range, Settings, Snapshot, StoreError};

/// The first column names the part of the snapshot that a row belongs to.
const READ: &str = "
    WITH clock AS (
        SELECT coalesce($1::bigint, (extract(epoch FROM clock_timestamp()) * 1000000)::bigint) AS now)
    SELECT 'now', now, 0::bigint, ''::bytea, ''::bytea FROM clock
    UNION ALL SELECT 'settings', revision, created_at, identity, charters
        FROM counter_settings WHERE id = 1 AND revision <> $2
    UNION ALL SELECT 'usage', day, used, convert_to(account, 'UTF8'), '' FROM counter_usage
    UNION ALL SELECT 'subject', version, 0, subject, value FROM counter_subjects WHERE subject = ANY ($3)
    UNION ALL (SELECT 'subject', version, 0, subject, value FROM counter_subjects
        WHERE due_at <= (SELECT now FROM clock) ORDER BY due_at LIMIT $4)
    UNION ALL SELECT 'index', r.number - 1, 0, i.key, i.value
        FROM unnest($5::bytea[], $6::bytea[], $7::bigint[]) WITH ORDINALITY AS r (low, high, most, number),
        LATERAL (SELECT * FROM counter_index WHERE key >= r.low AND key < r.high ORDER BY key LIMIT r.most) i";

const COMMIT: &str = "SELECT counter_commit($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17)";

const INITIALISE: &str =
    "INSERT INTO counter_settings VALUES (1, $1, $2, $3, $4) ON CONFLICT DO NOTHING";

/// Probes the index once for each hour that has questions. `OFFSET 0` keeps the planner from scanning the table.
const QUESTIONS: &str = "
    WITH RECURSIVE hours (number) AS (
        SELECT min(at / 3600000000) FROM counter_log
        UNION ALL SELECT (SELECT min(at / 3600000000) FROM counter_log WHERE at / 3600000000 > number)
            FROM hours WHERE number IS NOT NULL)
    SELECT at, member, call FROM hours,
        LATERAL (SELECT * FROM counter_log WHERE at / 3600000000 = number AND subject = $1 OFFSET 0) found
    ORDER BY at";

/// Aurora replicates its storage instead of using standbys.
const SYNCHRONOUS: &str = "
    SELECT current_setting('synchronous_standby_names') <> '' OR to_regproc('aurora_version') IS NOT NULL";

const TRIM_LOG: &str = "
    DELETE FROM counter_log WHERE ctid = ANY (ARRAY(
        SELECT ctid FROM counter_log WHERE at / 3600000000 < $1::bigint / 3600000000
        ORDER BY at / 3600000000 LIMIT 10000 FOR UPDATE SKIP LOCKED))";

/// A connection to the primary, which is opened when needed. Clones share it.
#[derive(Clone)]
pub struct Postgres(Arc<Session>);

impl From<Error> for StoreError {
    fn from(error: Error) -> Self {
        if error == Error::NotInitialised { Self::NotInitialised } else { Self::Database(error) }
    }
}

impl From<Session> for Postgres {
    fn from(session: Session) -> Self {
        Self(Arc::new(session))
    }
}

impl Postgres {
    pub(super) fn reconnected(&self) -> Self {
        self.0.another().into()
    }

    pub(super) async fn initialise(&self, settings: &Settings) -> Result<(), StoreError> {
        let Settings { revision, created_at, identity, charters } = settings;
        self.0.script(include_str!("schema.sql")).await?;
        self.0.query(INITIALISE, &[revision, created_at, identity, &charters.as_bytes()]).await?;
        Ok(())
    }

    pub(super) async fn read(&self, query: &Query) -> Result<Snapshot, StoreError> {
        let Query { subjects, ranges, due, revision, now } = query;
        let number = |count: usize| i64::try_from(count).unwrap_or(i64::MAX);
        let rows = self
            .0
            .query(
                READ,
                &[
                    &now.map(Time::micros),
                    revision,
                    &column(subjects, |it| it),
                    &number(*due),
                    &column(ranges, Range::start),
                    &column(ranges, Range::end),
                    &column(ranges, |it| number(it.limit)),
                ],
            )
            .await?;
        let mut snapshot =
            Snapshot { ranges: vec![BTreeMap::new(); ranges.len()], ..Snapshot::default() };
        for row in rows {
            let (first, second): (i64, i64) = (row.get(1), row.get(2));
            let (key, value): (Vec<u8>, Vec<u8>) = (row.get(3), row.get(4));
            match row.get(0) {
                "now" => snapshot.now = first,
                "settings" => {
                    let charters = String::from_utf8_lossy(&value).into_owned();
                    snapshot.settings = Some(Settings {
                        revision: first,
                        created_at: second,
                        identity: key,
                        charters,
                    });
                }
                "usage" => {
                    _ = snapshot
                        .usage
                        .insert(String::from_utf8_lossy(&key).into_owned(), (first, second));
                }
                "subject" => _ = snapshot.subjects.insert(key, (first, value)),
                _ => {
                    _ = snapshot.ranges[usize::try_from(first).unwrap_or_default()]
                        .insert(key, value);
                }
            }
        }
        Ok(snapshot)
    }

    pub(super) async fn commit(&self, commit: &Commit) -> Result<bool, StoreError> {
        let Commit { day, revision, read, subjects, index, questions, charges, charters } = commit;
        let rows = self
            .0
            .query(
                COMMIT,
                &[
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
                ],
            )
            .await?;
        Ok(rows.iter().any(|row| row.get(0)))
    }

    pub(super) async fn questions(&self, subject: &[u8]) -> Result<Vec<Question>, StoreError> {
        let rows = self.0.query(QUESTIONS, &[&subject]).await?;
        Ok(column(rows, |row| Question {
            at: row.get(0),
            member: row.get(1),
            call: row.get(2),
            subject: subject.to_vec(),
        }))
    }

    pub(super) async fn is_synchronous(&self) -> Result<bool, StoreError> {
        Ok(self.0.query(SYNCHRONOUS, &[]).await?.iter().any(|row| row.get(0)))
    }

    pub(super) async fn trim_log(&self, before: i64) -> Result<(), StoreError> {
        self.0.query(TRIM_LOG, &[&before]).await?;
        Ok(())
    }
}

fn column<R, T>(rows: impl IntoIterator<Item = R>, field: impl Fn(R) -> T) -> Vec<T> {
    rows.into_iter().map(field).collect()
}
