package io.matriarch.orchestrator.node;

import akka.actor.Cancellable;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.report.AgentReport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the events of one link to its supervisor, except for heartbeats: a report that the cluster takes directly only moves the deadline
 * for the next one. It never overtakes an event in the supervisor's mailbox.
 */
public final class LinkInbox implements Consumer<NodeConnector.LinkEvent> {

    private record Awaited(Supplier<Cancellable> schedule, Cancellable timer) {}

    private final Predicate<AgentReport> heartbeats;
    private final Consumer<NodeConnector.LinkEvent> supervisor;
    private @Nullable Awaited awaited;
    private long unhandled;

    public LinkInbox(Predicate<AgentReport> heartbeats, Consumer<NodeConnector.LinkEvent> supervisor) {
        this.heartbeats = heartbeats;
        this.supervisor = supervisor;
    }

    @Override
    public synchronized void accept(NodeConnector.LinkEvent event) {
        if (unhandled == 0
                && awaited != null
                && event instanceof NodeConnector.LinkEvent.Received(FromAgent.Reported(var report))
                && awaited.timer().cancel()
                && heartbeats.test(report)) {
            await(awaited.schedule());
        } else {
            unhandled++;
            supervisor.accept(event);
        }
    }

    /** The supervisor has dealt with one event. */
    public synchronized void handled() {
        unhandled--;
    }

    /** Replaces the deadline. {@code schedule} starts its timer, now and after each heartbeat. */
    public synchronized void await(Supplier<Cancellable> schedule) {
        close();
        awaited = new Awaited(schedule, schedule.get());
    }

    /** Cancels the deadline. */
    public synchronized void close() {
        if (awaited != null) {
            awaited.timer().cancel();
            awaited = null;
        }
    }
}
