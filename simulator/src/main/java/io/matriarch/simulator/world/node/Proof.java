package io.matriarch.simulator.world.node;

import io.matriarch.agent.Input;
import io.matriarch.agent.LeaseAnswer;
import io.matriarch.agent.deadman.Vigil;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.lease.LeaderLease.Acquisition;
import io.matriarch.lease.LeaderLease.Release;
import io.matriarch.lease.LeaderLease.Renewal;
import io.matriarch.protocol.agent.LeaseTimings;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.Epoch;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The write deadline that an agent's inputs justify, computed independently to check the agent's own. It is the TTL
 * less the margin after a keepalive, a heartbeat write that standbys acknowledge, or a failsafe request was
 * <em>sent</em>. Times are on the host's clock.
 */
final class Proof {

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
    private record Vouch(Epoch epoch, long untilNanos) {}

    private final SortedMap<Long, Epoch> counted = new TreeMap<>();
    private boolean leased;
    private long leaseUntil;
    private long graceUntil;
    private Vouch vouch;

    /**
     * For an agent that starts now.
     *
     * @param found the state of the watchdog process
     * @param held whether the previous agent held the leader key
     * @param followed whether the previous agent's assignment was not to be primary
     */
    Proof(Vigil found, boolean held, boolean followed, long now) {
        var usual = followed && !held ? STANDBY_GRACE : GRACE;
        graceUntil = switch (found) {
            case Vigil.Guard(var until, var _) -> Math.min(until, now + GRACE);
            case Vigil.Rest _ -> now + usual;
            case Vigil.Unwatched _ -> now + (held ? UNWATCHED_GRACE : usual);
        };
        leaseUntil = now;
        vouch = new Vouch(Epoch.NONE, now);
    }

    /**
     * By how much a future {@code deadline} exceeds the proven one; 0 or less if it does not.
     *
     * @param accepted the agent's epoch; an extension for another epoch does not count
     */
    long exceededBy(long deadline, Epoch accepted, long now) {
        var own = leased ? leaseUntil : graceUntil;
        var proven = vouch.epoch().equals(accepted) ? Math.max(own, vouch.untilNanos()) : own;
        return deadline - Math.max(now, proven);
    }

    /** Records that standbys have to acknowledge the heartbeat with that ID, under their names of that epoch. */
    void counts(long id, Epoch epoch) {
        counted.put(id, epoch);
    }

    void heard(Input input, LeaseTimings timings, long now) {
        var lasts = timings.ttl().minus(timings.margin()).toNanos();
        if (input instanceof Input.Answered answered) {
            answered(answered, lasts, now);
        } else if (input instanceof Input.Sung(var id, var sent, var outcome)) {
            var epoch = counted.remove(id);
            if (epoch != null && outcome instanceof Outcome.Done) {
                vouched(epoch, sent + lasts);
            }
        } else if (input instanceof Input.Received(var _, ToAgent.Confirm(var appeal, var _))) {
            vouched(appeal.epoch(), appeal.askedNanos() + lasts);
        }
    }

    private void vouched(Epoch epoch, long until) {
        if (vouch.epoch().isBefore(epoch) || (vouch.epoch().equals(epoch) && until > vouch.untilNanos())) {
            vouch = new Vouch(epoch, until);
        }
    }

    private void answered(Input.Answered answered, long lasts, long now) {
        var until = answered.sentNanos() + lasts;
        switch (answered.answer()) {
            case LeaseAnswer.Acquired(Acquisition.Taken _) -> hold(until);
            case LeaseAnswer.Renewed(Renewal.Renewed _) -> hold(leased ? Math.max(leaseUntil, until) : until);
            case LeaseAnswer.Renewed(Renewal.Lost _) -> lose(now);
            // The proven deadline stays, as when etcd does not answer.
            case LeaseAnswer.Renewed(Renewal.Forgotten _) -> {}
            case LeaseAnswer.Acquired(Acquisition.StaleEpoch(var recorded))
            when recorded.isBefore(vouch.epoch()) -> lose(now);
            // Another instance is primary, or none is to be: extensions by other members end too.
            case LeaseAnswer.Acquired(Acquisition.HeldBy _),
                    LeaseAnswer.Acquired(Acquisition.StaleEpoch _),
                    LeaseAnswer.Released(Release.Released _) -> {
                lose(now);
                vouch = new Vouch(Epoch.NONE, now);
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
