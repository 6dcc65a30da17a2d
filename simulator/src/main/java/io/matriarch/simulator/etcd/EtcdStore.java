package io.matriarch.simulator.etcd;

import io.matriarch.etcd.client.EtcdReply;
import io.matriarch.etcd.client.EtcdTransaction;
import io.matriarch.etcd.client.EtcdTransaction.Condition;
import io.matriarch.etcd.client.EtcdTransaction.Operation;
import io.matriarch.etcd.client.EtcdTransaction.Stored;
import io.matriarch.etcd.decider.DeciderKeys;
import io.matriarch.etcd.lease.EpochRecord;
import io.matriarch.etcd.lease.LeaderKeys;
import io.matriarch.etcd.lease.StandbyKey;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** etcd's keys, with atomic transactions. Changes to the keys of one cluster are recorded in the history. */
final class EtcdStore {

    private final History history;
    private final Runnable onChange;
    private final Consumer<String> onKey;
    private final Map<String, Stored> keys = new LinkedHashMap<>();
    private @Nullable LeaderKeys cluster;
    private @Nullable EpochRecord earlier;

    /** The leader key as it was last acquired. Its lease runs on even if an operator changes the key. */
    private @Nullable Stored taken;

    /** An empty etcd has revision 1. */
    private long revision = 1;

    private long patroniLease;

    /**
     * @param onChange called when the cluster's leader or epoch key changes
     * @param onKey called for each key that changes
     */
    EtcdStore(History history, Runnable onChange, Consumer<String> onKey) {
        this.onKey = onKey;
        this.history = history;
        this.onChange = onChange;
    }

    /** Sets the epoch that an earlier cluster of the same name has left behind. */
    void remember(EpochRecord last) {
        earlier = last;
    }

    /** Sets the cluster whose keys are recorded. Only the first call counts. */
    void observe(LeaderKeys keysOfCluster) {
        if (cluster == null) {
            cluster = keysOfCluster;
            if (earlier != null) {
                keys.put(cluster.epoch(), new Stored(earlier.text(), revision, 0));
                history.note(new TraceEvent.EpochRecorded(earlier.epoch(), earlier.takenBy(), revision));
            }
        }
    }

    EtcdReply<EtcdTransaction.Answer> transact(EtcdTransaction transaction, LongPredicate isLease) {
        var succeeded = holds(transaction.when());
        var operations = succeeded ? transaction.then() : transaction.otherwise();
        var written = 0;
        for (var i = 0; i < operations.size(); i++) {
            if (operations.get(i) instanceof Operation.Write write) {
                written++;
                if (write.leaseId() != 0 && !isLease.test(write.leaseId())) {
                    return new EtcdReply.NoSuchLease<>("requested lease not found");
                }
            } else if (operations.get(i) instanceof Operation.DeletePrefix) {
                written++;
            }
        }
        if (written > 0) {
            noteOverlooked(transaction.when(), operations);
            revision++;
        }
        var read = new ArrayList<Optional<Stored>>(operations.size());
        for (var i = 0; i < operations.size(); i++) {
            switch (operations.get(i)) {
                case Operation.Read(var key) -> read.add(Optional.ofNullable(keys.get(key)));
                case Operation.Write(var key, var value, var leaseId) -> {
                    keys.put(key, new Stored(value, revision, leaseId));
                    changed(key, Optional.of(value));
                }
                case Operation.DeletePrefix(var prefix) -> remove((key, _) -> key.startsWith(prefix));
            }
        }
        if (written > 0) {
            noteWritten(operations);
        }
        return new EtcdReply.Answer<>(new EtcdTransaction.Answer(succeeded, read, revision));
    }

    /**
     * Records a transaction that writes the leader, epoch or standbys key without comparing all three, even if no
     * conflicting write occurs.
     */
    private void noteOverlooked(List<Condition> conditions, List<Operation> operations) {
        if (cluster == null) {
            return;
        }
        var ours = List.of(cluster.leader(), cluster.epoch(), cluster.standbys());
        for (var operation : operations) {
            if (operation instanceof Operation.Write write && ours.contains(write.key())) {
                ours.stream()
                        .filter(other -> wouldHold(conditions, other))
                        .forEach(other -> history.note(new TraceEvent.ChangeOverlooked(write.key(), other)));
                return;
            }
        }
    }

    /** Whether the conditions would still hold after another client's write to {@code changed}. */
    private boolean wouldHold(List<Condition> conditions, String changed) {
        var before = keys.put(changed, new Stored("somebody else", revision + 1, 0));
        var holds = holds(conditions);
        if (before == null) {
            keys.remove(changed);
        } else {
            keys.put(changed, before);
        }
        return holds;
    }

    private boolean holds(List<Condition> conditions) {
        for (var i = 0; i < conditions.size(); i++) {
            var holds = switch (conditions.get(i)) {
                case Condition.Unchanged(var key, var modRevision) -> {
                    var stored = keys.get(key);
                    yield modRevision == (stored == null ? 0 : stored.modRevision());
                }
                case Condition.HasValue(var key, var value) -> {
                    var stored = keys.get(key);
                    yield stored != null && stored.value().equals(value);
                }
            };
            if (!holds) {
                return false;
            }
        }
        return true;
    }

    /** Deletes the keys of a lease that has ended. */
    void release(long leaseId, String why) {
        if (remove((_, stored) -> stored.leaseId() == leaseId)) {
            revision++;
        }
        if (leaseId == patroniLease) {
            onChange.run();
        }
        if (taken != null && taken.leaseId() == leaseId) {
            history.note(new TraceEvent.KeyGone(taken.value(), why, revision));
            taken = null;
            onChange.run();
        }
    }

    private boolean remove(BiPredicate<String, Stored> which) {
        var gone = keys.entrySet().stream()
                .filter(key -> which.test(key.getKey(), key.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        gone.forEach(keys::remove);
        gone.forEach(key -> changed(key, Optional.empty()));
        return !gone.isEmpty();
    }

    private void changed(String key, Optional<String> value) {
        onKey.accept(key);
        if (cluster != null) {
            DeciderKeyRecorder.note(history, new DeciderKeys(cluster), key, value);
        }
    }

    void takeAsPatroni(String member, long leaseId) {
        patroniLease = leaseId;
        keys.put(Objects.requireNonNull(cluster).leader(), new Stored(member, ++revision, leaseId));
        onChange.run();
    }

    /** The lease with which that Patroni member holds the leader key. */
    Optional<Long> patroniLease(String member) {
        return observed(cluster == null ? null : cluster.leader())
                .filter(key -> key.leaseId() == patroniLease && key.value().equals(member))
                .map(Stored::leaseId);
    }

    // Manual changes

    void deleteLeader() {
        if (cluster != null) {
            delete(List.of(cluster.leader()));
        }
    }

    void clearLeader() {
        if (observed(cluster == null ? null : cluster.leader())
                .filter(key -> key.leaseId() == 0)
                .isPresent()) {
            deleteLeader();
        }
    }

    void deleteAll() {
        if (cluster != null) {
            var prefix = cluster.prefix();
            delete(keys.keySet().stream().filter(key -> key.startsWith(prefix)).toList());
        }
    }

    /** Returns the action that restores the present keys. */
    Runnable snapshot() {
        var saved = new LinkedHashMap<>(keys);
        return () -> {
            deleteAll();
            keys.putAll(saved);
            saved.keySet().forEach(onKey);
            onChange.run();
        };
    }

    private void delete(List<String> gone) {
        if (remove((key, _) -> gone.contains(key))) {
            revision++;
            if (taken != null) {
                history.note(new TraceEvent.KeyGone(taken.value(), TraceEvent.KeyGone.BY_HAND, revision));
                taken = null;
            }
            onChange.run();
        }
    }

    void overwriteLeader(String name) {
        if (cluster != null) {
            revision++;
            keys.put(cluster.leader(), new Stored(name, revision, 0));
            onChange.run();
        }
    }

    private void noteWritten(List<Operation> operations) {
        if (cluster == null) {
            return;
        }
        var changed = false;
        for (var operation : operations) {
            if (operation instanceof Operation.Write write) {
                if (write.key().equals(cluster.epoch())) {
                    var by = EpochRecord.parse(write.value())
                            .map(EpochRecord::takenBy)
                            .orElse(write.value());
                    history.note(new TraceEvent.EpochRecorded(recorded(), by, revision));
                    changed = true;
                } else if (write.key().equals(cluster.standbys())) {
                    StandbyKey.parse(write.value())
                            .ifPresent(record -> history.note(new TraceEvent.StandbysRecorded(record, revision)));
                    changed = true;
                } else if (write.key().equals(cluster.leader())) {
                    taken = keys.get(write.key());
                    history.note(new TraceEvent.KeyTaken(write.value(), recorded(), revision));
                    changed = true;
                }
            }
        }
        if (changed) {
            onChange.run();
        }
    }

    /** The holder of the observed cluster's leader key. */
    Optional<String> holder() {
        return observed(cluster == null ? null : cluster.leader()).map(Stored::value);
    }

    Optional<String> decider() {
        return observed(cluster == null ? null : new DeciderKeys(cluster).decider())
                .map(Stored::value);
    }

    /** The observed cluster's epoch; none before the first acquisition. */
    Epoch recorded() {
        return observed(cluster == null ? null : cluster.epoch())
                .flatMap(stored -> EpochRecord.parse(stored.value()))
                .map(EpochRecord::epoch)
                .orElse(Epoch.NONE);
    }

    private Optional<Stored> observed(@Nullable String key) {
        return key == null ? Optional.empty() : Optional.ofNullable(keys.get(key));
    }
}
