-- API tokens. Times are milliseconds since 1970. The history of a name is in event_journal, under token|NAME.
CREATE TABLE matriarch_token (
    token_name VARCHAR(63) PRIMARY KEY,
    token_hash VARCHAR(64) NOT NULL UNIQUE,
    token_role VARCHAR(16) NOT NULL,
    -- Comma-separated; empty for all clusters.
    clusters   TEXT        NOT NULL,
    created    BIGINT      NOT NULL,
    created_by VARCHAR(63) NOT NULL,
    expires    BIGINT      NOT NULL,
    revoked    BIGINT
);

-- The order of the audit log's hash chain, as ranges of event_journal.ordering. Each export appends what is new.
CREATE TABLE matriarch_audit (
    range_number   BIGINT PRIMARY KEY,
    first_ordering BIGINT NOT NULL,
    last_ordering  BIGINT NOT NULL
);
