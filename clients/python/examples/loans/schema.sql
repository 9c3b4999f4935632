-- The tables of the loan service, for PostgreSQL and MariaDB. The client adds its own two (docs/guides/python.md).
-- Times are Unix microseconds.
CREATE TABLE IF NOT EXISTS accounts (
    reference  VARCHAR(64) NOT NULL PRIMARY KEY,
    id_number  VARCHAR(32) NOT NULL,
    phone      VARCHAR(32) NOT NULL,
    device     VARCHAR(64) NOT NULL,
    is_new     BOOLEAN     NOT NULL,    -- whether it has yet to be sent to the node
    measure    VARCHAR(32) NOT NULL     -- what is enforced now
);
CREATE INDEX IF NOT EXISTS new_accounts ON accounts (is_new);
-- Drawdowns are stored here too.
CREATE TABLE IF NOT EXISTS applications (
    id         VARCHAR(32) NOT NULL PRIMARY KEY,
    reference  VARCHAR(64) NOT NULL,
    requested  BIGINT      NOT NULL,    -- in fen
    applied_at BIGINT      NOT NULL,
    state      VARCHAR(16) NOT NULL,    -- APPROVED, REVIEW, VERIFY_IDENTITY, REFUSED or PAID
    offered    BIGINT      NOT NULL,
    check_at   BIGINT                   -- when to repeat a check that the node did not record
);
CREATE INDEX IF NOT EXISTS due_checks ON applications (check_at);
CREATE TABLE IF NOT EXISTS loans (
    loan         VARCHAR(32) NOT NULL PRIMARY KEY,  -- the ID of its application
    reference    VARCHAR(64) NOT NULL,
    granted_at   BIGINT      NOT NULL,
    has_consent  BOOLEAN     NOT NULL,  -- whether the borrower lets other lenders count it
    as_of        BIGINT      NOT NULL,  -- when it was in the following state
    status       VARCHAR(32) NOT NULL,  -- a LoanStatus
    days_overdue INTEGER     NOT NULL,
    buyer        VARCHAR(64) NOT NULL,
    send_at      BIGINT,                -- when the service should send that state
    is_reported  BOOLEAN     NOT NULL   -- whether any of its reports has succeeded
);
CREATE INDEX IF NOT EXISTS loans_by_customer ON loans (reference);
CREATE INDEX IF NOT EXISTS due_reports ON loans (send_at);
CREATE TABLE IF NOT EXISTS letters (
    id         VARCHAR(32) NOT NULL PRIMARY KEY,
    reference  VARCHAR(64) NOT NULL,
    subject    VARCHAR(64) NOT NULL     -- what the customer is to be told
);
