package io.matriarch.orchestrator.handover;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.matriarch.orchestrator.defaults.ChangedDefaults;
import io.matriarch.orchestrator.handover.HostSurvey.Patroni;
import io.matriarch.orchestrator.inventory.InventoryParser;
import io.matriarch.orchestrator.inventory.InventoryReading;
import io.matriarch.orchestrator.variable.InventoryError;
import io.matriarch.protocol.handover.AdoptedNames;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.postgres.FixedParameters;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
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

    private static final Pattern ETCD_HOST = Pattern.compile("(\\[[^\\]]+]|[^:]+)(?::(\\d{1,5}))?");

    /** Commands, connection strings and the like may hold passwords. */
    private static final Pattern MAYBE_SECRET =
            Pattern.compile(".*(_command|conninfo|password|passphrase|secret|token|\\.\\w*key).*");

    private static final List<String> FLAGS = List.of("nofailover", "noloadbalance", "nosync", "nostream", "clonefrom");

    /** Which etcd the inventory declares. */
    enum Etcd {
        /** None: the server's own is used. */
        OF_SERVER,
        /** Patroni's, with the server's credentials. */
        OF_PATRONI,
        /** Patroni's, with Patroni's credentials. */
        EXTERNAL
    }

    private final ClusterName name;
    private final ClusterSurvey survey;
    private final Etcd etcd;

    private SurveyedInventory(ClusterName name, ClusterSurvey survey, Etcd etcd) {
        this.name = name;
        this.survey = survey;
        this.etcd = etcd;
    }

    static HandoverPlanner.Description describe(ClusterSurvey found, Optional<ClusterName> wanted, Etcd etcd) {
        var name = wanted.or(() -> found.patroni()
                        .map(patroni -> AdoptedNames.cluster(patroni.scope())
                                .orElseThrow(() -> new HandoverFailure(
                                        List.of("Patroni's scope '%s' gives no cluster name; use --name"
                                                .formatted(patroni.scope()))))))
                .orElseThrow(() -> new HandoverFailure(
                        List.of("Patroni does not run on the primary, so the cluster needs a name: use --name")));
        return new SurveyedInventory(name, numbered(name, found), etcd).describe();
    }

    private static ClusterSurvey numbered(ClusterName name, ClusterSurvey found) {
        var hosts = found.hosts().stream()
                .sorted(Comparator.comparing(SurveyedInventory::memberName))
                .toList();
        var ids = AdoptedNames.instances(
                name, hosts.stream().map(SurveyedInventory::memberName).toList());
        return new ClusterSurvey(IntStream.range(0, hosts.size())
                .mapToObj(i -> hosts.get(i).withInstance(ids.get(i)))
                .toList());
    }

    private static String memberName(HostSurvey host) {
        return host.patroni().map(Patroni::name).orElse("");
    }

    private HandoverPlanner.Description describe() {
        var notes = new ArrayList<String>();
        var text = text(true);
        // The inventory is printed, so it takes no rule with a password.
        if (!hasCommonRules()
                || text.contains("ldapbindpasswd")
                || !(parse(text) instanceof InventoryReading.Accepted)) {
            text = text(false);
            notes.add(
                    "pg_hba.conf differs between hosts, or has rules that an inventory cannot express; each host keeps its own rules");
        }
        return describe(text, notes);
    }

    static ClusterSpec spec(ClusterName name, String text) {
        return switch (parse(text)) {
            case InventoryReading.Accepted(var inventory) ->
                inventory.cluster(name).orElseThrow().spec();
            case InventoryReading.Refused(var errors) ->
                throw new HandoverFailure(
                        errors.stream().map(InventoryError::sentence).toList());
        };
    }

    private HandoverPlanner.Description describe(String text, List<String> notes) {
        var spec = spec(name, text);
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
        survey.patroni().filter(_ -> etcd != Etcd.OF_SERVER).ifPresent(patroni -> addEtcd(groups, patroni));
        var group = groups.putObject(name.value());
        var hosts = group.putObject("hosts");
        survey.hosts().forEach(host -> addHost(hosts.putObject(host.address().value()), host));
        var variables = group.putObject("vars");
        addVariables(variables);
        addReplication(variables);
        addPooler(variables);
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

    private void addEtcd(ObjectNode groups, Patroni patroni) {
        var hosts = JsonNodeFactory.instance.objectNode();
        for (var host : patroni.dcsHosts()) {
            var match = ETCD_HOST.matcher(host);
            if (match.matches()) {
                var member = hosts.putObject(match.group(1).replaceAll("[\\[\\]]", ""))
                        .put("etcd_seq", hosts.size());
                // The name may be known only on the hosts. It stays for the certificate.
                survey.hosts().stream()
                        .flatMap(one -> one
                                .patroni()
                                .flatMap(Patroni::carried)
                                .flatMap(HostSurvey.Carried::addresses)
                                .map(all -> all.get(match.group(1).toLowerCase(Locale.ROOT)))
                                .stream())
                        .findFirst()
                        .ifPresent(address -> member.put("ansible_host", address));
                Optional.ofNullable(match.group(2)).ifPresent(port -> member.put("etcd_port", Integer.parseInt(port)));
            }
        }
        if (!hosts.isEmpty()) {
            groups.putObject("etcd").set("hosts", hosts);
        }
    }

    private void addHost(ObjectNode node, HostSurvey host) {
        node.put("pg_seq", host.instance().seq());
        node.put("pg_role", host.equals(survey.primary()) ? "primary" : host.isDelayed() ? "delayed" : "replica");
        if (host.isDelayed()) {
            node.put("pg_delay", host.setting("recovery_min_apply_delay"));
        }
        if (host.equals(survey.primary())) {
            host.upstream()
                    .ifPresent(upstream -> node.put(
                            "pg_upstream",
                            upstream.contains(":")
                                    ? upstream
                                    : upstream + ":"
                                            + host.server().upstreamPort().orElseThrow()));
        }
        host.variables().forEach((key, value) -> {
            if (!isShared(key)) {
                put(node, key, value);
            }
        });
        addTags(node, host);
    }

    /** Whether the key goes into the cluster's variables, with the primary's value. */
    private boolean isShared(String key) {
        return !key.equals(NamedSetting.MEMBER_NAME.key())
                && (NamedSetting.all().stream()
                                .anyMatch(setting -> setting.key().equals(key) && setting.isClusterWide())
                        || survey.hosts().stream()
                                        .map(host -> Optional.ofNullable(
                                                host.variables().get(key)))
                                        .distinct()
                                        .count()
                                == 1);
    }

    private static void put(ObjectNode node, String key, String value) {
        node.set(
                key,
                key.equals(NamedSetting.REST_KEEPS_PASSWORD.key()) ? node.booleanNode(true) : node.textNode(value));
    }

    private void addTags(ObjectNode node, HostSurvey host) {
        var tags = node.objectNode();
        host.patroni()
                .ifPresent(patroni -> patroni.tags().properties().forEach(tag -> {
                    var value = tag.getValue();
                    // Beside a priority, false is not the default.
                    var isDefault = FLAGS.contains(tag.getKey())
                            && value.asText().equals("false")
                            && !patroni.tags().has(tag.getKey().substring(2) + "_priority");
                    if (!value.isNull() && !isDefault) {
                        tags.set(tag.getKey(), value.isValueNode() ? value : node.textNode(value.toString()));
                    }
                }));
        var upstream = Optional.ofNullable(tags.remove("replicatefrom")).map(JsonNode::asText);
        survey.hosts().stream()
                .filter(other -> upstream.map(memberName(other)::equals)
                        .orElseGet(() -> !other.equals(survey.primary())
                                && host.upstream()
                                        .equals(Optional.of(other.address().value()))))
                .findFirst()
                .ifPresent(other -> tags.put("replicatefrom", other.instance().value()));
        if (!tags.isEmpty()) {
            node.set("patroni_tags", tags);
        }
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
            if (etcd == Etcd.EXTERNAL) {
                node.put(NamedSetting.ETCD_EXTERNAL.key(), true);
                patroni.etcd().login().ifPresent(login -> node.put(NamedSetting.ETCD_USER.key(), login.user()));
            }
        });
        primary.variables().forEach((key, value) -> {
            if (isShared(key)) {
                put(node, key, value);
            }
        });
        // Otherwise the four roles dbrole_* are created.
        node.putArray("pg_default_privileges");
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
        ChangedDefaults.OF_SERVERS.stream()
                .filter(change -> !node.has(change.key()))
                .forEach(change -> node.set(
                        change.key(),
                        change.formerValue().matches("true|false")
                                ? node.booleanNode(Boolean.parseBoolean(change.formerValue()))
                                : node.textNode(change.formerValue())));
    }

    private void addReplication(ObjectNode node) {
        survey.replicationTls().forEach(node::put);
        survey.patroni().filter(patroni -> patroni.isOn("synchronous_mode")).ifPresent(patroni -> {
            node.put(NamedSetting.SYNC_STRICT.key(), patroni.isOn("synchronous_mode_strict"));
            node.put(NamedSetting.SYNC_NODE_COUNT.key(), patroni.nodeCount());
        });
        if (survey.isStandbyCluster()) {
            var leader = survey.primary();
            leader.tlsVariables(NamedSetting.UPSTREAM_SSLMODE.key(), NamedSetting.UPSTREAM_SSLROOTCERT.key())
                    .forEach(node::put);
            Optional.of(leader.setting("primary_slot_name"))
                    .filter(slot -> !slot.isEmpty())
                    .ifPresent(slot -> node.put(NamedSetting.UPSTREAM_SLOT.key(), slot));
        }
    }

    /** What Matriarch's PgBouncer needs to serve the clients of the hosts' own, once it is turned on. */
    private void addPooler(ObjectNode node) {
        survey.primary().poolMode().ifPresent(mode -> {
            node.put("pgbouncer_poolmode", mode).put("pgbouncer_auth_query", true);
            survey.primary()
                    .ignoredStartupParameters()
                    .ifPresent(names -> node.put(NamedSetting.POOLER_IGNORED.key(), names));
            var databases = node.putArray("pg_databases");
            survey.primary().server().databases().orElseGet(TreeMap::new).forEach((database, limit) -> {
                if (database.matches("[A-Za-z_][\\w-]*") && !database.equals("pgbouncer")) {
                    databases.addObject().put("name", database).put("connlimit", limit);
                }
            });
        });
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
                node.put(parameter, survey.afterAdoption(parameter, value));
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
