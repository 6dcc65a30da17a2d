package io.matriarch.agent.access;

import io.matriarch.agent.access.HbaLine.Client;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes PgBouncer's HBA file. That format knows neither groups nor two rules that must both hold, so each set of roles and databases that
 * are treated alike gets a complete list of lines, which ends in a rejection.
 *
 * @see <a href="https://www.pgbouncer.org/config.html#hba-file-format">HBA file format</a>
 */
public final class PoolerHba {

    private static final List<String> EVERYWHERE = List.of("0.0.0.0/0", "::/0");
    private static final String ALL = "all";

    /** A line without its databases and users. */
    private record Entry(String type, String address, String method) {}

    private static final List<Entry> NOBODY = everywhere("host", HbaLine.REJECT);

    private final InstanceRules rules;

    private PoolerHba(InstanceRules rules) {
        this.rules = rules;
    }

    /** False for a cluster that no {@code apply} has reached since Matriarch 0.4.0. Its poolers admit every role from a member's address. */
    public static boolean isInForce(ClusterSettings settings) {
        return settings.value(NamedSetting.POOLER_FOLLOWS_RULES).orElseThrow();
    }

    /** @param console the agent's user, which is admitted on the unix socket alone */
    public static String of(RuleFiles files, ClusterSettings settings, RoleCatalog catalog, String console) {
        var rules = new InstanceRules(files, settings);
        var roles = new ArrayList<>(catalog.rolesOf(settings));
        if (!settings.poolerAuthUsers().isEmpty()) {
            var known = roles.stream().map(PooledRole::name).collect(Collectors.toCollection(TreeSet::new));
            rules.namedRoles()
                    .map(role -> role.name().isEmpty() ? role.groups().getFirst() : role.name())
                    .filter(known::add)
                    .forEach(name -> roles.add(PooledRole.named(name)));
        }
        return new PoolerHba(rules).text(roles, console);
    }

    /** For a condition: what of an adopted pg_hba.conf cannot be followed. */
    public static Optional<String> problem(RuleFiles files) {
        return HbaLine.parse(files.declared()).stream()
                .filter(line -> line.hasUnknownNames() && !line.admitsPassword())
                .findFirst()
                .map(line ->
                        ("PgBouncer refuses every role that the adopted pg_hba.conf may restrict by another file or a regular expression (%s %s);"
                                        + " declare the rules in pg_default_hba_rules")
                                .formatted(String.join(",", line.databases()), String.join(",", line.users())));
    }

    private String text(List<PooledRole> roles, String console) {
        var others = entries(PooledRole.OTHER);
        var alike = new LinkedHashMap<Map<String, List<Entry>>, List<String>>();
        var othersAreRefused = false;
        for (var role : roles) {
            var entries = entries(role);
            if (canBeWritten(role.name())) {
                alike.computeIfAbsent(entries, _ -> new ArrayList<>()).add(role.name());
            } else {
                // It would pass for one of them.
                othersAreRefused |= !entries.equals(others);
            }
        }
        var text = new StringBuilder("# Written by Matriarch; changes made here are lost.\n");
        write(text, ALL, console, List.of(new Entry("local", "", HbaLine.TRUST)));
        write(text, ALL, console, NOBODY);
        if (!othersAreRefused) {
            alike.remove(others);
        }
        alike.forEach((entries, names) -> write(text, quoted(names), entries));
        write(text, ALL, othersAreRefused ? Map.of(InstanceRules.OTHER_DATABASES, NOBODY) : others);
        return text.toString();
    }

    /** By database, without those that are treated like all others. */
    private Map<String, List<Entry>> entries(PooledRole role) {
        var logins = rules.loginsOf(role);
        var rest = entries(logins.getLast());
        var entries = new LinkedHashMap<String, List<Entry>>();
        for (var login : logins) {
            var own = entries(login);
            if (canBeWritten(login.database()) && !own.equals(rest)) {
                entries.put(login.database(), own);
            }
        }
        entries.put(InstanceRules.OTHER_DATABASES, rest);
        return entries;
    }

    private List<Entry> entries(PooledLogin login) {
        var entries = new ArrayList<Entry>();
        rules.members.forEach((network, member) -> {
            var plain = method(login, member, false);
            var tls = method(login, member, true);
            entries.addAll(
                    plain.equals(tls)
                            ? List.of(new Entry("host", network, tls))
                            : List.of(new Entry("hostssl", network, tls), new Entry("hostnossl", network, plain)));
        });
        var plain = login.isAdmittedByPostgres(rules.self(), false);
        var tls = login.isAdmittedByPostgres(rules.self(), true);
        if (plain != tls) {
            entries.addAll(everywhere(plain ? "hostssl" : "hostnossl", HbaLine.REJECT));
        }
        if (plain || tls) {
            login.pooler().forEach(line -> entries.addAll(ofDirectClients(login, line)));
        }
        entries.addAll(NOBODY);
        return entries.stream().allMatch(entry -> entry.method().equals(HbaLine.REJECT)) ? NOBODY : entries;
    }

    private String method(PooledLogin login, Client member, boolean tls) {
        if (!login.isAdmitted(member, tls)) {
            return HbaLine.REJECT;
        }
        return login.directMethod(member, tls).equals(HbaLine.SCRAM) ? HbaLine.SCRAM : passwordMethod();
    }

    /** PgBouncer trusts a client only if PostgreSQL would. */
    private List<Entry> ofDirectClients(PooledLogin login, HbaLine line) {
        var method = line.method().equals(HbaLine.TRUST) && !login.isTrusted(rules.self())
                ? passwordMethod()
                : line.method();
        // PgBouncer reads no revocation list, so it would take a certificate that PostgreSQL refuses.
        if (method.equals("cert") && hasRevocationList(rules.settings.parameters())) {
            method = HbaLine.REJECT;
        }
        return line.address().equals(ALL)
                ? everywhere(line.type(), method)
                : List.of(new Entry(
                        line.type(), line.network().map(Network::forPooler).orElse(line.address()), method));
    }

    static boolean hasRevocationList(Map<String, String> parameters) {
        return Stream.of("ssl_crl_file", "ssl_crl_dir")
                .anyMatch(name -> !parameters.getOrDefault(name, "").isEmpty());
    }

    private String passwordMethod() {
        return rules.settings.value(NamedSetting.PASSWORD_METHOD).orElseThrow();
    }

    private static List<Entry> everywhere(String type, String method) {
        return EVERYWHERE.stream()
                .map(network -> new Entry(type, network, method))
                .toList();
    }

    private static void write(StringBuilder text, String users, Map<String, List<Entry>> byDatabase) {
        var alike = new LinkedHashMap<List<Entry>, List<String>>();
        byDatabase.forEach((database, entries) ->
                alike.computeIfAbsent(entries, _ -> new ArrayList<>()).add(database));
        alike.forEach((entries, databases) -> write(
                text, databases.contains(InstanceRules.OTHER_DATABASES) ? ALL : quoted(databases), users, entries));
    }

    private static void write(StringBuilder text, String databases, String users, List<Entry> entries) {
        entries.forEach(
                entry -> text.append(String.join(" ", entry.type(), databases, users, entry.address(), entry.method()))
                        .append('\n'));
    }

    /** A line ends at a line break, also inside quotes. U+FFFD stands for bytes that are no UTF-8. */
    private static boolean canBeWritten(String name) {
        return name.chars().noneMatch(c -> Character.isISOControl(c) || c == 0xFFFD);
    }

    private static String quoted(List<String> names) {
        return names.stream()
                .map(name -> '"' + name.replace("\"", "\"\"") + '"')
                .collect(Collectors.joining(","));
    }
}
