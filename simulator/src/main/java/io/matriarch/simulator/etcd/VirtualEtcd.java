package io.matriarch.simulator.etcd;

import io.matriarch.core.observation.LeaderWatch;
import io.matriarch.etcd.client.EtcdReply;
import io.matriarch.etcd.client.EtcdStep;
import io.matriarch.etcd.client.EtcdTransaction;
import io.matriarch.etcd.lease.EpochRecord;
import io.matriarch.etcd.lease.LeaderKeys;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.network.Network;
import io.matriarch.simulator.network.NetworkHost;
import io.matriarch.simulator.time.RandomSource;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An etcd of three members on {@link NetworkHost#ofEtcd}, with a linearizable store. The members always reach each other; a
 * caller reaches etcd if it reaches any of them. While etcd is frozen or has no leader it accepts calls without
 * answering. Afterwards it may still execute calls that timed out long ago.
 */
public final class VirtualEtcd {

    static final int MEMBERS = 3;

    /** How many calls are queued while etcd is unavailable; further ones are lost. */
    private static final int MOST_TAKEN = 256;

    private static final long LATE_NANOS = 20_000_000L;
    private static final long SHORTEST_TRANSFER_NANOS = 10_000_000L;
    private static final long LONGEST_TRANSFER_NANOS = 100_000_000L;
    private static final long SHORTEST_ELECTION_NANOS = 300_000_000L;
    private static final long LONGEST_ELECTION_NANOS = 1_500_000_000L;

    final VirtualTime time;
    final RandomGenerator random;
    final Calibration calibration;
    final Network network;

    final List<VirtualCaller.KeyWatch> keyWatches = new ArrayList<>();

    private final EtcdStore store;
    private final EtcdLeases leases;
    private final List<Stream> streams = new ArrayList<>();
    private final ArrayDeque<ReceivedCall> taken = new ArrayDeque<>();

    private boolean frozen;
    private boolean withoutQuorum;
    private boolean electing;
    private boolean electionDue;
    private double ambiguity;

    public VirtualEtcd(
            VirtualTime time, RandomSource randomSource, Calibration calibration, Network network, History history) {
        this.time = time;
        this.random = randomSource.of("etcd");
        this.calibration = calibration;
        this.network = network;
        this.store = new EtcdStore(history, this::tellStreams, key -> keyWatches.forEach(watch -> watch.written(key)));
        this.leases = new EtcdLeases(time, random, this::works, id -> store.release(id, "expired"));
    }

    /** A call that a member has received. */
    interface ReceivedCall {
        /** Whether it has timed out at its caller. */
        boolean isAbandoned();

        /** Executes it, and answers if the caller still waits. */
        void carryOut();
    }

    /** A caller's stream of changes. */
    interface Stream {
        void changed();

        /** Stops delivering changes, without an error. */
        void fallSilent();

        /** Cancels it, as etcd does after a compaction. */
        void cancel();
    }

    /** Sets the last epoch of an earlier cluster of the same name. */
    public void remember(EpochRecord last) {
        store.remember(last);
    }

    // For callers

    /** The calls of an agent on {@code from}. An agent that is started again needs another. */
    public VirtualLease lease(NetworkHost from, InstanceId self, String namespace) {
        observe(LeaderKeys.of(namespace, self.cluster()));
        return new VirtualLease(this, from, self, namespace);
    }

    /** The view of an orchestrator on {@code from}. */
    public LeaderWatch watch(NetworkHost from) {
        return new VirtualLeaderWatch(this, from);
    }

    /** The calls of one process on {@code from} for the decider key. */
    public VirtualCaller caller(NetworkHost from) {
        return new VirtualCaller(this, from);
    }

    /** Whether a call from there would be answered now. */
    public boolean answers(NetworkHost from) {
        return works()
                && IntStream.rangeClosed(1, MEMBERS)
                        .anyMatch(member -> network.connects(from, NetworkHost.ofEtcd(member)));
    }

    /** A transaction that takes no time, for a caller that blocks. */
    public EtcdReply<EtcdTransaction.Answer> transactNow(NetworkHost from, EtcdTransaction transaction) {
        return answers(from) ? transact(transaction) : new EtcdReply.NoAnswer<>("timed out");
    }

    /** A member of Patroni renews the leader key, or acquires it if it is free. Returns whether it holds it. */
    public boolean leadAsPatroni(LeaderKeys keys, InstanceId member, Duration ttl) {
        observe(keys);
        if (holder().isEmpty()) {
            store.takeAsPatroni(member.value(), leases.grant(ttl.toSeconds()));
        }
        return store.patroniLease(member.value())
                .filter(lease -> leases.keepAlive(lease) > 0)
                .isPresent();
    }

    // Faults

    /** Stops or resumes all members. They resume with the same leader or with an election. */
    public void freeze(boolean on) {
        if (frozen == on) {
            return;
        }
        frozen = on;
        if (!on && !withoutQuorum && !electing) {
            if (electionDue || random.nextBoolean()) {
                elect(SHORTEST_ELECTION_NANOS, LONGEST_ELECTION_NANOS);
            } else {
                resume();
            }
        }
    }

    /** Takes two members down, or brings them back. No lease expires without a quorum, and all are reset afterwards. */
    public void loseQuorum(boolean on) {
        if (withoutQuorum == on) {
            return;
        }
        withoutQuorum = on;
        electionDue = true;
        if (!on && !frozen && !electing) {
            elect(SHORTEST_ELECTION_NANOS, LONGEST_ELECTION_NANOS);
        }
    }

    /** Changes etcd's leader by transfer or election. etcd is unavailable meanwhile, and every lease is reset. */
    public void changeLeader() {
        if (!works()) {
            electionDue = true;
        } else if (random.nextBoolean()) {
            elect(SHORTEST_TRANSFER_NANOS, LONGEST_TRANSFER_NANOS);
        } else {
            elect(SHORTEST_ELECTION_NANOS, LONGEST_ELECTION_NANOS);
        }
    }

    /**
     * Makes etcd execute calls without answering them.
     *
     * @param probability for each call, 0 to 1; half of them are answered when another member is asked again
     */
    public void beAmbiguous(double probability) {
        ambiguity = probability;
    }

    /** Every watch falls silent or, less often, is cancelled. */
    public void loseWatches() {
        List.copyOf(keyWatches).forEach(VirtualCaller.KeyWatch::fallSilent);
        for (var stream : List.copyOf(streams)) {
            if (random.nextInt(3) == 0) {
                stream.cancel();
            } else {
                stream.fallSilent();
            }
        }
    }

    /** An operator deletes the cluster's leader key. */
    public void deleteLeaderKey() {
        store.deleteLeader();
    }

    /** An operator writes the name of an instance into the cluster's leader key. */
    public void overwriteLeaderKey(InstanceId other) {
        store.overwriteLeader(other.value());
    }

    /** An operator deletes the overwritten leader key, unless an agent has acquired it since. */
    public void clearLeaderKey() {
        store.clearLeader();
    }

    /** An operator deletes all keys of the cluster. */
    public void deleteKeys() {
        store.deleteAll();
    }

    /** Takes a snapshot, and returns the action that restores it. Revisions go on, as with {@code etcdutl snapshot restore --bump-revision}. */
    public Runnable snapshot() {
        var restoreLeases = leases.snapshot();
        var restoreKeys = store.snapshot();
        return () -> {
            restoreLeases.run();
            restoreKeys.run();
        };
    }

    // The real state, for checkers

    /** The holder of the leader key. */
    public Optional<String> holder() {
        return store.holder();
    }

    /** The holder of the decider key. */
    public Optional<String> decider() {
        return store.decider();
    }

    /** The last epoch that was acquired. */
    public Epoch recorded() {
        return store.recorded();
    }

    /** Whether the lease exists. An expired one does until etcd notices. */
    public boolean leaseRuns(long leaseId) {
        return leases.exists(leaseId);
    }

    // For the simulated clients of etcd

    void observe(LeaderKeys keys) {
        store.observe(keys);
    }

    /** How many members leave a new call unanswered: none, the first, or all. */
    int drawUnanswered() {
        if (ambiguity <= 0 || random.nextDouble() >= ambiguity) {
            return 0;
        }
        return random.nextBoolean() ? 1 : MEMBERS;
    }

    /** A member has received a call. Returns false when it cannot be carried out yet. */
    boolean take(ReceivedCall call) {
        if (works()) {
            call.carryOut();
            return true;
        }
        if (taken.size() < MOST_TAKEN) {
            taken.add(call);
        }
        return false;
    }

    boolean isFrozen() {
        return frozen;
    }

    EtcdReply<EtcdTransaction.Answer> transact(EtcdTransaction transaction) {
        return store.transact(transaction, leases::exists);
    }

    EtcdReply<Long> grant(long seconds) {
        return new EtcdReply.Answer<>(leases.grant(seconds));
    }

    EtcdReply<EtcdStep.KeepAliveResult> keepAlive(long leaseId, EtcdTransaction read) {
        var remaining = leases.keepAlive(leaseId);
        return switch (transact(read)) {
            case EtcdReply.Answer<EtcdTransaction.Answer>(var answer) ->
                new EtcdReply.Answer<>(new EtcdStep.KeepAliveResult(remaining, answer));
            case EtcdReply.NoSuchLease<EtcdTransaction.Answer>(var why) -> new EtcdReply.NoSuchLease<>(why);
            case EtcdReply.NoAnswer<EtcdTransaction.Answer>(var why) -> new EtcdReply.NoAnswer<>(why);
        };
    }

    EtcdReply<Boolean> revoke(long leaseId) {
        if (!leases.revoke(leaseId)) {
            return new EtcdReply.NoSuchLease<>("requested lease not found");
        }
        store.release(leaseId, "revoked");
        return new EtcdReply.Answer<>(true);
    }

    void open(Stream stream) {
        streams.add(stream);
    }

    void close(@Nullable Stream stream) {
        streams.remove(stream);
    }

    private boolean works() {
        return !frozen && !withoutQuorum && !electing;
    }

    private void elect(long leastNanos, long mostNanos) {
        electing = true;
        electionDue = true;
        time.afterNanos(random.nextLong(leastNanos, mostNanos), this::elected);
    }

    private void elected() {
        electing = false;
        if (frozen || withoutQuorum) {
            return;
        }
        electionDue = false;
        leases.promote();
        resume();
    }

    private void resume() {
        leases.resume();
        for (var call = taken.poll(); call != null; call = taken.poll()) {
            if (!call.isAbandoned() || random.nextBoolean()) {
                var late = call;
                time.afterNanos(random.nextLong(LATE_NANOS), () -> take(late));
            }
        }
    }

    private void tellStreams() {
        for (var i = 0; i < streams.size(); i++) {
            streams.get(i).changed();
        }
    }
}
