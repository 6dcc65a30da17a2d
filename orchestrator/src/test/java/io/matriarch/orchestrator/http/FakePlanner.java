package io.matriarch.orchestrator.http;

import io.matriarch.orchestrator.handover.HandoverPlanner;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.state.ClusterState;
import java.util.List;
import java.util.SortedMap;

/** Hosts on which nothing stands in the way of a handover. */
final class FakePlanner implements HandoverPlanner {

    @Override
    public Description describe(Servers servers) {
        return new Description(servers.name().orElseThrow(), "all: {}", List.of("a note"));
    }

    @Override
    public Adoption adoption(ClusterSpec spec, SortedMap<String, Secret> declaredPasswords) {
        return new Adoption(true, List.of("a member"), List.of("a note"), declaredPasswords, List.of());
    }

    @Override
    public List<String> release(ClusterState state, boolean toPatroni) {
        return List.of("a note");
    }

    @Override
    public void checkEtcd(ClusterSpec spec, EtcdAccess access) {}
}
