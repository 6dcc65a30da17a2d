package io.matriarch.protocol.handover;

/** Who manages a running cluster before and after a handover. */
public enum HandoverKind {
    FROM_PATRONI,
    /** From streaming replication without an HA tool. */
    FROM_REPLICATION,
    TO_PATRONI,
    /** To streaming replication without an HA tool. */
    TO_REPLICATION;

    /** Whether Matriarch manages the cluster afterwards. */
    public boolean adopts() {
        return this == FROM_PATRONI || this == FROM_REPLICATION;
    }

    /** The word for it in messages. */
    public String word() {
        return adopts() ? "adoption" : "release";
    }
}
