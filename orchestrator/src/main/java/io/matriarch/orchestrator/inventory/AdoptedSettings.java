package io.matriarch.orchestrator.inventory;

import io.matriarch.orchestrator.variable.Declarations;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.orchestrator.variable.Findings;
import io.matriarch.orchestrator.variable.HostVariables;
import io.matriarch.orchestrator.variable.Value;
import io.matriarch.protocol.etcd.EtcdSecrets;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.MemberNames;
import io.matriarch.protocol.postgres.SslMode;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Checks the keys by which a cluster keeps parts of another installation, and collects the members' names. */
final class AdoptedSettings {

    /** Pairs of settings in which the first has no effect without the second. */
    private static final List<List<NamedSetting<?>>> DEPENDENT = List.of(
            List.of(NamedSetting.ETCD_USER, NamedSetting.ETCD_EXTERNAL),
            List.of(NamedSetting.REST_KEYFILE, NamedSetting.REST_CERTFILE),
            List.of(NamedSetting.REST_ALLOWLIST, NamedSetting.REST_USER),
            List.of(NamedSetting.REPLICATION_SSLROOTCERT, NamedSetting.REPLICATION_SSLMODE));

    private final Findings findings;
    private final HostVariables primary;

    AdoptedSettings(Findings findings, HostVariables primary) {
        this.findings = findings;
        this.primary = primary;
    }

    DeclaredCluster addTo(DeclaredCluster cluster) {
        var spec = cluster.spec();
        var names = new TreeMap<InstanceId, String>();
        var taken = spec.instances().stream()
                .map(instance -> instance.id().value())
                .collect(Collectors.toCollection(TreeSet::new));
        for (var instance : spec.instances()) {
            instance.settingsIn(spec.settings())
                    .declared(NamedSetting.MEMBER_NAME)
                    .filter(name -> !name.equals(instance.id().value()))
                    .ifPresent(name -> {
                        names.put(instance.id(), name);
                        if (!taken.add(name)) {
                            findings.error(
                                    at(NamedSetting.MEMBER_NAME.key()),
                                    "patroni_name %s of %s is already the name or id of another instance"
                                            .formatted(name, instance.id()));
                        }
                    });
        }
        check(spec.declaredPrimary().settingsIn(spec.settings()));
        if (cluster.etcdSecrets().containsKey(EtcdSecrets.CERTIFICATE)
                != cluster.etcdSecrets().containsKey(EtcdSecrets.KEY)) {
            findings.error(
                    at(NamedSetting.ETCD_EXTERNAL.key()), "pg_etcd_cert and pg_etcd_key must be declared together");
        }
        return Declarations.with(cluster, new MemberNames(names).declaredIn(spec.settings()));
    }

    private void check(ClusterSettings settings) {
        for (var pair : DEPENDENT) {
            if (settings.declared(pair.getFirst()).isPresent()
                    && settings.value(pair.getLast())
                            .filter(value -> !value.equals(false))
                            .isEmpty()) {
                findings.adjusted(
                        at(pair.getFirst().key()),
                        "%s has no effect without %s"
                                .formatted(pair.getFirst().key(), pair.getLast().key()));
            }
        }
        if (settings.usesExternalEtcd()
                && settings.value(NamedSetting.ETCD_LOGIN).orElse(false)) {
            findings.adjusted(
                    at(NamedSetting.ETCD_LOGIN.key()),
                    "pg_etcd_login has no effect with pg_etcd_external; declare pg_etcd_username or pg_etcd_cert");
        }
        if (settings.declared(NamedSetting.UPSTREAM_SLOT).isPresent()
                && settings.databaseSettings().upstream().isEmpty()) {
            findings.adjusted(
                    at(NamedSetting.UPSTREAM_SLOT.key()), "pg_upstream_slot applies only to standby clusters");
        }
        if (settings.value(NamedSetting.REPLICATION_SSLMODE)
                        .filter(SslMode::verifies)
                        .isPresent()
                && settings.declared(NamedSetting.REPLICATION_SSLROOTCERT).isEmpty()) {
            findings.error(
                    at(NamedSetting.REPLICATION_SSLMODE.key()),
                    "this pg_replication_sslmode requires pg_replication_sslrootcert");
        }
    }

    private Value at(String key) {
        return primary.get(key).orElseGet(primary::where);
    }

    /** What {@code declared} would change of the keys in etcd that a running cluster depends on. */
    static List<String> contradictions(ClusterSpec declared, ClusterState state) {
        var found = new ArrayList<String>();
        var next = declared.settings();
        if (next.usesExternalEtcd() && next.etcdEndpoints().isEmpty()) {
            found.add("pg_etcd_external requires the group etcd");
        }
        if (!Declarations.exists(state)) {
            return found;
        }
        if (next.usesExternalEtcd() != state.settings().usesExternalEtcd()) {
            found.add("pg_etcd_external cannot be changed on an existing cluster; it is "
                    + state.settings().declared(NamedSetting.ETCD_EXTERNAL).orElse("not set"));
        }
        Function<InstanceId, String> before =
                id -> MemberNames.of(state.settingsOf(id), id).nameOf(id);
        var after = MemberNames.of(next);
        declared.instances().stream()
                .map(InstanceSpec::id)
                .filter(id ->
                        state.instance(id).isPresent() && !before.apply(id).equals(after.nameOf(id)))
                .forEach(id -> found.add("patroni_name cannot be changed on an existing instance; that of %s is %s"
                        .formatted(id, before.apply(id))));
        return found;
    }
}
