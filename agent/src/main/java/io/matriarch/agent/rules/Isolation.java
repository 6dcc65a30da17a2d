package io.matriarch.agent.rules;

import io.matriarch.agent.state.Action;
import io.matriarch.agent.state.Input;
import io.matriarch.agent.state.LeaseAnswer;
import io.matriarch.agent.state.MemberProbeResult;
import io.matriarch.core.failover.FailoverDelay;
import io.matriarch.etcd.lease.LeaderLease.Acquisition;
import io.matriarch.etcd.lease.LeaderLease.Recording;
import io.matriarch.etcd.lease.LeaderLease.Renewal;
import io.matriarch.protocol.agent.Assignment.Lead;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.host.MemberStatus;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.value.Withers;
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
public record Isolation(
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
    private static final Duration LEAD_TIME = Duration.ofMillis(500);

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

    public boolean isFrozen() {
        return frozenUntil.isPresent();
    }

    /** Runs in every step, after {@link WriteDeadline#update}. */
    static void pursue(StepContext step) {
        if (step.isolation.isFrozen()) {
            whileFrozen(step);
        }
        var delay = delay(step);
        if (delay.isPresent() && step.isolation.endedNanos.isEmpty()) {
            // A watchdog of 0.5.0 is replaced now, and a new one continues a server that a lost one has left frozen.
            orderFreeze(step, Optional.empty());
        }
        if (!step.isolation.isFrozen()) {
            if (delay.isEmpty()
                    || !step.isDue(step.isolation.contactNanos + SILENCE.toNanos())
                    || !isReplaceable(step)) {
                return;
            }
            if (isIsolatedFor(step, delay.get().minus(LEAD_TIME))) {
                orderFreeze(step, Optional.of(latestEnd(step)));
                ServerViewUpdater.frozen(step);
            }
        }
        probe(step);
    }

    private static void whileFrozen(StepContext step) {
        if (step.server.deadline().isFrozen() || !step.server.mayWrite()) {
            orderFreeze(step, Optional.empty());
        } else if (step.isolation.frozenUntil.filter(step::hasCome).isPresent()) {
            thaw(step);
        } else if (!step.isolation.frozenUntil.equals(Optional.of(latestEnd(step)))) {
            orderFreeze(step, Optional.of(latestEnd(step)));
        }
    }

    /** An agent that runs has replaced the early freeze with that of the write deadline by then. */
    private static long latestEnd(StepContext step) {
        return WriteDeadline.latestNanos(step) + step.config.lease().margin().toNanos();
    }

    /** Empty unless the server is a primary that a failover would fence by detaching its standbys, after a delay. */
    private static Optional<Duration> delay(StepContext step) {
        if (!WriteDeadline.mayFreeze(step) || step.server.deadline().isFrozen() || !waitsForStandbys(step)) {
            return Optional.empty();
        }
        return Optional.of(FailoverDelay.of(step.config.settings()))
                .filter(delay -> delay.compareTo(SHORTEST_DELAY) >= 0)
                .map(delay -> delay.compareTo(LONGEST_DELAY) < 0 ? delay : LONGEST_DELAY);
    }

    /** With the empty set in force, a failover is refused or waits for the lease. */
    private static boolean waitsForStandbys(StepContext step) {
        return step.sync
                .recordedFor(step.persisted.accepted())
                .map(stored -> !stored.record().inForce().contains(StandbySet.NONE))
                .orElseGet(() -> step.persisted.waiver().isPresent() && !WriteDeadline.isOnlyMember(step));
    }

    private static boolean isReplaceable(StepContext step) {
        return !step.config.paused().orElse(false)
                && !step.config.keepsHandsOff()
                && others(step).stream().anyMatch(Isolation::isPromotable);
    }

    private static boolean isPromotable(Member member) {
        return member.mayBePromoted()
                && !member.patroni().nofailover()
                && !member.status().equals(Optional.of(MemberStatus.SORTS_DIFFERENTLY));
    }

    /** Silence alone may be this agent's own stall. So a recent round must have failed, and etcd must have had time to answer. */
    private static boolean isIsolatedFor(StepContext step, Duration time) {
        return step.isDue(step.isolation.contactNanos + time.toNanos())
                && step.server.isUp()
                && hasFailedToReachMembers(step)
                && step.isDue(step.server.deadline().awakeSince() + SILENCE.toNanos());
    }

    private static boolean hasFailedToReachMembers(StepContext step) {
        return step.isolation
                .unansweredNanos
                .filter(sent -> !step.hasCome(sent + EVIDENCE_LIFE.toNanos()))
                .isPresent();
    }

    private static void probe(StepContext step) {
        var own = step.isolation;
        if (own.round.pending > 0 || !step.isDue(own.round.sentNanos + ROUND.toNanos())) {
            return;
        }
        var members = others(step);
        var round = new Round(step.nextId(), step.now, members.size(), false);
        step.isolation = own.withRound(round);
        members.forEach(member -> step.act(new Action.ProbeMember(round.id, member, ROUND)));
        askOrchestrators(step);
    }

    private static void askOrchestrators(StepContext step) {
        step.channels.stream()
                .filter(channel -> channel != Input.DECIDER_CHANNEL)
                .forEach(channel -> step.send(channel, new FromAgent.AssignmentRequested()));
    }

    /** Whether a round of probes needs a lease renewal to go with it. The regular one may come too late. */
    static boolean needsRenewal(StepContext step) {
        var sent = step.isolation.round.sentNanos;
        return sent - step.isolation.contactNanos > 0 && sent - step.lease.calledNanos() > 0;
    }

    private static List<Member> others(StepContext step) {
        return step.config.members().stream()
                .filter(member -> !member.instance().equals(step.config.instance()))
                .toList();
    }

    // Answers

    /** The REST port has no login, so a later epoch there counts as no answer, and only keeps the other members from ending the freeze. */
    static void probed(StepContext step, Input.MemberProbed probed) {
        var own = step.isolation;
        if (probed.id() != own.round.id) {
            return;
        }
        var epoch = step.persisted.accepted();
        var named = epochOfThisSystem(step, probed.result());
        var isLater = named.filter(epoch::isBefore).isPresent();
        var round = new Round(
                own.round.id,
                own.round.sentNanos,
                own.round.pending - 1,
                own.round.confirms || named.equals(Optional.of(epoch)));
        var failed = round.pending == 0 && round.sentNanos - own.contactNanos > 0;
        step.isolation = own.with()
                .round(round)
                .unansweredNanos(failed ? Optional.of(round.sentNanos) : own.unansweredNanos)
                .outdated(isLater ? Optional.of(epoch) : own.outdated)
                .build();
        if (!isLater && !(probed.result() instanceof MemberProbeResult.NoAnswer)) {
            // The result can come a request's timeout after the handshake.
            reachedAt(step, round.sentNanos);
        }
        if (isConfirmedByMembers(step)) {
            thawIfFrozen(step);
        }
    }

    private static Optional<Epoch> epochOfThisSystem(StepContext step, MemberProbeResult result) {
        return result instanceof MemberProbeResult.Accepted(var system, var epoch)
                        && step.persisted.assignment().orElse(null) instanceof Lead lead
                        && lead.system().equals(Optional.of(system))
                ? Optional.of(epoch)
                : Optional.empty();
    }

    /** The whole round is waited for, because the first member to answer may have missed a failover. */
    private static boolean isConfirmedByMembers(StepContext step) {
        return step.isolation.round.pending == 0 && step.isolation.round.confirms && !knowsLaterEpoch(step);
    }

    private static boolean knowsLaterEpoch(StepContext step) {
        return step.isolation.outdated.equals(Optional.of(step.persisted.accepted()));
    }

    static void etcdAnswered(StepContext step, LeaseAnswer answer) {
        switch (answer) {
            case LeaseAnswer.Renewed(Renewal.Renewed _), LeaseAnswer.Acquired(Acquisition.Taken _) -> confirmed(step);
            case LeaseAnswer.Renewed(Renewal.Unknown _),
                    LeaseAnswer.Acquired(Acquisition.Unknown _),
                    LeaseAnswer.Recorded(Recording.Unknown _),
                    LeaseAnswer.LagRecorded _,
                    LeaseAnswer.Released _ -> {}
            case LeaseAnswer.Renewed _, LeaseAnswer.Acquired _, LeaseAnswer.Recorded _ -> reached(step);
        }
    }

    /** The primary is not isolated. That prevents an early freeze and does not end one, because a successor may exist. */
    static void reached(StepContext step) {
        reachedAt(step, step.now);
    }

    private static void reachedAt(StepContext step, long nanos) {
        var own = step.isolation;
        var contact = nanos - own.contactNanos > 0 ? nanos : own.contactNanos;
        step.isolation = own.with()
                .contactNanos(contact)
                .unansweredNanos(Optional.empty())
                .build();
    }

    /** A synchronous standby, etcd or a decider has answered, and knows of no later epoch. */
    static void confirmed(StepContext step) {
        reached(step);
        thawIfFrozen(step);
    }

    private static void thawIfFrozen(StepContext step) {
        if (step.isolation.isFrozen() && WriteDeadline.mayFreeze(step)) {
            thaw(step);
        }
    }

    // The watchdog

    /** An overdue heartbeat write stays overdue, because W6 relies on that. A later {@code awakeSince} would move the write deadline. */
    private static void thaw(StepContext step) {
        orderFreeze(step, Optional.empty());
        ServerViewUpdater.thawed(step);
    }

    private static void orderFreeze(
            StepContext step, @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<Long> until) {
        var own = step.isolation;
        var ended = until.isEmpty() ? Optional.of(step.now) : own.endedNanos;
        step.isolation = own.with().frozenUntil(until).endedNanos(ended).build();
        step.act(new Action.FreezeUntil(until.orElse(step.now)));
    }
}
