-- Raises schema 1 to 2. It waits for no reader, so it can run during a backup.

SELECT FROM counter_settings WHERE id = 1 FOR UPDATE;

-- One row for each commit and member whose entries it has changed. Its hashes cannot be compressed.
CREATE TABLE IF NOT EXISTS counter_changes (
    member text,
    number bigint,
    token bigint NOT NULL,
    at bigint NOT NULL,
    changes bytea NOT NULL,
    PRIMARY KEY (member, number)
) WITH (toast_tuple_target = 8160);

-- Returns the number of each member's new row, or NULL after a conflict. Revisions follow
-- the clock, so that none is used again after a loss.
CREATE OR REPLACE FUNCTION counter_commit_2(
    today bigint, read_revision bigint, new_charters bytea,
    read_subjects bytea[], read_versions bigint[],
    subjects bytea[], subject_values bytea[], dues bigint[],
    keys bytea[], key_values bytea[],
    times bigint[], members text[], calls text[], asked bytea[],
    accounts text[], amounts bigint[], limits bigint[],
    new_token bigint, changed_at bigint, owners text[], owner_changes bytea[], changes_settings boolean
) RETURNS bigint[] LANGUAGE plpgsql AS $$
DECLARE
    numbers bigint[] := '{}';
    new_number bigint;
BEGIN
    IF NOT counter_commit(
        today, read_revision, new_charters, read_subjects, read_versions, subjects, subject_values, dues,
        keys, key_values, times, members, calls, asked, accounts, amounts, limits
    ) THEN
        RETURN NULL;
    END IF;
    FOR i IN 1 .. cardinality(owners) LOOP
        INSERT INTO counter_changes VALUES (
            owners[i],
            coalesce((SELECT number FROM counter_changes WHERE member = owners[i] ORDER BY number DESC LIMIT 1), 0) + 1,
            new_token, changed_at, owner_changes[i]
        ) RETURNING number INTO new_number;
        numbers := numbers || new_number;
    END LOOP;
    IF changes_settings THEN
        UPDATE counter_settings
        SET revision = greatest(revision + 1, extract(epoch FROM clock_timestamp()) * 1000000) WHERE id = 1;
    END IF;
    RETURN numbers;
END
$$;

DO $$
BEGIN
    UPDATE counter_settings
    SET identity = set_byte(identity, 0, 2),
        revision = greatest(revision + 1, extract(epoch FROM clock_timestamp()) * 1000000)
    WHERE id = 1 AND get_byte(identity, 0) = 1;
    -- Restoring a dump of schema 1 leaves this table in place, and its rows would hide the loss.
    IF FOUND THEN
        TRUNCATE counter_changes;
    END IF;
END
$$;
