-- The tables of the loan service, for PostgreSQL, MariaDB and MySQL. Times are Unix milliseconds.
-- The UNIQUE constraints only create indexes, in a syntax that all three accept.
CREATE TABLE IF NOT EXISTS account (
    customer  VARCHAR(64)  NOT NULL PRIMARY KEY,
    id_number VARCHAR(32)  NOT NULL,
    device    VARCHAR(128) NOT NULL,
    is_open   BOOLEAN      NOT NULL,    -- whether the node has accepted the customer
    measure   VARCHAR(32)  NOT NULL     -- what is enforced now
);
CREATE TABLE IF NOT EXISTS account_history (
    customer       VARCHAR(64) NOT NULL,
    measure_before VARCHAR(32) NOT NULL,
    measure_after  VARCHAR(32) NOT NULL,
    why            VARCHAR(32) NOT NULL
);
CREATE TABLE IF NOT EXISTS letter (
    customer VARCHAR(64) NOT NULL,
    subject  VARCHAR(64) NOT NULL       -- what your mail system must tell the customer
);
-- Drawdowns are stored here too.
CREATE TABLE IF NOT EXISTS application (
    id         VARCHAR(36) NOT NULL PRIMARY KEY,
    customer   VARCHAR(64) NOT NULL,
    requested  BIGINT      NOT NULL,    -- in fen
    applied_at BIGINT      NOT NULL,
    state      VARCHAR(16) NOT NULL,
    offered    BIGINT      NOT NULL,
    check_at   BIGINT,                  -- when to repeat a check that the node did not record
    UNIQUE (check_at, id)
);
CREATE TABLE IF NOT EXISTS loan (
    id           VARCHAR(36) NOT NULL PRIMARY KEY,  -- the ID of its application
    customer     VARCHAR(64) NOT NULL,
    granted_at   BIGINT      NOT NULL,
    has_consent  BOOLEAN     NOT NULL,  -- whether the borrower lets other lenders count it
    as_of        BIGINT      NOT NULL,  -- when it was in the following state
    status       VARCHAR(32) NOT NULL,  -- a LoanStatus
    days_overdue INTEGER     NOT NULL,
    buyer        VARCHAR(64) NOT NULL,
    send_at      BIGINT,                -- when the service should send that state
    is_reported  BOOLEAN     NOT NULL,  -- whether any of its reports has succeeded
    UNIQUE (customer, id),
    UNIQUE (send_at, id)
);
