package io.matriarch.protocol.state;

/** Whether Matriarch manages a cluster. */
public enum Lifecycle {
    /** It was never declared. */
    UNKNOWN,
    MANAGED,
    /** It is being removed. */
    LEAVING,
    REMOVED
}
