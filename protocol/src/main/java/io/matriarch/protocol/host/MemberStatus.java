package io.matriarch.protocol.host;

/** Why a standby serves no reads, as its agent is told. Its pooler leads to the primary meanwhile. */
public enum MemberStatus {
    SORTS_DIFFERENTLY,
    /** Its host is being drained, returns from that, or cannot open a database. */
    WITHDRAWN,
    /** Its host is drained, so the server runs only if it is assigned to be the primary. */
    STOPPED
}
