package io.matriarch.protocol.internal.report;

import io.matriarch.protocol.agent.PostgresReport;
import java.util.Optional;

/** How an agent reports a frozen primary. It uses the state {@code UNKNOWN}, because earlier releases cannot read a new one. */
public final class FrozenPrimary {

    /** This text is part of the agent protocol. */
    private static final String FAILURE = "frozen at its write deadline";

    private FrozenPrimary() {}

    public static PostgresReport report(PostgresReport last) {
        return last.failed(FAILURE);
    }

    public static boolean isShownBy(PostgresReport report) {
        return report.state() == PostgresReport.ServerState.UNKNOWN
                && report.failure().equals(Optional.of(FAILURE));
    }
}
