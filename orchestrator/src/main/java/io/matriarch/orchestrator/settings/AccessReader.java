package io.matriarch.orchestrator.settings;

import io.matriarch.orchestrator.variable.AccessLine;
import io.matriarch.orchestrator.variable.HostVariables;
import io.matriarch.orchestrator.variable.LdapPassword;
import io.matriarch.orchestrator.variable.RecordFields;
import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.orchestrator.variable.Value;
import io.matriarch.protocol.postgres.AccessRule;
import io.matriarch.protocol.postgres.AccessRule.Line;
import io.matriarch.protocol.postgres.AccessRule.Scope;
import io.matriarch.protocol.postgres.AccessSpec;
import io.matriarch.protocol.postgres.PrivateNetworks;
import io.matriarch.protocol.sidecar.HostLine;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads {@code pg_default_hba_rules}, {@code pg_hba_rules} and their PgBouncer counterparts, with Pigsty's aliases for
 * addresses and methods.
 */
final class AccessReader {

    static final List<String> FIELDS = List.of("title", "role", "order", "rules", "user", "db", "addr", "auth");

    /** The order of a rule that declares none. */
    private static final long DEFAULT_ORDER = 1000;

    /** The networks that {@code intra} stands for. */
    private static final String INTRANET = "node_firewall_intranet";

    private static final String INTRANET_RULE = "node_firewall_intranet must be a list of networks, such as 10.0.0.0/8";

    private static final String PASSWORD = "scram-sha-256";
    private static final List<String> POOLER_METHODS =
            List.of("trust", "reject", "md5", "password", PASSWORD, "peer", "cert");
    private static final String ADDRESS_RULE =
            "addr must be local, localhost, admin, infra, cluster, intra, world, an address, a network or a host name";
    private static final String METHOD_RULE =
            "auth must be deny, trust, pwd, sha, md5, ssl, ssl-sha, ssl-md5, cert, os, ident or peer; peer"
                    + " requires addr local or localhost, cert requires any other addr";

    private final TypedReader reader;
    private final List<String> infra;
    private final HostVariables host;

    /**
     * @param infra addresses of the hosts in the group of that name
     */
    AccessReader(TypedReader reader, List<String> infra, HostVariables host) {
        this.reader = reader;
        this.infra = infra;
        this.host = host;
    }

    private record Ordered(long order, AccessRule rule) {}

    AccessSpec ofPostgres() {
        return read("pg_default_hba_rules", "pg_hba_rules", false);
    }

    /**
     * A line that PgBouncer cannot enforce is an error. Only the agent can use PgBouncer's socket, so local lines are
     * omitted.
     */
    AccessSpec ofPooler() {
        var all = read("pgb_default_hba_rules", "pgb_hba_rules", true);
        all.rules().stream()
                .flatMap(rule -> rule.lines().stream())
                .filter(line -> line.address().isPresent() && !isForPooler(line))
                .findFirst()
                .ifPresent(line -> host.get("pgb_hba_rules")
                        .or(() -> host.get("pgb_default_hba_rules"))
                        .ifPresent(at -> reader.refuse(
                                at,
                                ("PgBouncer does not support `%s %s %s %s %s`; it needs an address or a network, the type host, hostssl or hostnossl,"
                                                + " and one of the methods %s, without options")
                                        .formatted(
                                                line.type(),
                                                line.databases(),
                                                line.users(),
                                                line.address().orElse(""),
                                                line.method().split(" ", 2)[0],
                                                String.join(", ", POOLER_METHODS)))));
        var understood = all.rules().stream()
                .map(rule -> new AccessRule(
                        rule.title(),
                        rule.scope(),
                        rule.lines().stream().filter(AccessReader::isForPooler).toList()))
                .toList();
        return new AccessSpec(understood, all.exhaustive());
    }

    private static boolean isForPooler(Line line) {
        return POOLER_METHODS.contains(line.method())
                && !line.type().contains("gss")
                && line.address()
                        .filter(address -> address.matches("samehost|samenet") || AccessLine.isHostName(address))
                        .isEmpty();
    }

    private AccessSpec read(String common, String own, boolean ofPooler) {
        var defaults = host.get(common);
        var rules = Stream.of(defaults, host.get(own))
                .flatMap(Optional::stream)
                .flatMap(value -> reader.list(value, "must be a list of rules").stream())
                .flatMap(item -> rule(item, ofPooler).stream())
                .sorted(Comparator.comparingLong(Ordered::order))
                .map(Ordered::rule)
                .toList();
        if (defaults.isPresent() || declaredIntranet().isEmpty()) {
            return new AccessSpec(rules, defaults.isPresent());
        }
        return new AccessSpec(
                Stream.concat(rules.stream(), Stream.of(intranetRule())).toList(), true);
    }

    /** Without declared default rules, password logins are allowed from the declared intranet. */
    private AccessRule intranetRule() {
        var lines = intranet().stream()
                .map(network -> new Line("host", "all", "all", Optional.of(network), passwordMethod("all")))
                .toList();
        return new AccessRule(INTRANET, Scope.EVERYWHERE, lines);
    }

    private Optional<Value> declaredIntranet() {
        return host.get(INTRANET).filter(value -> !TypedReader.isNull(value));
    }

    private List<String> intranet() {
        return declaredIntranet()
                .map(value -> reader.list(value, INTRANET_RULE).stream()
                        .flatMap(item -> network(item).stream())
                        .toList())
                .orElse(PrivateNetworks.ALL);
    }

    private Optional<String> network(Value at) {
        return reader.text(at, INTRANET_RULE).flatMap(AccessLine::network).or(() -> reader.refuse(at, INTRANET_RULE));
    }

    private Optional<Ordered> rule(Value item, boolean ofPooler) {
        var fields = RecordFields.ofMapping(reader, item, "pg_hba_rules", FIELDS);
        if (fields.isEmpty()) {
            return Optional.empty();
        }
        var rule = fields.get();
        var order = rule.get("order")
                .flatMap(at -> reader.integer(
                        at,
                        0,
                        1_000_000,
                        "order must be an integer from 0 to 1000000; rules with a lower order come first"))
                .orElse(DEFAULT_ORDER);
        var title = rule.text("title").orElse("").replaceAll("\\s+", " ");
        var lines = rule.get("rules").isPresent() ? literalLines(rule, ofPooler) : composedLines(rule);
        reader.findings().budget().read(lines.size());
        var scope = rule.get("role").map(this::scope).orElse(Optional.of(Scope.EVERYWHERE));
        return scope.map(where -> new Ordered(order, new AccessRule(title, where, lines)));
    }

    /** Empty if the rule applies to no instance. */
    private Optional<Scope> scope(Value at) {
        var rule = "role must be common, primary, replica, offline or delayed";
        return reader.text(at, rule).flatMap(word -> switch (word) {
            case "common", "default" -> Optional.of(Scope.EVERYWHERE);
            case "primary" -> Optional.of(Scope.ON_THE_PRIMARY);
            case "replica" -> Optional.of(Scope.ON_REPLICAS);
            case "offline" -> Optional.of(Scope.ON_OFFLINE_INSTANCES);
            case "delayed" -> Optional.of(Scope.ON_DELAYED_INSTANCES);
            case "standby" -> {
                reader.findings()
                        .adjusted(at, "this rule applies to no instance: pg_role standby does not exist, use replica");
                yield Optional.empty();
            }
            default -> reader.refuse(at, rule);
        });
    }

    private List<Line> literalLines(RecordFields rule, boolean ofPooler) {
        var lines = new ArrayList<Line>();
        for (var item : rule.list("rules", "rules must be a list of pg_hba.conf lines")) {
            reader.text(item, AccessLine.RULE)
                    .map(text ->
                            LdapPassword.without(text).replaceAll("\\s#.*$", "").strip())
                    .filter(text -> !text.isEmpty() && !text.startsWith("#"))
                    .flatMap(text -> AccessLine.parse(text).or(() -> reader.refuse(item, AccessLine.RULE)))
                    .ifPresent(line -> lines.addAll(resolved(item, line, ofPooler)));
        }
        return lines;
    }

    /**
     * PostgreSQL resolves a host name at each login, which would delay replication, and PgBouncer supports no names. So
     * these names are resolved here.
     */
    private List<Line> resolved(Value at, Line line, boolean ofPooler) {
        var name = line.address().filter(AccessLine::isHostName);
        if (name.isEmpty()) {
            return List.of(line);
        }
        var networks = ofPooler
                        || (!line.method().equals("reject")
                                && line.users()
                                        .equals(ReplicationRole.read(host, reader)
                                                .value()))
                ? reader.addresses().networks(at, name.get())
                : List.<String>of();
        if (networks.isEmpty()) {
            reader.findings()
                    .adjusted(
                            at,
                            ofPooler
                                    ? "PgBouncer knows no host names, and "
                                            + reader.addresses().problem(name.get())
                                    : "PostgreSQL asks DNS at each login that reaches this line; a name in addr is resolved only by apply");
            return List.of(line);
        }
        return networks.stream()
                .map(network ->
                        new Line(line.type(), line.databases(), line.users(), Optional.of(network), line.method()))
                .toList();
    }

    private List<Line> composedLines(RecordFields rule) {
        var place = rule.get("addr");
        if (place.isEmpty()) {
            reader.refuse(rule.value(), "a rule must have either addr or rules (a list of pg_hba.conf lines)");
            return List.of();
        }
        var address = reader.text(place.get(), ADDRESS_RULE).orElse("world");
        var auth = rule.text("auth").orElse("pwd");
        var users = names(rule, "user");
        var method = method(auth, address)
                .map(usual -> auth.equals("pwd") || auth.equals("ssl") ? passwordMethod(users) : usual);
        if (method.isEmpty()) {
            reader.refuse(rule.get("auth").orElse(rule.value()), METHOD_RULE);
            return List.of();
        }
        var databases = names(rule, "db");
        var encrypted = auth.startsWith("ssl") || auth.equals("cert");
        var lines = new ArrayList<Line>();
        if (address.equals("local") || address.equals("localhost")) {
            lines.add(new Line("local", databases, users, Optional.empty(), method.get()));
        }
        if (!auth.equals("peer")) {
            networks(address, place.get())
                    .forEach(network -> lines.add(new Line(
                            encrypted && !address.equals("localhost") ? "hostssl" : "host",
                            databases,
                            users,
                            Optional.of(network),
                            method.get())));
        }
        return List.copyOf(lines);
    }

    private String names(RecordFields rule, String field) {
        var names = "%s must be a name, a comma-separated list of names, or all".formatted(field);
        return rule.get(field)
                .flatMap(at -> reader.text(at, names)
                        .map(this::userAlias)
                        .filter(AccessLine::areNames)
                        .or(() -> reader.refuse(at, names)))
                .orElse("all");
    }

    private String userAlias(String text) {
        return switch (text) {
            case "${dbsu}" -> "postgres";
            case "${repl}" -> ReplicationRole.read(host, reader).value();
            case "${monitor}" ->
                host.get("pg_monitor_username").flatMap(Value::text).orElse("dbuser_monitor");
            case "${admin}" ->
                host.get("pg_admin_username").flatMap(Value::text).orElse("dbuser_dba");
            default -> text;
        };
    }

    private static Optional<String> method(String auth, String address) {
        var near = address.equals("local") || address.equals("localhost");
        return switch (auth) {
            case "deny", "reject" -> Optional.of("reject");
            case "trust" -> Optional.of("trust");
            case "pwd", "sha", "ssl", "ssl-sha", PASSWORD -> Optional.of(PASSWORD);
            case "md5", "ssl-md5" -> Optional.of("md5");
            case "os", "ident" -> Optional.of("ident");
            case "peer" -> Optional.of("peer").filter(method -> near);
            case "cert" -> Optional.of("cert").filter(method -> !near);
            default -> Optional.empty();
        };
    }

    private List<String> networks(String address, Value at) {
        return switch (address) {
            case "local" -> List.of();
            case "localhost" -> List.of("127.0.0.1/32", "::1/128");
            case "admin" ->
                host.get("admin_ip")
                        .flatMap(Value::text)
                        .map(admin -> ofHost(at, admin, "admin_ip must be an address or a host name"))
                        .orElseGet(() -> refused(at, "addr admin requires admin_ip, which is not set"));
            case "infra" ->
                infra.stream().flatMap(one -> ofInfra(at, one).stream()).toList();
            case "cluster" -> List.of(Line.MEMBERS);
            case "intra", "intranet" -> intranet();
            case "world", "all" -> List.of("0.0.0.0/0", "::/0");
            default -> ofHost(at, address, ADDRESS_RULE);
        };
    }

    private List<String> ofHost(Value at, String text, String rule) {
        var networks = reader.addresses().networks(at, text);
        return networks.isEmpty()
                ? refused(
                        at,
                        HostLine.isName(text) ? rule + "; " + reader.addresses().problem(text) : rule)
                : networks;
    }

    /** No error: the group may have names that only Ansible can resolve. */
    private List<String> ofInfra(Value at, String member) {
        var networks = reader.addresses().networks(at, member);
        if (networks.isEmpty()) {
            reader.findings()
                    .adjusted(
                            at,
                            "this rule leaves out a host of the group infra: "
                                    + reader.addresses().problem(member));
        }
        return networks;
    }

    private List<String> refused(Value at, String rule) {
        reader.refuse(at, rule);
        return List.of();
    }

    /** The replication role always has a SCRAM verifier. */
    private String passwordMethod(String users) {
        return host.get(NamedSetting.PASSWORD_METHOD.key())
                .flatMap(Value::text)
                .filter(_ -> !users.equals(ReplicationRole.read(host, reader).value()))
                .orElse(PASSWORD);
    }
}
