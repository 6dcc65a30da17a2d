package io.matriarch.orchestrator.handover;

import io.matriarch.orchestrator.handover.HostSurvey.Patroni;
import io.matriarch.orchestrator.secret.SystemPasswords;
import io.matriarch.persistence.secret.SecretNames;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.postgres.SslMode;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The surveys of all hosts of a cluster, of which exactly one is a primary or leads a standby cluster. */
record ClusterSurvey(List<HostSurvey> hosts) {

    /** For clusters whose standbys have no role that can stay. An earlier adoption may have left it, with a password that is gone. */
    static final String OWN_REPLICATION_ROLE = "matriarch_replicator";

    static final String AWAITED_SLOTS = "synchronized_standby_slots";

    ClusterSurvey {
        hosts = List.copyOf(hosts);
        var primaries = leaders(hosts).stream().map(HostSurvey::address).toList();
        if (primaries.size() != 1) {
            throw new HandoverFailure(List.of(
                    primaries.isEmpty()
                            ? "all servers are standbys, and not exactly one of them streams from outside the cluster"
                            : "more than one server is a primary: " + primaries));
        }
    }

    /** Patroni says which member leads a standby cluster, whose members may stream from host names. */
    private static List<HostSurvey> leaders(List<HostSurvey> hosts) {
        var primaries = hosts.stream().filter(host -> !host.server().standby()).toList();
        var addresses = hosts.stream().map(host -> host.address().value()).toList();
        var outside = hosts.stream()
                .filter(host -> host.server()
                        .upstream()
                        .filter(upstream -> host.patroni()
                                .map(patroni -> List.of(patroni.dynamic()
                                                .at("/standby_cluster/host")
                                                .asText()
                                                .split("\\s*,\\s*", -1))
                                        .contains(upstream))
                                .orElse(!addresses.contains(host.upstream().orElseThrow())))
                        .isPresent())
                .toList();
        return primaries.isEmpty() && outside.size() == 1 ? outside : primaries;
    }

    /** The primary, or the standby leader of a standby cluster. */
    HostSurvey primary() {
        return leaders(hosts).getFirst();
    }

    boolean isStandbyCluster() {
        return primary().server().standby();
    }

    List<HostSurvey> standbys() {
        return hosts.stream().filter(host -> !host.equals(primary())).toList();
    }

    /** Patroni on the primary's host. */
    Optional<Patroni> patroni() {
        return primary().patroni();
    }

    boolean isSynchronous() {
        return (!isStandbyCluster()
                        && !primary().setting("synchronous_standby_names").isBlank())
                || patroni().filter(patroni -> patroni.isOn("synchronous_mode")).isPresent();
    }

    /** The slots that members stream by today, except those that have Matriarch's names already. */
    List<String> formerSlots() {
        var ours = hosts.stream().map(host -> host.instance().slotName()).toList();
        return Stream.concat(
                        hosts.stream().flatMap(host -> host.patroni().map(Patroni::slot).stream()),
                        standbys().stream().map(host -> host.setting("primary_slot_name")))
                .filter(name -> !name.isEmpty() && !ours.contains(name))
                .distinct()
                .toList();
    }

    /** A parameter's value as it has to be afterwards: logical replication would wait for ever for a slot that is dropped. */
    String afterAdoption(String parameter, String value) {
        if (!parameter.equals(AWAITED_SLOTS)) {
            return value;
        }
        var names = new TreeMap<String, String>();
        standbys()
                .forEach(host -> names.put(
                        host.setting("primary_slot_name"), host.instance().slotName()));
        hosts.forEach(host -> host.patroni()
                .ifPresent(patroni -> names.put(patroni.slot(), host.instance().slotName())));
        return renamed(value, names);
    }

    static String renamed(String slots, Map<String, String> names) {
        return Pattern.compile("\\w+")
                .matcher(slots)
                .replaceAll(slot -> names.getOrDefault(slot.group(), slot.group()));
    }

    /** How members connect to each other, where that or pg_hba.conf demands TLS. */
    SortedMap<String, String> replicationTls() {
        var mode = NamedSetting.REPLICATION_SSLMODE.key();
        var root = NamedSetting.REPLICATION_SSLROOTCERT.key();
        var variables = primary().variables();
        variables.keySet().retainAll(List.of(mode, root));
        standbys().stream()
                .findFirst()
                .filter(_ -> patroni().isEmpty())
                .ifPresent(host -> variables.putAll(host.tlsVariables(mode, root)));
        if (hosts.stream().allMatch(host -> host.setting("ssl").equals("on"))
                && primary()
                        .server()
                        .hba()
                        .lines()
                        .anyMatch(line -> line.matches("\\s*hostssl\\s+\\S*replication.*"))) {
            variables.putIfAbsent(mode, SslMode.REQUIRE.word());
        }
        return variables;
    }

    /** Logical slots that a standby has no copy of. It can load one only by a restart. */
    List<String> uncopiedLogicalSlots() {
        return primary().server().slots().stream()
                .filter(HostSurvey.Slot::logical)
                .filter(slot -> standbys().stream()
                        .anyMatch(host -> !host.server().slots().contains(slot)))
                .map(HostSurvey.Slot::name)
                .toList();
    }

    /** Whether the role has a password that the adoption must not replace. */
    boolean keepsPassword(String role) {
        return !role.equals(OWN_REPLICATION_ROLE)
                && role(role).filter(HostSurvey.Role::hasPassword).isPresent();
    }

    /** The passwords found on the hosts, by their names in the secret store. */
    SortedMap<String, Secret> passwords(String replicationRole) {
        var passwords = new TreeMap<String, Secret>();
        patroni()
                .filter(patroni -> patroni.superuser().equals(SystemPasswords.SUPERUSER))
                .flatMap(Patroni::superuserPassword)
                .ifPresent(password -> passwords.put(SystemPasswords.SUPERUSER, password));
        hosts.stream()
                .flatMap(host -> host.replicationPassword(replicationRole).stream())
                .findFirst()
                .ifPresent(password -> passwords.put(SystemPasswords.REPLICATOR, password));
        // Agents always set this role's password, and a verifier leaves it as it is.
        monitoringRole()
                .flatMap(HostSurvey.Role::verifier)
                .ifPresent(verifier -> passwords.put(SecretNames.of(MetricsSpec.ROLE.name()), verifier));
        return passwords;
    }

    Optional<HostSurvey.Role> monitoringRole() {
        return role(MetricsSpec.ROLE.name().value());
    }

    Optional<HostSurvey.Role> role(String name) {
        return primary().server().roles().stream()
                .filter(role -> role.name().equals(name))
                .findFirst();
    }

    /** Counts each of {@code standbys} under its present and its next name, so that commits are acknowledged all through the change. */
    String namesInTransition(StandbySet standbys, Epoch epoch) {
        if (standbys.isEmpty()) {
            return "";
        }
        return hosts.stream()
                .filter(host -> standbys.standbys().contains(host.instance()))
                .flatMap(host -> Stream.of(host.applicationName(), StandbyName.of(host.instance(), Optional.of(epoch))))
                .map(name -> name.matches("[\\w .@:/-]+") ? '"' + name + '"' : "*")
                .distinct()
                .collect(Collectors.joining(", ", "ANY " + standbys.acknowledgements() + " (", ")"));
    }
}
