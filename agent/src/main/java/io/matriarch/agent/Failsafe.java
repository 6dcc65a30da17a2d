package io.matriarch.agent;

import io.matriarch.protocol.agent.Appeal;
import io.matriarch.protocol.agent.Assignment.Lead;
import io.matriarch.protocol.agent.Member;
import io.matriarch.protocol.id.InstanceId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Lets a healthy primary go on without etcd (docs/etcd.md): every other member agrees not to acquire the leader key for
 * a while, and the orchestrator relays the request and the acknowledgements. A primary with synchronous standbys does
 * not need this, because they extend its deadline ({@link Singing}), unless it has not been able to configure them yet.
 */
final class Failsafe {

    private Failsafe() {}

    /** Makes, repeats and withdraws the failsafe request. */
    static void pursue(Turn turn) {
        expire(turn);
        var asked = turn.accord.asked().filter(appeal -> !appeal.withdrawn());
        if (isInNeed(turn)) {
            var again = asked.map(appeal ->
                    appeal.askedNanos() + turn.config.lease().renewEvery().toNanos());
            if (again.isEmpty() || turn.isDue(again.get())) {
                var appeal = appeal(turn, asked);
                turn.accord = turn.accord.asking(appeal);
                if (WriteDeadline.isOnlyMember(turn) && turn.server.isUp()) {
                    confirmed(turn, appeal, List.of());
                }
            }
        } else if (asked.isPresent() && canDoWithout(turn)) {
            Singing.failsafeWithdrawn(turn);
            turn.accord = turn.accord.asking(asked.get().withdraw());
        }
    }

    /** Drops requests and acknowledgements that have expired. */
    private static void expire(Turn turn) {
        var over = turn.accord
                .asked()
                .filter(appeal ->
                        turn.isDue(appeal.askedNanos() + appeal.binds().toNanos()))
                .isPresent();
        if (over) {
            turn.accord = turn.accord.silent();
        }
        if (turn.accord
                .consent()
                .filter(promise -> turn.isDue(promise.untilNanos()))
                .isPresent()) {
            free(turn);
        }
    }

    /** Whether this is a primary that has held the leader key, and half of its lease has passed without a renewal. */
    private static boolean isInNeed(Turn turn) {
        var leads = turn.pledge.assignment().isPresent()
                && turn.pledge.assignment().get() instanceof Lead lead
                && !Singing.isVouchedForByStandbys(turn, lead)
                && lead.upstream().isEmpty()
                && turn.isPledged()
                && turn.hasLed()
                && !Resignation.isDue(turn);
        return leads && !isLeaseFresh(turn);
    }

    private static boolean isLeaseFresh(Turn turn) {
        var holding = turn.holding;
        if (holding.handle().isEmpty()) {
            return false;
        }
        var lease = turn.config.lease();
        var halfNanos = (lease.ttl().toNanos() - lease.margin().toNanos()) / 2;
        // For the previous agent's lease, etcd is asked first.
        return holding.confirmed()
                ? !turn.isDue(holding.untilNanos() - halfNanos)
                : holding.refusal().isEmpty();
    }

    /** Whether the lease outlasts the acknowledgements, or the server is no longer a primary. */
    private static boolean canDoWithout(Turn turn) {
        return turn.isLeasedForAsLong() || (!turn.isToLead() && !turn.server.mayWrite());
    }

    private static Appeal appeal(Turn turn, Optional<Appeal> before) {
        var lease = turn.config.lease();
        var epoch = turn.pledge.accepted();
        return new Appeal(
                turn.config.instance(),
                epoch,
                before.filter(appeal -> appeal.epoch().equals(epoch))
                        .map(Appeal::token)
                        .orElseGet(turn::chance),
                turn.now,
                lease.ttl().minus(lease.margin()),
                lease.ttl().plus(lease.margin()),
                false);
    }

    /**
     * The orchestrator reports acknowledgements from {@code by}. The primary itself checks that those are all members.
     */
    static void confirmed(Turn turn, Appeal appeal, List<InstanceId> by) {
        var valid = turn.accord
                .asked()
                .filter(asked -> !asked.withdrawn() && asked.isOfRow(appeal))
                .isPresent();
        if (valid && appeal.epoch().equals(turn.pledge.accepted()) && isEverybody(turn, by)) {
            Singing.failsafeConfirmed(
                    turn, appeal.epoch(), appeal.askedNanos() + appeal.gives().toNanos());
        }
    }

    private static boolean isEverybody(Turn turn, List<InstanceId> by) {
        return turn.config.members().stream()
                .map(Member::instance)
                .allMatch(member -> member.equals(turn.config.instance()) || by.contains(member));
    }

    /** A primary's request. A member that may become primary itself refuses by not answering. */
    static void asked(Turn turn, Appeal appeal) {
        if (appeal.withdrawn()) {
            turn.accord
                    .consent()
                    .flatMap(Accord.Consent::to)
                    .filter(appeal::isOfRow)
                    .ifPresent(_ -> free(turn));
        } else if (isOutOfTheWay(turn) && !appeal.epoch().isBefore(turn.pledge.accepted())) {
            turn.accord = turn.accord.consenting(appeal, turn.in(appeal.binds()));
            PersistentState.failsafeAcknowledged(turn, appeal.binds());
        }
    }

    /**
     * Whether this member neither is nor may become primary. A call for the leader key that is under way may still
     * succeed.
     */
    private static boolean isOutOfTheWay(Turn turn) {
        return !turn.isToLead()
                && !turn.server.mayWrite()
                && turn.holding.handle().isEmpty()
                && turn.holding
                        .call()
                        .filter(under -> !(under.call() instanceof LeaseCall.Release))
                        .isEmpty();
    }

    private static void free(Turn turn) {
        turn.accord = turn.accord.free();
        PersistentState.failsafeEnded(turn);
    }

    /** Whether an acknowledgement still forbids this agent to acquire the leader key. */
    static boolean abstains(Turn turn) {
        var promise = turn.accord.consent();
        if (promise.isEmpty() || turn.isDue(promise.get().untilNanos())) {
            return false;
        }
        turn.blockedBy(promise.get()
                .to()
                .map(
                        appeal -> appeal.leader()
                                + " may still be primary in failsafe mode: the leader key is not acquired until the failsafe acknowledgement expires")
                .orElse("the leader key is not acquired until the previous agent's failsafe acknowledgement expires"));
        return true;
    }

    /**
     * For the report: a primary's request, or a standby's acknowledgement once that is on disk. A former primary's
     * acknowledgement to its successor comes before its own withdrawn request.
     */
    static Optional<Appeal> told(Turn turn) {
        var asked = turn.accord.asked();
        return asked.filter(appeal -> !appeal.withdrawn())
                .or(() -> turn.accord
                        .consent()
                        .flatMap(Accord.Consent::to)
                        .filter(appeal -> isSaved(turn, appeal.binds())))
                .or(() -> asked);
    }

    private static boolean isSaved(Turn turn, Duration binds) {
        return turn.saved.abstains().filter(kept -> kept.compareTo(binds) >= 0).isPresent();
    }
}
