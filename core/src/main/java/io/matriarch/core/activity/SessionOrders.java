package io.matriarch.core.activity;

import io.matriarch.protocol.activity.Session;
import io.matriarch.protocol.activity.SessionOrder;
import io.matriarch.protocol.activity.SessionOrder.Action;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.id.InstanceId;
import java.util.Optional;

/** Turns a process ID into an order that can hit only what the operator has seen. */
public final class SessionOrders {

    private SessionOrders() {}

    /** Why that session is not to be ended in that way. */
    public static Optional<Refusal> refusal(InstanceId instance, Session session, Action action) {
        var name = "session %d on %s".formatted(session.pid(), instance);
        if (session.internal()) {
            return Optional.of(new Refusal.NothingToDo(name
                    + " belongs to PostgreSQL, replication or Matriarch; `matriarch abort` ends a backup or a check"));
        }
        if (action == Action.CANCEL && !session.isActive()) {
            return Optional.of(
                    new Refusal.NothingToDo(
                            name
                                    + " runs no statement that could be canceled; terminate it to end its transaction and release its locks"));
        }
        if (action == Action.CANCEL && isCommitting(session)) {
            return Optional.of(
                    new Refusal.NotReady(
                            instance.cluster(),
                            name
                                    + " waits for a synchronous standby, and a cancel would report its commit as successful without one"));
        }
        return Optional.empty();
    }

    /** A shared connection may serve another client as soon as its transaction has ended. */
    public static ClusterCommand.EndSession command(InstanceId instance, Session session, Action action) {
        var mayBeShared = session.origin().sharedConnection()
                || (session.origin().client().isEmpty() && session.type().equals("client backend"));
        var isThisState = action == Action.CANCEL
                || (mayBeShared && session.transactionStart().isEmpty());
        return new ClusterCommand.EndSession(
                instance,
                new SessionOrder(
                        action,
                        session.pid(),
                        session.backendStart(),
                        session.stateChange().filter(_ -> isThisState),
                        session.transactionStart().filter(_ -> mayBeShared),
                        session.role(),
                        session.database(),
                        session.origin().client()),
                isCommitting(session));
    }

    private static boolean isCommitting(Session session) {
        return session.waitEvent().filter(Session.AWAITS_STANDBYS::equals).isPresent();
    }
}
