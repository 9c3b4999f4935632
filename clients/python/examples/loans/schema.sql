-- The tables of the loan service, for PostgreSQL and MariaDB. The client adds its own two (docs/guides/python.md).
CREATE TABLE IF NOT EXISTS accounts (
    reference  VARCHAR(64) NOT NULL PRIMARY KEY,
    id_number  VARCHAR(32) NOT NULL,
    phone      VARCHAR(32) NOT NULL,
    device     VARCHAR(64) NOT NULL,
    is_known   BOOLEAN     NOT NULL,    -- whether the node knows that he is a customer
    measure    VARCHAR(32) NOT NULL     -- what is enforced now
);
CREATE TABLE IF NOT EXISTS loans (
    id         VARCHAR(32) NOT NULL PRIMARY KEY,
    reference  VARCHAR(64) NOT NULL,
    amount     BIGINT      NOT NULL,    -- in fen
    state      VARCHAR(16) NOT NULL     -- GRANTED, REVIEW or REFUSED
);
CREATE TABLE IF NOT EXISTS loan_states (
    loan         VARCHAR(32) NOT NULL PRIMARY KEY,
    reference    VARCHAR(64) NOT NULL,
    status       VARCHAR(32) NOT NULL,  -- a LoanStatus
    days_overdue INTEGER     NOT NULL,
    granted_at   VARCHAR(32) NOT NULL,  -- ISO 8601
    as_of        VARCHAR(32) NOT NULL,  -- when the status last changed
    result       VARCHAR(32)            -- a LoanResult, or NULL until this state is reported
);
CREATE TABLE IF NOT EXISTS letters (
    id         VARCHAR(32) NOT NULL PRIMARY KEY,
    reference  VARCHAR(64) NOT NULL,
    subject    VARCHAR(64) NOT NULL     -- what the customer is to be told
);
