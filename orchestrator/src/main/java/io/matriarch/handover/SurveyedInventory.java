package io.matriarch.handover;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.matriarch.handover.HostSurvey.Patroni;
import io.matriarch.inventory.InventoryError;
import io.matriarch.inventory.InventoryParser;
import io.matriarch.inventory.InventoryReading;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.FixedParameters;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Writes the inventory of running servers. It holds no password: the adoption reads those from the hosts. */
final class SurveyedInventory {

    private static final YAMLMapper YAML = YAMLMapper.builder()
            .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER, YAMLGenerator.Feature.SPLIT_LINES)
            .build();

    private static final Pattern ETCD_HOST = Pattern.compile("(\\d+\\.\\d+\\.\\d+\\.\\d+)(?::(\\d{1,5}))?");

    /** Commands, connection strings and the like may hold passwords. */
    private static final Pattern MAYBE_SECRET =
            Pattern.compile(".*(_command|conninfo|password|passphrase|secret|token|\\.\\w*key).*");

    private final ClusterName name;
    private final ClusterSurvey survey;
    private final boolean declaresEtcd;

    private SurveyedInventory(ClusterName name, ClusterSurvey survey, boolean declaresEtcd) {
        this.name = name;
        this.survey = survey;
        this.declaresEtcd = declaresEtcd;
    }

    /** @param declaresEtcd whether Patroni's etcd is to be declared, because the server has none of its own */
    static HandoverPlanner.Description describe(
            ClusterSurvey found, Optional<ClusterName> wanted, boolean declaresEtcd) {
        var name = wanted.or(() -> found.patroni().map(patroni -> named(patroni.scope())))
                .orElseThrow(() -> new HandoverFailure(
                        List.of("Patroni does not run on the primary, so the cluster needs a name: use --name")));
        return new SurveyedInventory(name, numbered(name, found), declaresEtcd).describe();
    }

    private static ClusterName named(String scope) {
        try {
            return new ClusterName(scope.replaceAll("[^a-zA-Z0-9]+", "-").replaceAll("^-|-$", ""));
        } catch (IllegalArgumentException invalid) {
            throw new HandoverFailure(
                    List.of("Patroni's scope '%s' gives no cluster name; use --name".formatted(scope)));
        }
    }

    /** Members keep their names if all have Matriarch's form; otherwise they are numbered in the order of their names. */
    private static ClusterSurvey numbered(ClusterName name, ClusterSurvey found) {
        var hosts = found.hosts().stream()
                .sorted(Comparator.comparing(SurveyedInventory::memberName))
                .toList();
        var keepsNames = hosts.stream().allMatch(host -> memberName(host).matches(name + "-(0|[1-9]\\d{0,8})"));
        return new ClusterSurvey(IntStream.range(0, hosts.size())
                .mapToObj(i -> hosts.get(i)
                        .as(name.instance(
                                keepsNames
                                        ? Integer.parseInt(memberName(hosts.get(i))
                                                .substring(name.value().length() + 1))
                                        : i + 1)))
                .toList());
    }

    private static String memberName(HostSurvey host) {
        return host.patroni().map(Patroni::name).orElse("");
    }

    private HandoverPlanner.Description describe() {
        var notes = new ArrayList<String>();
        var text = text(true);
        if (!hasCommonRules() || !(parse(text) instanceof InventoryReading.Accepted)) {
            text = text(false);
            notes.add(
                    "pg_hba.conf differs between hosts, or has rules that an inventory cannot express; each host keeps its own rules");
        }
        var spec = switch (parse(text)) {
            case InventoryReading.Accepted(var inventory) ->
                inventory.cluster(name).orElseThrow().spec();
            case InventoryReading.Refused(var errors) ->
                throw new HandoverFailure(
                        errors.stream().map(InventoryError::sentence).toList());
        };
        notes.addAll(0, AdoptionNotes.of(spec, survey));
        AdoptionObstacles.of(spec, survey, new TreeMap<>())
                .forEach(why -> notes.add("resolve before the adoption: " + why));
        var header = notes.stream()
                .map(note -> "# - " + note.replaceAll("\\p{Cntrl}", " ") + "\n")
                .collect(Collectors.joining(
                        "",
                        "# Written by `matriarch adopt`. Passwords, and parameters that are not listed, stay as the hosts have them.\n",
                        ""));
        return new HandoverPlanner.Description(name, header + text, notes);
    }

    private static InventoryReading parse(String text) {
        return InventoryParser.parse("the generated inventory", text, new TreeMap<>());
    }

    private String text(boolean withRules) {
        var root = JsonNodeFactory.instance.objectNode();
        var groups = root.putObject("all").putObject("children");
        survey.patroni()
                .filter(patroni -> declaresEtcd && patroni.dcs().startsWith("etcd"))
                .ifPresent(patroni -> addEtcd(groups, patroni));
        var group = groups.putObject(name.value());
        var hosts = group.putObject("hosts");
        survey.hosts().forEach(host -> addHost(hosts.putObject(host.address().value()), host));
        var variables = group.putObject("vars");
        addVariables(variables);
        addParameters(variables.putObject("pg_parameters"));
        if (withRules) {
            var rule = variables.putArray("pg_default_hba_rules").addObject().put("title", "adopted");
            rules(survey.primary()).forEach(rule.putArray("rules")::add);
        }
        try {
            return YAML.writeValueAsString(root);
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static void addEtcd(ObjectNode groups, Patroni patroni) {
        var hosts = JsonNodeFactory.instance.objectNode();
        for (var host : patroni.dcsHosts()) {
            var match = ETCD_HOST.matcher(host);
            if (match.matches()) {
                var member = hosts.putObject(match.group(1)).put("etcd_seq", hosts.size());
                Optional.ofNullable(match.group(2)).ifPresent(port -> member.put("etcd_port", Integer.parseInt(port)));
            }
        }
        if (!hosts.isEmpty()) {
            groups.putObject("etcd").set("hosts", hosts);
        }
    }

    private void addHost(ObjectNode node, HostSurvey host) {
        node.put("pg_seq", host.instance().seq());
        node.put("pg_role", !host.server().standby() ? "primary" : host.isDelayed() ? "delayed" : "replica");
        if (host.isDelayed()) {
            node.put("pg_delay", host.setting("recovery_min_apply_delay"));
        }
        var tags = new TreeMap<>(host.patroni().map(Patroni::tags).orElseGet(TreeMap::new));
        tags.values().removeIf(value -> value.equals("false") || value.equals("null"));
        var upstream = Optional.ofNullable(tags.remove("replicatefrom"));
        survey.hosts().stream()
                .filter(other -> upstream.map(memberName(other)::equals)
                        .orElseGet(() -> other.server().standby()
                                && host.server()
                                        .upstream()
                                        .equals(Optional.of(other.address().value()))))
                .findFirst()
                .ifPresent(other -> tags.put("replicatefrom", other.instance().value()));
        tags.forEach((tag, value) -> {
            var all = node.withObjectProperty("patroni_tags");
            if (value.equals("true")) {
                all.put(tag, true);
            } else if (value.matches("\\d{1,9}")) {
                all.put(tag, Integer.parseInt(value));
            } else {
                all.put(tag, value);
            }
        });
    }

    private void addVariables(ObjectNode node) {
        var primary = survey.primary();
        node.put("pg_cluster", name.value());
        node.put("pg_version", primary.majorVersion());
        node.put("pg_port", Integer.parseInt(primary.setting("port")));
        node.put("pg_checksum", primary.setting("data_checksums").equals("on"));
        node.put("pg_encoding", primary.setting("server_encoding"));
        node.put("pg_locale", primary.server().locale());
        var lag = survey.patroni()
                .map(patroni ->
                        patroni.dynamic().path("maximum_lag_on_failover").asLong())
                .filter(bytes -> bytes > 0);
        node.put("pg_rpo", survey.isSynchronous() ? 0 : lag.orElse(ClusterSettings.DEFAULT_RPO_BYTES));
        node.put("pg_replication_username", replicationRole());
        survey.patroni().ifPresent(patroni -> {
            node.put("pg_namespace", "/" + patroni.namespace().replaceAll("^/+|/+$", ""));
            node.put("patroni_port", patroni.restPort());
        });
        if (!survey.uncopiedLogicalSlots().isEmpty()) {
            node.put("pg_slot_sync", false);
        }
        // The hosts have their own, if any; and the etcd may be shared.
        Stream.of(
                        "pg_tls",
                        "pgbackrest_enabled",
                        "haproxy_enabled",
                        "pgbouncer_enabled",
                        "pg_exporter_enabled",
                        "pgbouncer_exporter_enabled",
                        "pg_etcd_compaction")
                .forEach(key -> node.put(key, false));
    }

    /** The one in use if it can stay as it is; otherwise Matriarch's own. */
    private String replicationRole() {
        var inUse = survey.patroni()
                .map(Patroni::replicationUser)
                .or(() -> survey.standbys().stream()
                        .flatMap(host -> host.server().user().stream())
                        .findFirst());
        return inUse.flatMap(survey::role)
                .filter(role -> !role.superuser())
                .map(HostSurvey.Role::name)
                .orElse(ClusterSurvey.OWN_REPLICATION_ROLE);
    }

    private void addParameters(ObjectNode node) {
        survey.primary().server().configured().forEach((parameter, value) -> {
            var isCommon = survey.hosts().stream()
                    .allMatch(host -> value.equals(host.server().configured().get(parameter)));
            var isDeclarable = !FixedParameters.contains(parameter)
                    && !parameter.startsWith("matriarch.")
                    && parameter.matches("\\w+(\\.\\w+)?")
                    && !value.contains("{{")
                    && value.chars().noneMatch(Character::isISOControl);
            if (isCommon && isDeclarable && !MAYBE_SECRET.matcher(parameter).matches()) {
                node.put(parameter, value);
            }
        });
    }

    private boolean hasCommonRules() {
        return survey.hosts().stream().map(SurveyedInventory::rules).distinct().count() == 1;
    }

    private static List<String> rules(HostSurvey host) {
        return host.server()
                .hba()
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line -> line.contains("\"") ? line : line.replaceAll("\\s+", " "))
                .toList();
    }
}
