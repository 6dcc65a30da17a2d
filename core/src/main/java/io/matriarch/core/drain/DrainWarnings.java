package io.matriarch.core.drain;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.report.PostgresReport;
import java.util.List;
import java.util.Optional;

/** What the reports say of the clients that a planned stop would meet, for its plan. */
public final class DrainWarnings {

    private static final OperationId PLANNED = new OperationId("planned");

    private DrainWarnings() {}

    /** Descriptions of the long transactions on that server. */
    public static List<String> transactions(DecisionContext before, InstanceId id) {
        return new Drain(before, PLANNED, id).transactions();
    }

    public static List<InstanceId> withBlockedReplay(DecisionContext before) {
        return before.members(id -> before.observed()
                .node(id)
                .postgres()
                .filter(PostgresReport::replayIsBlocked)
                .isPresent());
    }

    public static String ofBlockedReplay(DecisionContext before, InstanceId standby) {
        var readers = transactions(before, standby);
        return "WAL replay on %s is paused or blocked; if writes would wait for it, it is resumed and the queries in its way are ended, except with --no-terminate%s"
                .formatted(standby, readers.isEmpty() ? "" : ": " + String.join(", ", readers));
    }

    /** Names the long transactions that the drain is going to wait for; empty if there are none. */
    public static Optional<String> beforeStopOf(DecisionContext before, InstanceId id) {
        return new Drain(before, PLANNED, id).warning();
    }

    /** How many pooled sessions a planned stop of that server ends; empty without session pools. */
    public static Optional<String> endedSessions(DecisionContext before, InstanceId id) {
        return new Drain(before, PLANNED, id).endedSessions();
    }
}
