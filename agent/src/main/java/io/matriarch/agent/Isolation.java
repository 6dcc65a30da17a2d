package io.matriarch.agent;

import io.matriarch.agent.rest.MemberProbeResult;
import io.matriarch.protocol.Withers;
import io.matriarch.agent.rest.MemberProbe;
import io.matriarch.failover.internal.FailoverDelay;
import io.matriarch.lease.LeaderLease.Acquisition;
import io.matriarch.lease.LeaderLease.Recording;
import io.matriarch.lease.LeaderLease.Renewal;
import io.matriarch.protocol.agent.Assignment.Lead;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.Member;
import io.matriarch.protocol.cluster.StandbySet;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.internal.host.MemberStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The early freeze (ADR 67): a primary that reaches no member, no etcd and no orchestrator is frozen just before {@code pg_failover_delay}
 * ends. It limits stale answers, and is no fence. Times are monotonic nanoseconds.
 *
 * @param contactNanos when a member's host, etcd or an orchestrator last answered
 * @param round the last round of probes
 * @param unansweredNanos when the last round began that no member answered, if that was after the last contact
 * @param frozenUntil when the watchdog ends the early freeze by itself
 * @param endedNanos when this agent last told the watchdog to end an early freeze, which is also its first order of that kind
 * @param outdated the last epoch of this primary in which a member has named a later one
 */
@Withers
record Isolation(
        long contactNanos,
        Round round,
        Optional<Long> unansweredNanos,
        Optional<Long> frozenUntil,
        Optional<Long> endedNanos,
        Optional<Epoch> outdated)
        implements IsolationBuilder.With {

    private static final Duration SHORTEST_DELAY = Duration.ofSeconds(2);

    /** A WAL receiver ends after its {@code tcp_user_timeout} of 8 s, and the decider no longer learns when it last heard the primary. */
    private static final Duration LONGEST_DELAY = Duration.ofSeconds(7);

    /** How long before the end of the delay the primary is frozen. */
    private static final Duration HEAD_START = Duration.ofMillis(500);

    /** Two heartbeat writes, so a healthy primary probes nothing. */
    private static final Duration SILENCE = Duration.ofSeconds(1);

    private static final Duration ROUND = Duration.ofMillis(500);

    /** An older round was followed by a stall of this agent, and the network may be back. */
    private static final Duration EVIDENCE_LIFE = ROUND.multipliedBy(3);

    /**
     * @param pending how many members' results are outstanding
     * @param confirms whether a member has named this primary's epoch
     */
    record Round(long id, long sentNanos, int pending, boolean confirms) {}

    static Isolation none(long now) {
        return new Isolation(
                now,
                new Round(0, now, 0, false),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    boolean isFrozen() {
        return frozenUntil.isPresent();
    }

    /** Runs in every step, after {@link WriteDeadline#update}. */
    static void pursue(Turn turn) {
        if (turn.isolation.isFrozen()) {
            whileFrozen(turn);
        }
        var delay = delay(turn);
        if (delay.isPresent() && turn.isolation.endedNanos.isEmpty()) {
            // A watchdog of 0.5.0 is replaced now, and a new one continues a server that a lost one has left frozen.
            order(turn, Optional.empty());
        }
        if (!turn.isolation.isFrozen()) {
            if (delay.isEmpty()
                    || !turn.isDue(turn.isolation.contactNanos + SILENCE.toNanos())
                    || !isReplaceable(turn)) {
                return;
            }
            if (isIsolatedFor(turn, delay.get().minus(HEAD_START))) {
                order(turn, Optional.of(latestEnd(turn)));
                ServerNews.frozen(turn);
            }
        }
        probe(turn);
    }

    private static void whileFrozen(Turn turn) {
        if (turn.server.deadline().isFrozen() || !turn.server.mayWrite()) {
            order(turn, Optional.empty());
        } else if (turn.isolation.frozenUntil.filter(turn::hasCome).isPresent()) {
            thaw(turn);
        } else if (!turn.isolation.frozenUntil.equals(Optional.of(latestEnd(turn)))) {
            order(turn, Optional.of(latestEnd(turn)));
        }
    }

    /** An agent that runs has replaced the early freeze with that of the write deadline by then. */
    private static long latestEnd(Turn turn) {
        return WriteDeadline.latestNanos(turn) + turn.config.lease().margin().toNanos();
    }

    /** Empty unless the server is a primary that a failover would fence by detaching its standbys, after a delay. */
    private static Optional<Duration> delay(Turn turn) {
        if (!WriteDeadline.mayFreeze(turn) || turn.server.deadline().isFrozen() || !waitsForStandbys(turn)) {
            return Optional.empty();
        }
        return Optional.of(FailoverDelay.of(turn.config.settings()))
                .filter(delay -> delay.compareTo(SHORTEST_DELAY) >= 0)
                .map(delay -> delay.compareTo(LONGEST_DELAY) < 0 ? delay : LONGEST_DELAY);
    }

    /** With the empty set in force, a failover is refused or waits for the lease. */
    private static boolean waitsForStandbys(Turn turn) {
        return turn.acknowledging
                .recordedFor(turn.pledge.accepted())
                .map(stored -> !stored.record().inForce().contains(StandbySet.NONE))
                .orElseGet(() -> turn.pledge.waiver().isPresent() && !WriteDeadline.isOnlyMember(turn));
    }

    private static boolean isReplaceable(Turn turn) {
        return !turn.config.paused().orElse(false)
                && !turn.config.keepsHandsOff()
                && others(turn).stream().anyMatch(Isolation::isPromotable);
    }

    private static boolean isPromotable(Member member) {
        return member.mayLead()
                && !member.patroni().nofailover()
                && !member.status().equals(Optional.of(MemberStatus.SORTS_DIFFERENTLY));
    }

    /** Silence alone may be this agent's own stall. So a recent round must have failed, and etcd must have had time to answer. */
    private static boolean isIsolatedFor(Turn turn, Duration time) {
        return turn.isDue(turn.isolation.contactNanos + time.toNanos())
                && turn.server.isUp()
                && hasFailedToReachMembers(turn)
                && turn.isDue(turn.server.deadline().awakeSince() + SILENCE.toNanos());
    }

    private static boolean hasFailedToReachMembers(Turn turn) {
        return turn.isolation
                .unansweredNanos
                .filter(sent -> !turn.hasCome(sent + EVIDENCE_LIFE.toNanos()))
                .isPresent();
    }

    private static void probe(Turn turn) {
        var own = turn.isolation;
        if (own.round.pending > 0 || !turn.isDue(own.round.sentNanos + ROUND.toNanos())) {
            return;
        }
        var members = others(turn);
        var round = new Round(turn.nextId(), turn.now, members.size(), false);
        turn.isolation = own.withRound(round);
        members.forEach(member -> turn.act(new Action.ProbeMember(round.id, member, ROUND)));
        askOrchestrators(turn);
    }

    private static void askOrchestrators(Turn turn) {
        turn.channels.stream()
                .filter(channel -> channel != Input.DECIDER_CHANNEL)
                .forEach(channel -> turn.send(channel, new FromAgent.AssignmentRequested()));
    }

    /** Whether a round of probes needs a lease renewal to go with it. The regular one may come too late. */
    static boolean needsRenewal(Turn turn) {
        var sent = turn.isolation.round.sentNanos;
        return sent - turn.isolation.contactNanos > 0 && sent - turn.holding.calledNanos() > 0;
    }

    private static List<Member> others(Turn turn) {
        return turn.config.members().stream()
                .filter(member -> !member.instance().equals(turn.config.instance()))
                .toList();
    }

    // Answers

    /** The REST port has no login, so a later epoch there counts as no answer, and only keeps the other members from ending the freeze. */
    static void probed(Turn turn, Input.MemberProbed probed) {
        var own = turn.isolation;
        if (probed.id() != own.round.id) {
            return;
        }
        var epoch = turn.pledge.accepted();
        var named = epochOfThisSystem(turn, probed.result());
        var isLater = named.filter(epoch::isBefore).isPresent();
        var round = new Round(
                own.round.id,
                own.round.sentNanos,
                own.round.pending - 1,
                own.round.confirms || named.equals(Optional.of(epoch)));
        var failed = round.pending == 0 && round.sentNanos - own.contactNanos > 0;
        turn.isolation = own.with().round(round).unansweredNanos(failed ? Optional.of(round.sentNanos) : own.unansweredNanos).outdated(isLater ? Optional.of(epoch) : own.outdated).build();
        if (!isLater && !(probed.result() instanceof MemberProbeResult.NoAnswer)) {
            // The result can come a request's timeout after the handshake.
            reachedAt(turn, round.sentNanos);
        }
        if (isConfirmedByMembers(turn)) {
            thawIfFrozen(turn);
        }
    }

    private static Optional<Epoch> epochOfThisSystem(Turn turn, MemberProbeResult result) {
        return result instanceof MemberProbeResult.Accepted(var system, var epoch)
                        && turn.pledge.assignment().orElse(null) instanceof Lead lead
                        && lead.system().equals(Optional.of(system))
                ? Optional.of(epoch)
                : Optional.empty();
    }

    /** The whole round is waited for, because the first member to answer may have missed a failover. */
    private static boolean isConfirmedByMembers(Turn turn) {
        return turn.isolation.round.pending == 0 && turn.isolation.round.confirms && !hasHeardOfLaterEpoch(turn);
    }

    private static boolean hasHeardOfLaterEpoch(Turn turn) {
        return turn.isolation.outdated.equals(Optional.of(turn.pledge.accepted()));
    }

    static void etcdAnswered(Turn turn, LeaseAnswer answer) {
        switch (answer) {
            case LeaseAnswer.Renewed(Renewal.Renewed _), LeaseAnswer.Acquired(Acquisition.Taken _) -> confirmed(turn);
            case LeaseAnswer.Renewed(Renewal.Unknown _),
                    LeaseAnswer.Acquired(Acquisition.Unknown _),
                    LeaseAnswer.Recorded(Recording.Unknown _),
                    LeaseAnswer.LagRecorded _,
                    LeaseAnswer.Released _ -> {}
            case LeaseAnswer.Renewed _, LeaseAnswer.Acquired _, LeaseAnswer.Recorded _ -> reached(turn);
        }
    }

    /** The primary is not isolated. That prevents an early freeze and does not end one, because a successor may exist. */
    static void reached(Turn turn) {
        reachedAt(turn, turn.now);
    }

    private static void reachedAt(Turn turn, long nanos) {
        var own = turn.isolation;
        var contact = nanos - own.contactNanos > 0 ? nanos : own.contactNanos;
        turn.isolation =
                own.with().contactNanos(contact).unansweredNanos(Optional.empty()).build();
    }

    /** A synchronous standby, etcd or a decider has answered, and knows of no later epoch. */
    static void confirmed(Turn turn) {
        reached(turn);
        thawIfFrozen(turn);
    }

    private static void thawIfFrozen(Turn turn) {
        if (turn.isolation.isFrozen() && WriteDeadline.mayFreeze(turn)) {
            thaw(turn);
        }
    }

    // The watchdog

    /** An overdue heartbeat write stays overdue, because W6 relies on that. A later {@code awakeSince} would move the write deadline. */
    private static void thaw(Turn turn) {
        order(turn, Optional.empty());
        ServerNews.thawed(turn);
    }

    private static void order(Turn turn, @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<Long> until) {
        var own = turn.isolation;
        var ended = until.isEmpty() ? Optional.of(turn.now) : own.endedNanos;
        turn.isolation = own.with().frozenUntil(until).endedNanos(ended).build();
        turn.act(new Action.FreezeUntil(until.orElse(turn.now)));
    }
}
