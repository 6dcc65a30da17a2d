package io.matriarch.orchestrator.handover;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.postgres.SslMode;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.value.Withers;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What handover.sh has found on one host. Holds passwords: never printed.
 *
 * @param problems of the host itself
 * @param passwordFile the lines of the one that its replication uses
 * @param pooler of a PgBouncer that runs there: its pool mode, a space, and the startup parameters that it ignores
 * @param keyReaders the running programs that follow Patroni's keys
 */
@Withers
record HostSurvey(
        InstanceId instance,
        NodeAddress address,
        Server server,
        Optional<Patroni> patroni,
        List<String> problems,
        List<String> passwordFile,
        Optional<String> pooler,
        Optional<String> upstreamAddress,
        List<String> keyReaders)
        implements HostSurveyBuilder.With {

    private static final Pattern FIELD = Pattern.compile("((?:[^:\\\\]|\\\\.)*+)(?::|$)");

    /**
     * A running PostgreSQL.
     *
     * @param timeline on a standby the one that it receives, or 0
     * @param current every parameter as SHOW prints it
     * @param configured those that its files or its command line set, without ALTER SYSTEM's
     * @param upstream the host that it streams from
     * @param user as whom it streams
     * @param databases those that accept connections, with their limits
     */
    record Server(
            boolean standby,
            String system,
            int timeline,
            String locale,
            SortedMap<String, String> current,
            SortedMap<String, String> configured,
            List<String> commandLine,
            List<String> errors,
            String hba,
            List<Slot> slots,
            List<Role> roles,
            Optional<String> upstream,
            Optional<String> user,
            Optional<Integer> upstreamPort,
            Optional<SortedMap<String, Integer>> databases) {}

    record Slot(String name, boolean logical) {}

    /**
     * @param variables what a member's own configuration means in an inventory
     * @param addresses of etcd's host names, as the member resolves them
     */
    record Carried(
            SortedMap<String, String> variables,
            Optional<Secret> restPassword,
            Optional<EtcdAccess> etcd,
            Optional<SortedMap<String, String>> addresses) {}

    /** @param verifier of the monitoring role only */
    record Role(String name, boolean superuser, boolean hasPassword, Optional<Secret> verifier) {}

    /**
     * A member of Patroni.
     *
     * @param slot the name of the slot that it streams by
     * @param dcs the section of its configuration, such as {@code etcd3}
     * @param localKeys those of its own configuration that Matriarch has no use for
     * @param dynamic the cluster's configuration in the DCS
     * @param carried present for a running Patroni
     * @param closesPort present for a saved configuration: whether the stand-in has to exit before Patroni starts
     */
    record Patroni(
            String name,
            String scope,
            String namespace,
            String slot,
            int restPort,
            boolean https,
            String dcs,
            List<String> dcsHosts,
            String replicationUser,
            Optional<Secret> replicationPassword,
            String superuser,
            Optional<Secret> superuserPassword,
            JsonNode tags,
            List<String> localKeys,
            JsonNode dynamic,
            List<String> members,
            List<String> problems,
            Optional<Carried> carried,
            Optional<Boolean> closesPort) {

        EtcdAccess etcd() {
            return carried.flatMap(Carried::etcd).orElse(EtcdAccess.OPEN);
        }

        /** {@code synchronous_node_count}. */
        int nodeCount() {
            return Math.max(1, dynamic.path("synchronous_node_count").asInt(1));
        }

        static Optional<Patroni> in(List<String> lines) {
            return values(lines, "patroni").findFirst().map(json -> ProtocolJson.read(json, Patroni.class));
        }

        /** Patroni accepts several spellings of a boolean. */
        boolean isOn(String key) {
            return dynamic.path(key).asText().matches("(?i)true|on|yes|1|quorum");
        }
    }

    /** @throws IllegalArgumentException when the lines are not the script's */
    static HostSurvey of(InstanceId instance, NodeAddress address, List<String> lines) {
        return new HostSurvey(
                instance,
                address,
                ProtocolJson.read(values(lines, "postgres").findFirst().orElse("null"), Server.class),
                Patroni.in(lines),
                values(lines, "problem").toList(),
                values(lines, "pgpass").toList(),
                values(lines, "pooler").findFirst(),
                values(lines, "upstream").findFirst(),
                values(lines, "reader").toList());
    }

    static Stream<String> values(List<String> lines, String key) {
        return lines.stream().filter(line -> line.startsWith(key + " ")).map(line -> line.substring(key.length() + 1));
    }

    Optional<String> poolMode() {
        return pooler.map(line -> line.split(" ", 2)[0]);
    }

    Optional<String> ignoredStartupParameters() {
        return pooler.map(line -> line.replaceFirst("^\\S*", "").strip()).filter(names -> !names.isEmpty());
    }

    /** Empty text for a parameter that this version does not have. */
    String setting(String name) {
        return server.current().getOrDefault(name, "");
    }

    int majorVersion() {
        return Integer.parseInt(setting("server_version_num")) / 10_000;
    }

    /** The inventory's keys for what this host has, as far as their values are valid. */
    SortedMap<String, String> variables() {
        var variables = new TreeMap<>(found());
        variables.keySet().removeAll(invalidVariables());
        return variables;
    }

    List<String> invalidVariables() {
        return NamedSetting.all().stream()
                .filter(setting -> Optional.ofNullable(found().get(setting.key()))
                        .filter(text -> setting.parser().apply(text).isEmpty() || text.contains("{{"))
                        .isPresent())
                .map(NamedSetting::key)
                .toList();
    }

    private SortedMap<String, String> found() {
        var found = new TreeMap<String, String>();
        patroni.flatMap(Patroni::carried).ifPresent(carried -> found.putAll(carried.variables()));
        patroni.map(Patroni::name)
                .filter(name -> !name.equals(instance.value()))
                .ifPresent(name -> found.put(NamedSetting.MEMBER_NAME.key(), name));
        return found;
    }

    /** Where it streams from: an address, if the host can resolve the name. */
    Optional<String> upstream() {
        return server.upstream().map(upstreamAddress::orElse);
    }

    boolean isDelayed() {
        return server.standby() && !setting("recovery_min_apply_delay").equals("0");
    }

    /** The name under which it streams, as PostgreSQL chooses it. */
    String applicationName() {
        return connectionValue("application_name")
                .or(() -> Optional.of(setting("cluster_name")).filter(name -> !name.isEmpty()))
                .orElse("walreceiver");
    }

    /** A value in primary_conninfo, which may be a URI. */
    Optional<String> connectionValue(String key) {
        var match = Pattern.compile(
                        "(?:^|[\\s?&])" + key + "\\s*=\\s*(?:'((?:[^'\\\\]|\\\\.)*+)'|((?:[^\\s\\\\]|\\\\.)++))")
                .matcher(setting("primary_conninfo"));
        if (!match.find()) {
            return Optional.empty();
        }
        var value = match.group(1) != null ? match.group(1) : match.group(2);
        return Optional.of(
                setting("primary_conninfo").startsWith("postgres") ? value.split("&", 2)[0] : unescaped(value));
    }

    /** The TLS of primary_conninfo under these keys; nothing unless it demands TLS. */
    SortedMap<String, String> tlsVariables(String modeKey, String rootKey) {
        var variables = new TreeMap<String, String>();
        connectionValue("sslmode")
                .flatMap(SslMode::of)
                .filter(SslMode::isEncrypted)
                .ifPresent(mode -> {
                    var root = Optional.ofNullable(variables().get(NamedSetting.REPLICATION_SSLROOTCERT.key()))
                            .or(() -> usersFile("sslrootcert").filter(file -> file.startsWith("/")));
                    // Given a root certificate, libpq verifies the issuer in every mode.
                    variables.put(
                            modeKey,
                            (root.isEmpty() ? SslMode.REQUIRE : mode.verifies() ? mode : SslMode.VERIFY_CA).word());
                    root.ifPresent(file -> variables.put(rootKey, file));
                });
        return variables;
    }

    /** A file in primary_conninfo, unless it is one of Matriarch's from before a release. */
    Optional<String> usersFile(String key) {
        return connectionValue(key).filter(file -> !file.matches(".*/secrets/(none|root\\.crt)"));
    }

    /** The password of {@code role} that Patroni or this standby logs in with. */
    Optional<Secret> replicationPassword(String role) {
        if (patroni.isPresent()) {
            return patroni.filter(own -> own.replicationUser().equals(role)).flatMap(Patroni::replicationPassword);
        }
        return server.user()
                .filter(role::equals)
                .flatMap(_ -> connectionValue("password").or(() -> inPasswordFile(role)))
                .filter(password -> !password.isEmpty())
                .map(Secret::new);
    }

    private Optional<String> inPasswordFile(String role) {
        var wanted = List.of(server.upstream().orElse(""), setting("port"), "replication", role);
        return passwordFile.stream()
                .map(line -> FIELD.matcher(line)
                        .results()
                        .map(field -> unescaped(field.group(1)))
                        .toList())
                .filter(fields -> fields.size() > wanted.size())
                .filter(fields -> Stream.of(0, 1, 2, 3)
                        .allMatch(
                                i -> fields.get(i).equals("*") || fields.get(i).equals(wanted.get(i))))
                .map(fields -> fields.get(wanted.size()))
                .findFirst();
    }

    private static String unescaped(String text) {
        return text.replaceAll("\\\\(.)", "$1");
    }

    @Override
    public String toString() {
        return "HostSurvey[%s]".formatted(address);
    }
}
