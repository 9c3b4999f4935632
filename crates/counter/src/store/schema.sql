-- Schema 1 of a counter, to which history.sql adds. Times are microseconds since 1970.

CREATE TABLE IF NOT EXISTS counter_settings (
    id int PRIMARY KEY CHECK (id = 1),
    revision bigint NOT NULL,
    created_at bigint NOT NULL,
    identity bytea NOT NULL,
    charters bytea NOT NULL
);

CREATE TABLE IF NOT EXISTS counter_subjects (
    subject bytea PRIMARY KEY,
    version bigint NOT NULL,
    due_at bigint NOT NULL,
    value bytea NOT NULL
);
CREATE INDEX IF NOT EXISTS counter_subjects_due ON counter_subjects (due_at);

CREATE TABLE IF NOT EXISTS counter_index (key bytea PRIMARY KEY, value bytea NOT NULL);

CREATE TABLE IF NOT EXISTS counter_log (
    at bigint NOT NULL,
    member text NOT NULL,
    call text NOT NULL,
    subject bytea NOT NULL
);
-- The hour comes first, so that inserts touch few pages however long the log is.
CREATE INDEX IF NOT EXISTS counter_log_hour ON counter_log ((at / 3600000000), subject);

CREATE TABLE IF NOT EXISTS counter_usage (account text PRIMARY KEY, day bigint NOT NULL, used bigint NOT NULL);
