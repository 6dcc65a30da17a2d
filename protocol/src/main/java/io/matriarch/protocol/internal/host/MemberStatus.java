package io.matriarch.protocol.internal.host;

/** Why a standby serves no reads, as its agent is told. Its pooler leads to the primary meanwhile. */
public enum MemberStatus {
    SORTS_DIFFERENTLY,
    /** Its host is being drained, or returns from that. */
    WITHDRAWN,
    /** Its host is drained, so the server runs only if it is told to lead. */
    STOPPED
}
