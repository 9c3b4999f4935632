-- Schema 1 of a counter. Times are microseconds since 1970.

CREATE TABLE IF NOT EXISTS counter_settings (
    id int PRIMARY KEY CHECK (id = 1),
    revision bigint NOT NULL,
    created_at bigint NOT NULL,
    identity bytea NOT NULL,
    charters bytea NOT NULL
);

-- A deleted row that is created again must not get a version that it had before.
CREATE SEQUENCE IF NOT EXISTS counter_versions;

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

-- A whole batch is one statement, so an instance that freezes holds no lock. Commits take turns, so
-- they cannot deadlock, and each statement below sees all earlier commits.
CREATE OR REPLACE FUNCTION counter_commit(
    today bigint, read_revision bigint, new_charters bytea,
    read_subjects bytea[], read_versions bigint[],
    subjects bytea[], subject_values bytea[], dues bigint[],
    keys bytea[], key_values bytea[],
    times bigint[], members text[], calls text[], asked bytea[],
    accounts text[], amounts bigint[], limits bigint[]
) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    new_version bigint := nextval('counter_versions');
BEGIN
    PERFORM FROM counter_settings WHERE id = 1 AND revision = read_revision FOR UPDATE;
    IF NOT FOUND OR EXISTS (
        SELECT FROM unnest(read_subjects, read_versions) AS r (subject, version)
        WHERE r.version <> coalesce((SELECT s.version FROM counter_subjects s WHERE s.subject = r.subject), 0)
    ) OR EXISTS (
        SELECT FROM unnest(accounts, amounts, limits) AS c (account, amount, most)
        WHERE c.most - c.amount < (SELECT u.used FROM counter_usage u WHERE u.account = c.account AND u.day >= today)
    ) THEN
        RETURN false;
    END IF;

    DELETE FROM counter_subjects WHERE subject = ANY (ARRAY(
        SELECT r.subject FROM unnest(subjects, subject_values) AS r (subject, value) WHERE r.value IS NULL));
    INSERT INTO counter_subjects
    SELECT r.subject, new_version, r.due_at, r.value
    FROM unnest(subjects, dues, subject_values) AS r (subject, due_at, value) WHERE r.value IS NOT NULL
    ON CONFLICT (subject) DO UPDATE SET version = excluded.version, due_at = excluded.due_at, value = excluded.value;

    DELETE FROM counter_index WHERE key = ANY (ARRAY(
        SELECT r.key FROM unnest(keys, key_values) AS r (key, value) WHERE r.value IS NULL));
    INSERT INTO counter_index
    SELECT * FROM unnest(keys, key_values) AS r (key, value) WHERE r.value IS NOT NULL
    ON CONFLICT (key) DO UPDATE SET value = excluded.value;

    INSERT INTO counter_log SELECT * FROM unnest(times, members, calls, asked);
    INSERT INTO counter_usage AS u
    SELECT c.account, today, c.amount FROM unnest(accounts, amounts) AS c (account, amount)
    ON CONFLICT (account) DO UPDATE
    SET day = today, used = excluded.used + CASE WHEN u.day >= today THEN u.used ELSE 0 END;

    IF new_charters IS NOT NULL THEN
        UPDATE counter_settings SET charters = new_charters, revision = revision + 1 WHERE id = 1;
    END IF;
    RETURN true;
END
$$;
