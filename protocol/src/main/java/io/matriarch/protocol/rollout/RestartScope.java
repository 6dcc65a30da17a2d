package io.matriarch.protocol.rollout;

/** Which instances a rolling restart is for. */
public enum RestartScope {
    /** Every instance. */
    ALL,
    /** Those with a parameter change that takes effect only after a restart. */
    PENDING,
    /** Those that run an older minor version than is installed on their host. */
    OUTDATED;

    /** The name of the operation in messages. */
    public String words() {
        return switch (this) {
            case ALL -> "rolling restart";
            case PENDING -> "rolling restart for pending parameters";
            case OUTDATED -> "minor upgrade";
        };
    }
}
