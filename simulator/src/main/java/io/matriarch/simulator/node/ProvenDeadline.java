package io.matriarch.simulator.node;

import io.matriarch.agent.deadman.WatchdogDeadline;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.state.Input;
import io.matriarch.agent.state.LeaseAnswer;
import io.matriarch.etcd.lease.LeaderLease.Acquisition;
import io.matriarch.etcd.lease.LeaderLease.Release;
import io.matriarch.etcd.lease.LeaderLease.Renewal;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.Epoch;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The write deadline that an agent's inputs justify, computed independently to check the agent's own. It is the TTL
 * less the margin after a keepalive, a heartbeat write that standbys acknowledge, or a failsafe request was
 * <em>sent</em>. Times are on the host's clock.
 */
final class ProvenDeadline {

    /** The longest grace period for a server that a new agent finds running. */
    private static final long GRACE = Duration.ofSeconds(4).toNanos();

    /** The grace period if the previous agent held the leader key and its remaining time is unknown. */
    private static final long UNWATCHED_GRACE = Duration.ofSeconds(1).toNanos();

    /**
     * The grace period if the previous agent was not to be primary; the new one stops the server as soon as it sees it
     * writable.
     */
    private static final long STANDBY_GRACE = Duration.ofSeconds(30).toNanos();

    /** An extension of the deadline by other members, valid for the primary of that epoch. */
    private record Extension(Epoch epoch, long untilNanos) {}

    private final SortedMap<Long, Epoch> counted = new TreeMap<>();
    private boolean leased;
    private long leaseUntil;
    private long graceUntil;
    private Extension extension;

    /**
     * For an agent that starts now.
     *
     * @param found the state of the watchdog process
     * @param held whether the previous agent held the leader key
     * @param followed whether the previous agent's assignment was not to be primary
     */
    ProvenDeadline(WatchdogDeadline found, boolean held, boolean followed, long now) {
        var usual = followed && !held ? STANDBY_GRACE : GRACE;
        graceUntil = switch (found) {
            case WatchdogDeadline.Armed(var until, var _) -> Math.min(until, now + GRACE);
            case WatchdogDeadline.Disarmed _ -> now + usual;
            case WatchdogDeadline.NoWatchdog _ -> now + (held ? UNWATCHED_GRACE : usual);
        };
        leaseUntil = now;
        extension = new Extension(Epoch.NONE, now);
    }

    /**
     * By how much a future {@code deadline} exceeds the proven one; 0 or less if it does not.
     *
     * @param accepted the agent's epoch; an extension for another epoch does not count
     */
    long exceededBy(long deadline, Epoch accepted, long now) {
        var own = leased ? leaseUntil : graceUntil;
        var proven = extension.epoch().equals(accepted) ? Math.max(own, extension.untilNanos()) : own;
        return deadline - Math.max(now, proven);
    }

    /** Records that standbys have to acknowledge the heartbeat with that ID, under their names of that epoch. */
    void awaitsStandbys(long id, Epoch epoch) {
        counted.put(id, epoch);
    }

    void onInput(Input input, LeaseTimings timings, long now) {
        var lasts = timings.ttl().minus(timings.margin()).toNanos();
        if (input instanceof Input.LeaseAnswered answered) {
            answered(answered, lasts, now);
        } else if (input instanceof Input.HeartbeatEnded(var id, var sent, var outcome)) {
            var epoch = counted.remove(id);
            if (epoch != null && outcome instanceof Outcome.Done) {
                extend(epoch, sent + lasts);
            }
        } else if (input instanceof Input.Received(var _, ToAgent.Confirm(var request, var _))) {
            extend(request.epoch(), request.askedNanos() + lasts);
        }
    }

    private void extend(Epoch epoch, long until) {
        if (extension.epoch().isBefore(epoch) || (extension.epoch().equals(epoch) && until > extension.untilNanos())) {
            extension = new Extension(epoch, until);
        }
    }

    private void answered(Input.LeaseAnswered answered, long lasts, long now) {
        var until = answered.sentNanos() + lasts;
        switch (answered.answer()) {
            case LeaseAnswer.Acquired(Acquisition.Taken _) -> hold(until);
            case LeaseAnswer.Renewed(Renewal.Renewed _) -> hold(leased ? Math.max(leaseUntil, until) : until);
            case LeaseAnswer.Renewed(Renewal.Lost _) -> lose(now);
            // The proven deadline stays, as when etcd does not answer.
            case LeaseAnswer.Renewed(Renewal.Forgotten _) -> {}
            case LeaseAnswer.Acquired(Acquisition.StaleEpoch(var recorded))
            when recorded.isBefore(extension.epoch()) -> lose(now);
            // Another instance is primary, or none is to be: extensions by other members end too.
            case LeaseAnswer.Acquired(Acquisition.HeldBy _),
                    LeaseAnswer.Acquired(Acquisition.StaleEpoch _),
                    LeaseAnswer.Released(Release.Released _) -> {
                lose(now);
                extension = new Extension(Epoch.NONE, now);
            }
            case LeaseAnswer.Acquired _,
                    LeaseAnswer.Renewed _,
                    LeaseAnswer.Released _,
                    LeaseAnswer.LagRecorded _,
                    LeaseAnswer.Recorded _ -> {}
        }
    }

    private void lose(long now) {
        leased = false;
        graceUntil = Math.min(graceUntil, now);
    }

    private void hold(long until) {
        leased = true;
        leaseUntil = until;
    }
}
