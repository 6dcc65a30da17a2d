package io.matriarch.simulator.node;

import io.matriarch.core.handover.HandoverProgress;
import io.matriarch.etcd.client.EtcdCaller;
import io.matriarch.etcd.client.EtcdStep;
import io.matriarch.orchestrator.cluster.HandoverWork;
import io.matriarch.orchestrator.handover.HandoverSteps;
import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.etcd.VirtualEtcd;
import io.matriarch.simulator.network.Network;
import io.matriarch.simulator.network.NetworkHost;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One orchestrator's steps of adoptions and releases: the production's {@link HandoverSteps} over simulated hosts. Those calls block, so a step takes
 * effect at one instant, and its outcome arrives after the time that its calls would have taken.
 */
public final class VirtualHandover implements HandoverWork {
    private static final Duration LOGIN = Duration.ofMillis(200);

    private final VirtualTime time;
    private final HandoverScript hosts;
    private final HandoverSteps steps;
    private boolean gone;

    public VirtualHandover(
            NetworkHost from,
            VirtualTime time,
            Network network,
            VirtualEtcd etcd,
            VirtualPatroni patroni,
            Function<InstanceId, Node> nodes) {
        this.time = time;
        hosts = new HandoverScript(from, network, etcd, patroni, nodes);
        steps = new HandoverSteps(hosts, _ -> new BlockingEtcd(etcd, from), new NoSecrets(), Runnable::run);
    }

    @Override
    public void perform(ClusterState state, Consumer<HandoverProgress.Outcome> done) {
        after(LOGIN, () -> steps.perform(state, outcome -> after(hosts.takeElapsed(), () -> done.accept(outcome))));
    }

    /** The orchestrator has died. */
    public void gone() {
        gone = true;
    }

    private void after(Duration delay, Runnable then) {
        time.after(delay, () -> {
            if (!gone) {
                then.run();
            }
        });
    }

    private record BlockingEtcd(VirtualEtcd etcd, NetworkHost from) implements EtcdCaller {
        @Override
        public <R> void call(EtcdStep<R> step, Duration timeout, Consumer<R> done) {
            switch (step) {
                case EtcdStep.Done<R>(var result) -> done.accept(result);
                case EtcdStep.Transact<R>(var transaction, var then) ->
                    call(then.apply(etcd.transactNow(from, transaction)), timeout, done);
                case EtcdStep.Grant<R> _, EtcdStep.KeepAlive<R> _, EtcdStep.Revoke<R> _ ->
                    throw new UnsupportedOperationException("a handover holds no lease");
            }
        }

        @Override
        public EtcdCaller.Watch watch(List<String> keys, Runnable changed) {
            throw new UnsupportedOperationException("a handover watches no key");
        }
    }

    /** Simulated servers check no passwords. */
    private static final class NoSecrets implements SecretStore {
        @Override
        public Secret getOrCreate(ClusterName cluster, String name) {
            return new Secret(name);
        }

        @Override
        public Optional<Secret> get(ClusterName cluster, String name) {
            return Optional.empty();
        }

        @Override
        public int put(ClusterName cluster, String name, Secret secret) {
            return 1;
        }

        @Override
        public void forget(ClusterName cluster, long sequence) {}

        @Override
        public void putIfAbsent(ClusterName cluster, String name, Secret secret) {}

        @Override
        public void replace(ClusterName cluster, String name, Secret expected, Secret secret) {}

        @Override
        public void delete(ClusterName cluster, String name) {}

        @Override
        public SortedMap<ClusterName, List<String>> names(String prefix) {
            return new TreeMap<>();
        }
    }
}
