package io.matriarch.simulator.etcd;

import io.matriarch.etcd.client.EtcdReply;
import io.matriarch.etcd.client.EtcdStep;
import io.matriarch.etcd.client.EtcdTransaction;
import io.matriarch.simulator.network.Network;
import io.matriarch.simulator.network.NetworkHost;
import io.matriarch.simulator.time.ScheduledEvent;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One process's connection to etcd. As in production, the member that answered last is tried first, and each gets an
 * equal share of the remaining timeout. A request can therefore be executed more than once, and long after its caller
 * has timed out.
 */
final class EtcdClient {

    /** TCP's first retransmission delay, which then doubles. */
    private static final long RETRANSMISSION_NANOS = 200_000_000L;

    private static final int MOST_RETRANSMISSIONS = 6;

    /** One in this many lost requests is retransmitted and arrives late. More would only slow trials down. */
    private static final int LATE_ONE_IN = 4;

    private static final NetworkHost[] MEMBERS = {NetworkHost.ofEtcd(1), NetworkHost.ofEtcd(2), NetworkHost.ofEtcd(3)};

    private final VirtualEtcd etcd;
    private final Network.Route[] there = new Network.Route[MEMBERS.length];
    private final Network.Route[] back = new Network.Route[MEMBERS.length];
    private final boolean[] connected = new boolean[MEMBERS.length];
    private final ArrayDeque<Runnable> postponed = new ArrayDeque<>();
    private int preferred;
    private boolean gone;
    private boolean frozen;

    EtcdClient(VirtualEtcd etcd, NetworkHost from) {
        this.etcd = etcd;
        for (var member = 0; member < MEMBERS.length; member++) {
            there[member] = etcd.network.route(from, MEMBERS[member]);
            back[member] = etcd.network.route(MEMBERS[member], from);
        }
    }

    /** The member that answered last. */
    NetworkHost preferred() {
        return MEMBERS[preferred];
    }

    /**
     * Asks one member after the other.
     *
     * @param endNanos when the call times out
     * @param writes whether a late execution of the request has an effect
     */
    <A> void ask(long endNanos, boolean writes, Supplier<EtcdReply<A>> request, Consumer<EtcdReply<A>> then) {
        new Call<>(endNanos, writes, request, then).next();
    }

    /** Runs the steps of a protocol, with a deadline of {@code end}. */
    <R> void run(EtcdStep<R> step, long end, Consumer<R> done) {
        switch (step) {
            case EtcdStep.Done<R>(var result) -> done.accept(result);
            case EtcdStep.Transact<R>(var transaction, var then) ->
                ask(
                        end,
                        writes(transaction),
                        () -> etcd.transact(transaction),
                        reply -> run(then.apply(reply), end, done));
            case EtcdStep.Grant<R>(var ttl, var then) ->
                ask(end, false, () -> etcd.grant(ttl.toSeconds()), reply -> run(then.apply(reply), end, done));
            case EtcdStep.KeepAlive<R>(var leaseId, var read, var then) ->
                ask(end, true, () -> etcd.keepAlive(leaseId, read), reply -> run(then.apply(reply), end, done));
            case EtcdStep.Revoke<R>(var leaseId, var then) ->
                ask(end, true, () -> etcd.revoke(leaseId), reply -> run(then.apply(reply), end, done));
        }
    }

    private static boolean writes(EtcdTransaction transaction) {
        return !transaction.otherwise().isEmpty()
                || transaction.then().getFirst() instanceof EtcdTransaction.Operation.Write;
    }

    /** The process has died. Requests that it has already sent still arrive. */
    void forget() {
        gone = true;
        postponed.clear();
    }

    /** Suspends the process, or resumes it with the replies that have arrived meanwhile. */
    void freeze(boolean on) {
        frozen = on;
        while (!frozen && !postponed.isEmpty()) {
            postponed.poll().run();
        }
    }

    /** Runs a step in the process, now or when it resumes. */
    private void inProcess(Runnable what) {
        if (gone) {
            return;
        }
        if (frozen) {
            postponed.add(what);
        } else {
            what.run();
        }
    }

    private final class Call<A> {

        private final long endNanos;
        private final boolean writes;
        private final Supplier<EtcdReply<A>> request;
        private final Consumer<EtcdReply<A>> then;
        private final int first = preferred;
        private int unanswered = etcd.drawUnanswered();
        private int turn;

        Call(long endNanos, boolean writes, Supplier<EtcdReply<A>> request, Consumer<EtcdReply<A>> then) {
            this.endNanos = endNanos;
            this.writes = writes;
            this.request = request;
            this.then = then;
        }

        private void next() {
            var left = endNanos - etcd.time.nowNanos();
            if (turn == MEMBERS.length || left <= 0) {
                then.accept(
                        new EtcdReply.NoAnswer<>(turn == 0 ? "timed out before any endpoint was tried" : "timed out"));
                return;
            }
            var limitNanos = etcd.time.nowNanos() + left / (MEMBERS.length - turn);
            new Attempt<>(this, (first + turn++) % MEMBERS.length, limitNanos).send();
        }
    }

    /** One request to one member. It usually takes two events: the execution, and the arrival of the reply. */
    private final class Attempt<A> implements VirtualEtcd.ReceivedCall {

        private final Call<A> call;
        private final int member;
        private final long limitNanos;
        private final long workNanos = etcd.calibration.etcd().drawNanos(etcd.random) / 2;
        private @Nullable ScheduledEvent limit;
        private boolean over;
        private int retransmissions;

        Attempt(Call<A> call, int member, long limitNanos) {
            this.call = call;
            this.member = member;
            this.limitNanos = limitNanos;
        }

        private void send() {
            if (connected[member]) {
                travel(there[member].drawNanos());
            } else if (there[member].passes() && back[member].passes()) {
                travel(2 * there[member].drawNanos() + back[member].drawNanos());
            } else {
                waitUntilLimit();
            }
        }

        private void travel(long nanos) {
            if (there[member].passes()) {
                // A slow request times out before it arrives, and is still executed.
                if (etcd.time.nowNanos() + nanos + workNanos >= limitNanos) {
                    waitUntilLimit();
                }
                etcd.time.afterNanos(nanos + workNanos, this::arrive);
            } else {
                lost();
            }
        }

        private void arrive() {
            if (!there[member].passes()) {
                lost();
            } else if (!etcd.take(this)) {
                waitUntilLimit();
            }
        }

        private void lost() {
            waitUntilLimit();
            if (call.writes && (retransmissions > 0 || etcd.random.nextInt(LATE_ONE_IN) == 0)) {
                retransmit();
            }
        }

        private void retransmit() {
            if (retransmissions < MOST_RETRANSMISSIONS) {
                etcd.time.afterNanos(RETRANSMISSION_NANOS << retransmissions++, this::arrive);
            }
        }

        @Override
        public boolean isAbandoned() {
            return over;
        }

        @Override
        public void carryOut() {
            var reply = call.request.get();
            if (over) {
                return;
            }
            var answerNanos = etcd.time.nowNanos() + workNanos + back[member].drawNanos();
            if (call.unanswered > 0 || answerNanos > limitNanos || !back[member].passes()) {
                call.unanswered--;
                waitUntilLimit();
            } else {
                etcd.time.at(answerNanos, () -> answer(reply));
            }
        }

        private void answer(EtcdReply<A> reply) {
            if (back[member].passes()) {
                inProcess(() -> answered(reply));
            } else {
                waitUntilLimit();
            }
        }

        private void answered(EtcdReply<A> reply) {
            if (over) {
                return;
            }
            over = true;
            if (limit != null) {
                limit.cancel();
            }
            connected[member] = true;
            preferred = member;
            call.then.accept(reply);
        }

        private void waitUntilLimit() {
            if (limit == null && !over) {
                limit = etcd.time.at(Math.max(limitNanos, etcd.time.nowNanos()), () -> inProcess(this::timeOut));
            }
        }

        private void timeOut() {
            if (over) {
                return;
            }
            over = true;
            connected[member] = false;
            call.next();
        }
    }
}
