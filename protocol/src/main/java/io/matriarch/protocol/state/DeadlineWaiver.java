package io.matriarch.protocol.state;

import java.util.Optional;

/**
 * Why a primary may run without a write deadline (ADR 61). Its agent checks the reason again before it suspends the
 * watchdog.
 */
public enum DeadlineWaiver {
    /** No other member exists that could be promoted. */
    ONLY_MEMBER,
    /** Detaching its synchronous standbys fences it. */
    SYNCHRONOUS_STANDBYS;

    /** Empty wherever a Patroni or another site could replace the primary without detaching its standbys. */
    public static Optional<DeadlineWaiver> of(ClusterState state) {
        if (state.isStandby() || state.handover().isPresent() || SitePair.isIn(state.settings())) {
            return Optional.empty();
        }
        return state.instances().size() == 1
                ? Optional.of(ONLY_MEMBER)
                : Optional.of(SYNCHRONOUS_STANDBYS)
                        .filter(_ -> state.isQuorum() && !state.standbys().isEmpty());
    }

    public static boolean isAllowed(ClusterState state) {
        return of(state).isPresent();
    }
}
