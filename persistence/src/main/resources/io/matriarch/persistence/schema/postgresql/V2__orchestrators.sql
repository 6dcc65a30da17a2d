-- Neither table belongs in a backup: both are rebuilt while orchestrators run.

-- Requests with an Idempotency-Key. The response columns are null while the request runs.
CREATE TABLE matriarch_request (
    idempotency_key VARCHAR(255) PRIMARY KEY,
    ordering        BIGSERIAL,
    fingerprint     VARCHAR(64)  NOT NULL,
    attempt         VARCHAR(64)  NOT NULL,
    created         BIGINT       NOT NULL,
    status          INTEGER,
    content_type    VARCHAR(255),
    body            BYTEA
);

-- The running orchestrators, if there are several.
CREATE TABLE matriarch_orchestrator (
    address     VARCHAR(300) PRIMARY KEY,
    incarnation BIGINT       NOT NULL,
    generation  BIGINT       NOT NULL,
    heartbeat   BIGINT       NOT NULL DEFAULT 0
);
