package io.matriarch.orchestrator.handover;

import io.matriarch.etcd.client.EtcdCaller;
import io.matriarch.etcd.client.EtcdReply;
import io.matriarch.etcd.client.EtcdStep;
import io.matriarch.etcd.client.EtcdTransaction;
import io.matriarch.etcd.client.EtcdTransaction.Operation;
import io.matriarch.etcd.lease.LeaderKeys;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A cluster's keys in etcd, as far as a handover is concerned with them. Calls block, and throw {@link HandoverFailure}. */
record ClusterKeys(EtcdCaller etcd, LeaderKeys keys) {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    static ClusterKeys of(EtcdCaller.Source source, ClusterName cluster, ClusterSettings settings) {
        return new ClusterKeys(source.of(cluster, settings), LeaderKeys.of(settings.namespace(), cluster));
    }

    /** The value of the leader key in an external etcd, read with credentials that are not stored yet. */
    static Optional<String> leader(EtcdCaller.Source source, ClusterSpec spec, EtcdAccess access) {
        return source.trying(
                spec.settings().etcdEndpoints(),
                access,
                etcd -> new ClusterKeys(etcd, LeaderKeys.of(spec.settings().namespace(), spec.name())).leader());
    }

    Optional<String> leader() {
        return transact(List.of(new Operation.Read(keys.leader())))
                .read()
                .getFirst()
                .map(EtcdTransaction.Stored::value);
    }

    /**
     * Deletes the keys that Patroni would mistake for its own. The epoch key stays, because the epoch must never
     * decrease.
     *
     * @param members prefixes of their names
     */
    void delete(boolean leader, List<String> members) {
        var prefixes = new ArrayList<>(List.of(keys.standbys(), keys.ahead()));
        if (leader) {
            prefixes.add(keys.leader());
        }
        members.forEach(name -> prefixes.add(keys.prefix() + "members/" + name));
        transact(prefixes.stream().<Operation>map(Operation.DeletePrefix::new).toList());
    }

    private EtcdTransaction.Answer transact(List<Operation> operations) {
        var done = new CompletableFuture<EtcdReply<EtcdTransaction.Answer>>();
        etcd.call(
                new EtcdStep.Transact<EtcdReply<EtcdTransaction.Answer>>(
                        new EtcdTransaction(List.of(), operations, List.of()), EtcdStep.Done::new),
                TIMEOUT,
                done::complete);
        return switch (done.join()) {
            case EtcdReply.Answer<EtcdTransaction.Answer>(var answer) -> answer;
            case EtcdReply.NoSuchLease<EtcdTransaction.Answer>(var why) -> throw unreachable(why);
            case EtcdReply.NoAnswer<EtcdTransaction.Answer>(var why) -> throw unreachable(why);
        };
    }

    private static HandoverFailure unreachable(String why) {
        return new HandoverFailure(List.of("etcd is unreachable: " + why));
    }
}
