package io.matriarch.agent.access;

import io.matriarch.agent.access.HbaLine.Client;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.HostNames;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The parsed {@link RuleFiles} of one instance, from which it picks the lines that concern a role. */
final class InstanceRules {

    /** Stands for every database that no line names. */
    static final String OTHER_DATABASES = "";

    static final String CONSOLE = "pgbouncer";

    final ClusterSettings settings;
    final List<HbaLine> declared;
    final List<HbaLine> pooler;

    /** By their networks, this instance first. */
    final Map<String, Client> members = new LinkedHashMap<>();

    private final List<HbaLine> server;
    private final List<String> pooled;

    InstanceRules(RuleFiles files, ClusterSettings settings) {
        this.settings = settings;
        this.server = HbaLine.parse(files.server());
        this.declared = HbaLine.parse(files.declared());
        this.pooler = HbaLine.parse(files.pooler());
        this.pooled = pooledDatabases(settings);
        var names = HostNames.of(settings);
        for (var network : files.members()) {
            // Members on loopback addresses all connect from this one.
            var address = network.equals("127.0.0.0/8") ? "127.0.0.1" : network.substring(0, network.indexOf('/'));
            members.put(
                    network,
                    new Client(
                            InetAddress.ofLiteral(address),
                            names.namesOf(new NodeAddress(address)),
                            true,
                            members.isEmpty()));
        }
    }

    static List<String> pooledDatabases(ClusterSettings settings) {
        var names = new TreeSet<>(List.of("postgres"));
        settings.sidecars().pooler().stream()
                .flatMap(spec -> spec.databases().stream())
                .forEach(database -> names.add(database.name().value()));
        return List.copyOf(names);
    }

    Client self() {
        return members.values().iterator().next();
    }

    /** The roles that lines name, or the groups whose members they name. */
    Stream<PooledRole> namedRoles() {
        return Stream.concat(declared.stream(), pooler.stream())
                .flatMap(HbaLine::namedRoles)
                .distinct();
    }

    /** One for PgBouncer's console, for each database that is treated in its own way, and last for all others. */
    List<PooledLogin> loginsOf(PooledRole role) {
        var ofServer = matching(server, role);
        var ofDeclared = matching(declared, role);
        var ofPooler = matching(pooler, role);
        var databases = new TreeSet<>(role.closed());
        Stream.concat(ofServer.stream(), ofPooler.stream())
                .flatMap(line -> line.namedDatabases(role, pooled))
                .forEach(databases::add);
        databases.remove(OTHER_DATABASES);
        databases.add(CONSOLE);
        var logins = new ArrayList<PooledLogin>();
        for (var database :
                Stream.concat(databases.stream(), Stream.of(OTHER_DATABASES)).toList()) {
            logins.add(new PooledLogin(
                    role,
                    database,
                    matching(ofServer, role, database),
                    matching(ofDeclared, role, database),
                    matching(ofPooler, role, database)));
        }
        return logins;
    }

    boolean isPooled(String database) {
        return database.equals(OTHER_DATABASES) || pooled.contains(database);
    }

    private static List<HbaLine> matching(List<HbaLine> lines, PooledRole role) {
        return lines.stream().filter(line -> line.matches(role)).toList();
    }

    private static List<HbaLine> matching(List<HbaLine> lines, PooledRole role, String database) {
        return lines.stream().filter(line -> line.matches(role, database)).toList();
    }
}
