package io.matriarch.protocol.member;

/** How far an instance has come in its cluster. */
public enum Membership {
    /** Declared, and never seen streaming: being built. No candidate. */
    EXPECTED,
    /** It is the primary, or has streamed and caught up as confirmed by the primary. */
    JOINED,
    /** It had joined, and is unreachable or has not streamed since. */
    LOST
}
