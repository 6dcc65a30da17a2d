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
 * Until when a server may accept writes by what its agent was told, reckoned beside the agent's own reckoning, to judge that: a ttl less the
 * margin from when a keepalive, a canary that standbys count, or a question to all other members was <em>sent</em>. Times are those of the
 * host's clock.
 */
final class Proof {

    /** What a server gets at the most that an agent finds running, until there is proof. */
    private static final long GRACE = Duration.ofSeconds(4).toNanos();

    /** The same where its agent held the key, and nobody knows what was left of it. */
    private static final long UNWATCHED_GRACE = Duration.ofSeconds(1).toNanos();

    /** The same where its agent was not to lead, and stops it as soon as it is seen to accept writes. */
    private static final long STANDBY_GRACE = Duration.ofSeconds(30).toNanos();

    /** What others have said, to a leader of that epoch. */
    private record Vouch(Epoch epoch, long untilNanos) {}

    private final SortedMap<Long, Epoch> counted = new TreeMap<>();
    private boolean leased;
    private long leaseUntil;
    private long graceUntil;
    private Vouch vouch;

    /**
     * For an agent that starts now.
     *
     * @param found what the watchdog process says
     * @param held whether its predecessor held the leader key
     * @param followed whether its predecessor had been told not to lead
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
     * How long {@code deadline}, which is still to come, goes on after the end of what is proven; 0 or less when it does not.
     *
     * @param accepted the epoch in which its agent acts: what others have said to a leader of another is nothing to it
     */
    long exceededBy(long deadline, Epoch accepted, long now) {
        var own = leased ? leaseUntil : graceUntil;
        var proven = vouch.epoch().equals(accepted) ? Math.max(own, vouch.untilNanos()) : own;
        return deadline - Math.max(now, proven);
    }

    /** Standbys have to acknowledge the canary with that id, under the names of that epoch. */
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
            // What was proven before lasts, as when etcd does not answer.
            case LeaseAnswer.Renewed(Renewal.Forgotten _) -> {}
            case LeaseAnswer.Acquired(Acquisition.StaleEpoch(var recorded))
            when recorded.isBefore(vouch.epoch()) -> lose(now);
            // Another leads, or nobody is to: whatever others have said for it is over, too.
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
