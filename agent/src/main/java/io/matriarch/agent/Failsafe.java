package io.matriarch.agent;

import io.matriarch.protocol.agent.Appeal;
import io.matriarch.protocol.agent.Assignment.Lead;
import io.matriarch.protocol.agent.Member;
import io.matriarch.protocol.id.InstanceId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * How a healthy leader in durability mode async goes on without etcd (docs/etcd.md): every other member promises to take no
 * leader key for a while, and the orchestrator carries question and answers. Who counts acknowledgements needs none of it, for there the
 * standbys vouch ({@link Singing}); who shall count them, and has not been able to begin, does.
 */
final class Failsafe {

    private Failsafe() {}

    /** Asks, asks again, and takes back what is not needed any more. */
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

    /** What was asked or promised so long ago binds nobody. */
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

    /** It leads, has had the key for that, and half of its authority is gone without an answer from etcd. */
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
        // One that a predecessor left is asked about first.
        return holding.confirmed()
                ? !turn.isDue(holding.untilNanos() - halfNanos)
                : holding.refusal().isEmpty();
    }

    /** Whether its lease lasts as long as what the others have said, or it has nothing to lose any more. */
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

    /** The orchestrator says that all of {@code by} have consented. Whether that is everybody is for the leader to say. */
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

    /** A leader asks. Who may lead itself says nothing, and that is a no. */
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

    /** Whether it neither leads nor is about to: also a call for the key that is under way may still succeed. */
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

    /** Whether this agent has promised to take no leader key yet. */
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
     * What is told of it: as a leader what it asks, as one of the others what it has promised once that is on disk. A former leader's promise
     * to its successor comes before what it has taken back itself.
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
