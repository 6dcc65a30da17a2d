-- The tables of akka-projection-jdbc 1.4, with the columns that it expects. A subscription, such as a webhook, has one row
-- for each cluster (projection_key) with the sequence number of the last event that it has handled.
CREATE TABLE "matriarch_offset" (
    "projection_name" VARCHAR(255) NOT NULL,
    "projection_key"  VARCHAR(255) NOT NULL,
    "current_offset"  VARCHAR(255) NOT NULL,
    "manifest"        VARCHAR(4)   NOT NULL,
    "mergeable"       BOOLEAN      NOT NULL,
    "last_updated"    BIGINT       NOT NULL,
    PRIMARY KEY ("projection_name", "projection_key")
);

-- Read by the library at each start; Matriarch pauses no projection.
CREATE TABLE "matriarch_projection" (
    "projection_name" VARCHAR(255) NOT NULL,
    "projection_key"  VARCHAR(255) NOT NULL,
    "paused"          BOOLEAN      NOT NULL,
    "last_updated"    BIGINT       NOT NULL,
    PRIMARY KEY ("projection_name", "projection_key")
);
