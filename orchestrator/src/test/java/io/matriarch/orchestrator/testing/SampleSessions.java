package io.matriarch.orchestrator.testing;

import io.matriarch.protocol.activity.LockWait;
import io.matriarch.protocol.activity.Pool;
import io.matriarch.protocol.activity.ProxyActivity;
import io.matriarch.protocol.activity.ServerActivity;
import io.matriarch.protocol.activity.Session;
import io.matriarch.protocol.activity.SessionOrder;
import io.matriarch.protocol.activity.SessionOrigin;
import io.matriarch.protocol.activity.StatementCost;
import io.matriarch.protocol.activity.VacuumBlocker;
import io.matriarch.protocol.inspection.Inspection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Members on which an idle transaction blocks a statement. */
public final class SampleSessions {

    public static final int HOLDER = 4710;
    public static final int WAITER = 4711;
    public static final Instant NOW = Instant.parse("2026-01-01T00:10:00Z");

    private SampleSessions() {}

    public static Session session(int pid, String state, String statement) {
        return new Session(
                pid,
                "client backend",
                false,
                Optional.of("app"),
                Optional.of("shop"),
                Optional.of("till"),
                Optional.of(state),
                Optional.empty(),
                NOW.minusSeconds(600),
                Optional.of(NOW.minusSeconds(300)),
                Optional.of(NOW.minusSeconds(200)),
                Optional.of(statement),
                Optional.empty(),
                Optional.of("10.9.9.9:" + pid),
                SessionOrigin.UNKNOWN);
    }

    public static Session holder() {
        return session(HOLDER, "idle in transaction", "update cards set number = '4111-1111'");
    }

    public static Session waiter() {
        return session(WAITER, "active", "alter table cards add note text")
                .withLock(Optional.of(new LockWait(
                        "AccessExclusiveLock", "public.cards", Optional.of(NOW.minusSeconds(9)), List.of(HOLDER))));
    }

    /** The answer of a member with those sessions. */
    public static Object answer(Inspection<?> inspection, Session... sessions) {
        return switch (inspection) {
            case Inspection.Proxies _ ->
                new ProxyActivity(
                        List.of(),
                        List.of(new Pool(6433, "shop", "app", "transaction", 9, 7, Duration.ofSeconds(4), 2, 0)),
                        List.of());
            case Inspection.Sessions _ ->
                new ServerActivity(
                        NOW,
                        sessions.length,
                        100,
                        List.of(sessions),
                        0,
                        List.of(new VacuumBlocker("slot", "feed", Optional.empty(), 1_200, Optional.empty())));
            case Inspection.Statements _ ->
                new StatementCost[] {
                    new StatementCost(
                            "-42",
                            Optional.of("app"),
                            Optional.of("shop"),
                            4,
                            Duration.ofSeconds(2),
                            8,
                            0,
                            0,
                            Optional.of("select * from cards"))
                };
            case Inspection.End _ -> SessionOrder.Outcome.DONE;
            default -> "not sampled";
        };
    }
}
