package io.matriarch.protocol.upgrade;

/** How a member's data directory differs from the primary's in a major upgrade. Only a clone makes them equal. */
public enum DataMismatch {
    /** The files differ, so one of the two copies may be damaged. */
    FILES,
    /** The storage format differs, which casts no doubt on either copy. */
    FORMAT
}
