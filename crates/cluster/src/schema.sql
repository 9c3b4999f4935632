-- One row, updated by every step. No changing column is indexed and its page is kept almost empty,
-- so updates stay on the page (HOT). Truncation by VACUUM would lock the table.
-- Later schema versions must keep these columns, so that older programs can report the version.
CREATE TABLE interlock_head (
    id integer PRIMARY KEY CHECK (id = 1),
    schema_version integer NOT NULL,
    cluster bytea NOT NULL,
    step bigint NOT NULL DEFAULT 0,
    hash bytea NOT NULL,
    term bigint NOT NULL DEFAULT 0,
    version bigint NOT NULL DEFAULT 0,
    leader text,
    -- Random for each acquisition: a database that has lost commits can issue a term twice.
    token bytea,
    successor text,
    -- The server process and table file at the last acquisition, and whether they were the same at
    -- the one before.
    server text,
    continuous boolean NOT NULL DEFAULT false,
    halted text,
    epoch bigint NOT NULL,
    oldest_epoch bigint NOT NULL,
    state_epoch bigint NOT NULL,
    state bytea
) WITH (fillfactor = 10, toast_tuple_target = 3000, vacuum_truncate = false);

CREATE TABLE interlock_steps (
    step bigint PRIMARY KEY,
    term bigint NOT NULL,
    epoch bigint NOT NULL,
    previous_hash bytea NOT NULL,
    payload bytea NOT NULL
) WITH (toast_tuple_target = 8160, vacuum_truncate = false);

-- Ciphertext does not compress.
ALTER TABLE interlock_head ALTER state SET STORAGE EXTERNAL;
ALTER TABLE interlock_steps ALTER payload SET STORAGE EXTERNAL;

CREATE TABLE interlock_epochs (
    epoch bigint PRIMARY KEY,
    started_at timestamptz NOT NULL DEFAULT now()
);

CREATE TABLE interlock_nodes (
    name text PRIMARY KEY,
    address text NOT NULL,
    version text NOT NULL,
    step bigint NOT NULL,
    eligible boolean NOT NULL,
    registered_at timestamptz NOT NULL DEFAULT now()
);
