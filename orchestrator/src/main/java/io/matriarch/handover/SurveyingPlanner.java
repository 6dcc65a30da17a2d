package io.matriarch.handover;

import io.matriarch.handover.HostSurvey.Patroni;
import io.matriarch.lease.EtcdCaller;
import io.matriarch.lease.EtcdChoice;
import io.matriarch.protocol.agent.Secret;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;

/** Plans handovers from surveys of real hosts. */
public final class SurveyingPlanner implements HandoverPlanner {

    /** Of instances whose names are not known yet. */
    private static final ClusterName UNNAMED = new ClusterName("surveyed");

    private final Hosts hosts;
    private final EtcdCaller.Source etcd;
    private final EtcdChoice etcdChoice;

    public SurveyingPlanner(HandoverHosts remote, EtcdCaller.Source etcd, EtcdChoice etcdChoice, Executor threads) {
        this.hosts = new Hosts(remote, threads);
        this.etcd = etcd;
        this.etcdChoice = etcdChoice;
    }

    @Override
    public Description describe(Servers servers) {
        var instances = IntStream.range(0, servers.addresses().size())
                .mapToObj(i -> new InstanceSpec(
                        UNNAMED.instance(i), servers.addresses().get(i), DeclaredRole.REPLICA))
                .toList();
        var survey = hosts.survey(Hosts.of(instances, onPort(servers.port())));
        return SurveyedInventory.describe(
                survey, servers.name(), etcdChoice.configured().isEmpty());
    }

    private static ClusterSettings onPort(int port) {
        var usual = ClusterSettings.defaults();
        return new ClusterSettings(
                usual.rto(),
                usual.rpoBytes(),
                usual.namespace(),
                port,
                usual.restPort(),
                usual.majorVersion(),
                usual.checksums(),
                usual.encoding(),
                usual.locale(),
                usual.parameters(),
                usual.roles(),
                usual.databases(),
                usual.etcdEndpoints());
    }

    @Override
    public Adoption adoption(ClusterSpec spec, SortedMap<String, Secret> declaredPasswords) {
        var survey = hosts.survey(Hosts.of(spec.instances(), spec.settings()));
        var obstacles = new ArrayList<>(AdoptionObstacles.of(spec, survey, declaredPasswords));
        var keys = ClusterKeys.of(etcd, spec.name(), spec.settings());
        keys.leader()
                .filter(holder -> survey.patroni()
                        .map(Patroni::name)
                        .filter(holder::equals)
                        .isEmpty())
                .ifPresent(holder -> obstacles.add(
                        "the key %s is held by %s, which is not the primary's Patroni; choose another pg_namespace if it belongs to another cluster"
                                .formatted(keys.keys().leader(), holder)));
        HandoverFailure.throwIfAny(obstacles);
        var passwords = new TreeMap<>(declaredPasswords);
        passwords.putAll(
                survey.passwords(spec.settings().inside().replicationRole().value()));
        return new Adoption(
                survey.patroni().isPresent(), AdoptionNotes.members(survey), AdoptionNotes.of(spec, survey), passwords);
    }

    @Override
    public List<String> release(ClusterState state, boolean toPatroni) {
        if (state.leader().isEmpty()) {
            // An adoption that has not touched a server.
            return List.of();
        }
        hosts.each(Hosts.of(state), host -> {
            // Fails unless the server runs and lets the superuser in.
            hosts.run(host, "list-slots");
            var problems = toPatroni
                    ? Patroni.in(hosts.run(host, "saved-patroni"))
                            .map(Patroni::problems)
                            .orElse(List.of(
                                    "%s was not adopted from Patroni; remove it first, or release without --to-patroni"
                                            .formatted(host.instance())))
                    : List.<String>of();
            HandoverFailure.throwIfAny(
                    problems.stream().map(why -> host.address() + ": " + why).toList());
        });
        ClusterKeys.of(etcd, state.name(), state.settings()).leader();
        return notes(state.settings(), toPatroni);
    }

    private static List<String> notes(ClusterSettings settings, boolean toPatroni) {
        var notes = new ArrayList<String>();
        notes.add(
                toPatroni
                        ? "health checks on port %d fail until Patroni has started".formatted(settings.restPort())
                        : "there is no failover afterwards, and health checks on port %d fail"
                                .formatted(settings.restPort()));
        var around = settings.around();
        if (around.balancer().isPresent()
                || around.pooler().isPresent()
                || around.virtualAddress().isPresent()) {
            notes.add(
                    "Matriarch's HAProxy, PgBouncer and virtual IP are no longer managed; move their clients to port %d first"
                            .formatted(settings.port()));
        }
        if (toPatroni) {
            notes.add("pg_hba.conf becomes what it was before the adoption");
        }
        if (around.backups().isPresent()) {
            notes.add("scheduled backups end");
        }
        return notes;
    }
}
