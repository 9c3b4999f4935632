-- The tables of a follower and its mirror. Several followers may share them; their names may be others.
-- Times are microseconds since 1970-01-01T00:00:00Z: FROM_UNIXTIME(since / 1e6) shows them.

-- One row for each follower. Every transaction of a follower locks its row first (SELECT ... FOR UPDATE) and writes only
-- if node_cursor is still the one that it wrote or read last. So two followers of one name cannot both apply a change.
CREATE TABLE IF NOT EXISTS interlock_follower (
    name        VARCHAR(64) NOT NULL PRIMARY KEY,
    node_cursor TEXT,                   -- where the node's stream goes on; NULL or partial:...: begin with a snapshot
    as_of       BIGINT      NOT NULL    -- the mirror was up to date then; 0: never
) ENGINE = InnoDB DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin;

-- The customers to whom a measure applies. Who is not here has none.
-- The collation tells references apart that differ in case, or in blanks at the end.
CREATE TABLE IF NOT EXISTS interlock_mirror (
    follower       VARCHAR(64)  NOT NULL,   -- interlock_follower.name
    reference      VARCHAR(128) NOT NULL,   -- the platform's own reference of the customer
    customer_group VARCHAR(32)  NOT NULL,   -- '': he is in no group
    measure        VARCHAR(32)  NOT NULL,   -- OBSERVE, REVIEW, REDUCE_LIMIT, ZERO_LIMIT, FREEZE, LOCK or CLOSE
    since          BIGINT       NOT NULL,   -- since when the measure applies to him
    PRIMARY KEY (follower, reference)
) ENGINE = InnoDB DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin;
