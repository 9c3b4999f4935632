-- A whole batch is one statement, so an instance that freezes holds no lock. Commits take turns, so
-- they cannot deadlock, and each statement below sees all earlier commits.
-- `unnest` is in the select lists, because in FROM it would first copy each array into a tuple store.
CREATE OR REPLACE FUNCTION counter_commit(
    today bigint, read_revision bigint, new_charters bytea,
    read_subjects bytea[], read_versions bigint[],
    subjects bytea[], subject_values bytea[], dues bigint[],
    keys bytea[], key_values bytea[],
    times bigint[], members text[], calls text[], asked bytea[],
    accounts text[], amounts bigint[], limits bigint[]
) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    new_version bigint;
BEGIN
    PERFORM FROM counter_settings WHERE id = 1 AND revision = read_revision FOR UPDATE;
    IF NOT FOUND OR EXISTS (
        SELECT FROM (SELECT unnest(read_subjects), unnest(read_versions)) AS r (subject, version)
        WHERE r.version <> coalesce((SELECT s.version FROM counter_subjects s WHERE s.subject = r.subject), 0)
    ) OR EXISTS (
        SELECT FROM (SELECT unnest(accounts), unnest(amounts), unnest(limits)) AS c (account, amount, most)
        WHERE c.most - c.amount < (SELECT u.used FROM counter_usage u WHERE u.account = c.account AND u.day >= today)
    ) THEN
        RETURN false;
    END IF;
    -- Unlike a sequence, the clock repeats no version after the database has lost commits.
    new_version := date_part('epoch', clock_timestamp()) * 1000000;

    IF array_position(subject_values, NULL) IS NOT NULL THEN
        DELETE FROM counter_subjects WHERE subject = ANY (ARRAY(
            SELECT r.subject FROM unnest(subjects, subject_values) AS r (subject, value) WHERE r.value IS NULL));
    END IF;
    INSERT INTO counter_subjects
    SELECT * FROM (SELECT unnest(subjects), new_version, unnest(dues), unnest(subject_values) AS value) r
    WHERE r.value IS NOT NULL
    ON CONFLICT (subject) DO UPDATE SET version = excluded.version, due_at = excluded.due_at, value = excluded.value;

    IF array_position(key_values, NULL) IS NOT NULL THEN
        DELETE FROM counter_index WHERE key = ANY (ARRAY(
            SELECT r.key FROM unnest(keys, key_values) AS r (key, value) WHERE r.value IS NULL));
    END IF;
    INSERT INTO counter_index
    SELECT * FROM (SELECT unnest(keys), unnest(key_values) AS value) r WHERE r.value IS NOT NULL
    ON CONFLICT (key) DO UPDATE SET value = excluded.value;

    INSERT INTO counter_log SELECT unnest(times), unnest(members), unnest(calls), unnest(asked);
    INSERT INTO counter_usage AS u SELECT unnest(accounts), today, unnest(amounts)
    ON CONFLICT (account) DO UPDATE
    SET day = today, used = excluded.used + CASE WHEN u.day >= today THEN u.used ELSE 0 END;

    IF new_charters IS NOT NULL THEN
        UPDATE counter_settings SET charters = new_charters, revision = revision + 1 WHERE id = 1;
    END IF;
    RETURN true;
END
$$;
