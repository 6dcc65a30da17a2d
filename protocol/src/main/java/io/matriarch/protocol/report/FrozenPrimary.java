package io.matriarch.protocol.report;

import java.util.Optional;

/** How an agent reports a frozen primary. It uses the state {@code UNKNOWN}, because earlier releases cannot read a new one. */
public final class FrozenPrimary {

    /** This text is part of the agent protocol, also for an early freeze. People are shown {@link #failure}. */
    private static final String FAILURE = "frozen at its write deadline";

    private FrozenPrimary() {}

    public static PostgresReport report(PostgresReport last) {
        return last.failed(FAILURE);
    }

    public static boolean isShownBy(PostgresReport report) {
        return report.state() == PostgresReport.ServerState.UNKNOWN
                && report.failure().equals(Optional.of(FAILURE));
    }

    /** Whether the server is frozen although its write deadline is still to come, as after an isolation (ADR 67). */
    public static boolean isEarly(AgentReport report) {
        return isShownBy(report.postgres()) && report.authority().isPositive();
    }

    /** The failure of the reported server, as operators see it. */
    public static Optional<String> failure(AgentReport report) {
        return isEarly(report)
                ? Optional.of("frozen before its write deadline")
                : report.postgres().failure();
    }
}
