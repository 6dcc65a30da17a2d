package io.matriarch.core.activity;

import io.matriarch.protocol.activity.Session;
import io.matriarch.protocol.activity.SessionOrder;
import io.matriarch.protocol.activity.SessionOrder.Action;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.id.InstanceId;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Turns a process ID into an order that can hit only what the operator has seen. */
public final class SessionOrders {

    private static final Duration LASTING = Duration.ofSeconds(1);

    private SessionOrders() {}

    /** Why that session is not to be ended in that way. */
    public static Optional<Refusal> refusal(InstanceId instance, Session session, Action action) {
        var name = "session %d on %s".formatted(session.pid(), instance);
        if (session.internal()) {
            return Optional.of(new Refusal.NothingToDo(name
                    + " belongs to PostgreSQL, replication or Matriarch; `matriarch abort` ends a backup or a check"));
        }
        if (action == Action.CANCEL && !session.runsStatement()) {
            return Optional.of(
                    new Refusal.NothingToDo(
                            name
                                    + " runs no statement that could be canceled; terminate it to end its transaction and release its locks"));
        }
        if (action == Action.CANCEL && session.mayBeCommitting()) {
            return Optional.of(
                    new Refusal.NotReady(
                            instance.cluster(),
                            name
                                    + " may be committing, and a cancel would report its commit as successful without a standby; try again, or terminate it"));
        }
        return Optional.empty();
    }

    /**
     * A pooler can give a session to another client, so the order holds only for its present transaction, or while it stays idle. A busy
     * client of a session pool is the exception: its transactions end before any order arrives.
     *
     * @param now the server's time
     */
    public static ClusterCommand.EndSession command(InstanceId instance, Session session, Action action, Instant now) {
        var origin = session.origin();
        var isLasting = session.transactionStart()
                .or(session::stateChange)
                .filter(now.minus(LASTING)::isAfter)
                .isPresent();
        var mayChangeHands = origin.sharedConnection()
                || (origin.client().isEmpty() && !origin.via().isEmpty())
                || (session.peer().isEmpty() && isLasting);
        var isThisState = action == Action.CANCEL
                || (mayChangeHands && session.transactionStart().isEmpty());
        return new ClusterCommand.EndSession(
                instance,
                new SessionOrder(
                        action,
                        session.pid(),
                        session.backendStart(),
                        session.stateChange().filter(_ -> isThisState),
                        session.transactionStart().filter(_ -> mayChangeHands),
                        session.role(),
                        session.database(),
                        origin.client()),
                session.mayBeCommitting());
    }
}
