package io.matriarch.protocol.sidecar;

import com.fasterxml.jackson.annotation.JsonProperty;

/** For how long a client keeps its server connection. */
public enum PoolMode {
    /** Until the client leaves. */
    @JsonProperty("session")
    SESSION,
    /** For a transaction. */
    @JsonProperty("transaction")
    TRANSACTION,
    /** For a statement. */
    @JsonProperty("statement")
    STATEMENT
}
