package io.matriarch.agent.rules;

import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.report.AgentReport;
import java.time.Duration;
import java.util.Optional;

/** What the agent's state means for clients: whether they should wait for the local server or for the next primary. */
public record Availability(AgentState state) {

    private static final Duration SOON_BACK = Duration.ofSeconds(10);

    /**
     * A former primary replays WAL before it serves readers again. Held clients are released before a usual timeout of
     * 30 s.
     */
    private static final Duration LONGEST_HELD_START = Duration.ofSeconds(25);

    /**
     * When this instance last accepted writes as primary, in monotonic nanoseconds; empty once another is primary.
     *
     * @param before the previous result
     */
    public Optional<Long> lastPrimaryNanos(Optional<Long> before, long nowNanos) {
        if (new SiteClients(state).areAccepted(nowNanos)
                || (holdsClients()
                        && state.leader().equals(Optional.of(state.config().instance())))) {
            return Optional.of(nowNanos);
        }
        if (state.leader().isEmpty()) {
            return before;
        }
        return state.lastReport()
                .filter(AgentReport::servesWrites)
                .filter(report -> state.leader().get().equals(report.instance()))
                .map(_ -> nowNanos);
    }

    /** Whether the primary has stopped or is stopping, and this agent knows of no successor that accepts writes. */
    public boolean isBetweenPrimaries() {
        return state.persisted()
                .assignment()
                .filter(goal -> switch (goal) {
                    case Assignment.Lead lead ->
                        lead.upstream().isEmpty()
                                && state.lastReport()
                                        .filter(report -> report.postgres().mayBeWritable())
                                        .isEmpty();
                    case Assignment.Follow follow -> !follow.leaderReady();
                    case Assignment.Detach _ -> true;
                    case Assignment.Rest _ -> holdsClients();
                })
                .isPresent();
    }

    /**
     * Whether the local server is stopping, has just exited or is starting, so that clients should wait for it. Empty
     * if unknown.
     */
    public Optional<Boolean> serverAwayAt(long nowNanos) {
        if (state.work().isRunning(ServerWork.Stop.class) || holdsClients()) {
            return Optional.of(true);
        }
        var soon = nowNanos - state.server().sinceNanos() < SOON_BACK.toNanos();
        return switch (state.server().lastPoll().state()) {
            case RUNNING -> Optional.of(state.server().mustKill());
            case STOPPING -> Optional.of(true);
            case STOPPED, CRASHED -> Optional.of(soon);
            case STARTING -> Optional.of(nowNanos - state.server().sinceNanos() < LONGEST_HELD_START.toNanos());
            case ABSENT, INITIALIZING, CLONING, REWINDING -> Optional.of(false);
            case UNKNOWN -> state.server().isDown() ? Optional.of(soon) : Optional.empty();
        };
    }

    /** Whether the instance is assigned to stay stopped, other than for a major upgrade. */
    public boolean isToStayStopped() {
        return state.persisted()
                        .assignment()
                        .filter(Assignment.Rest.class::isInstance)
                        .isPresent()
                && state.persisted().hold().isEmpty();
    }

    private boolean holdsClients() {
        return state.persisted().hold().filter(Assignment.Hold::clientsWait).isPresent();
    }
}
