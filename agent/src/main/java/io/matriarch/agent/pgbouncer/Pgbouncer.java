package io.matriarch.agent.pgbouncer;

import io.matriarch.agent.access.AccessRules;
import io.matriarch.agent.access.HostAccess;
import io.matriarch.agent.access.PoolerHba;
import io.matriarch.agent.catalog.PasswordLookup;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.sidecar.Sidecar;
import io.matriarch.agent.sidecar.Sidecar.Probe;
import io.matriarch.agent.sidecar.Sidecar.Reload;
import io.matriarch.agent.sidecar.SidecarFacts;
import io.matriarch.core.service.PoolLimits;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.AccessSpec;
import io.matriarch.protocol.postgres.RoleSpec;
import io.matriarch.protocol.sidecar.PoolMode;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.PoolerSpec.PooledDatabase;
import io.matriarch.protocol.sidecar.PoolerSpec.PooledUser;
import io.matriarch.protocol.spec.NamedSetting;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The configuration of a host's two PgBouncers. One leads to the local PostgreSQL, the other to the current primary.
 * Services for the primary end at the second, so their clients stay connected through a change of primary and only wait
 * a moment.
 *
 * @see <a href="https://www.pgbouncer.org/config.html">PgBouncer's configuration</a>
 */
public final class Pgbouncer {

    /** The one that leads to the local PostgreSQL. */
    public static final String OWN = "pgbouncer";

    public static final String OF_LEADER = "pgbouncer-leader";

    public static final String RESUME = "RESUME";

    public static final String CONFIGURATION = "pgbouncer.ini";
    static final String DATABASES = "[databases]";

    public static final int MAX_CLIENTS = 20_000;
    private static final int MAX_PEER_ID = 16_383;
    static final int INHERITED = -1;
    /** Members of these roles may see PostgreSQL's statistics, and so also its pooler's. */
    private static final List<RoleName> WATCHERS = List.of(new RoleName("pg_monitor"), new RoleName("dbrole_admin"));

    private final SidecarFacts facts;
    private final PoolerSpec pooler;
    private final PoolLimits limits;
    private final HostAccess access;

    private Pgbouncer(SidecarFacts facts, PoolerSpec pooler, HostAccess access) {
        this.access = access;
        this.facts = facts;
        this.pooler = pooler;
        this.limits = new PoolLimits(facts.config().settings(), pooler);
    }

    /** For the newest version; see {@link PoolerReload#forVersion}. None where the cluster wants none. */
    @SuppressWarnings("OptionalUsedAsFieldOrParameterType")
    public // what Detour.follow returns
    static List<Sidecar> of(SidecarFacts facts, Optional<InstanceId> detour, HostAccess access) {
        return facts.config()
                .settings()
                .sidecars()
                .pooler()
                .map(spec -> new Pgbouncer(facts, spec, access))
                .map(both -> List.of(
                        both.toOwnServer(), detour.map(both::toSuccessor).orElseGet(both::toLeader)))
                .orElse(List.of());
    }

    /** The pooler to which this host passes the primary's clients; empty on the primary itself. */
    public static Optional<InetSocketAddress> ofRemotePrimary(SidecarFacts facts) {
        var config = facts.config();
        var pooler = config.settings().sidecars().pooler();
        if (pooler.isPresent()) {
            for (var member : config.members()) {
                if (facts.leader().equals(Optional.of(member.instance()))
                        && !member.instance().equals(config.instance())) {
                    return Optional.of(new InetSocketAddress(
                            member.address().value(), pooler.get().leaderPort()));
                }
            }
        }
        return Optional.empty();
    }

    /** The console's socket in the pooler's directory. */
    public static String socket(int port) {
        return ".s.PGSQL." + port;
    }

    /** While the server is away, clients wait instead of being refused: a crashed server is back within a second. */
    private Sidecar toOwnServer() {
        var self = Optional.of(facts.config().instance());
        var isWithdrawn = Member.statusIn(facts.config()).isPresent();
        // The clients of an offline or a delayed member do not belong on the primary.
        var mayForward = Member.of(facts.config().instance(), facts.config().members())
                .filter(Member::mayBePromoted)
                .isPresent();
        var server = facts.leader().filter(_ -> isWithdrawn && mayForward).or(() -> self);
        return sidecar(
                OWN,
                pooler.port(),
                server,
                hold(facts.serverAway().orElse(false) || (isWithdrawn && server.equals(self))));
    }

    private static List<String> hold(boolean waits) {
        return List.of(waits ? "PAUSE" : RESUME);
    }

    /** While the local primary stops, all of its clients wait, also those that come through other hosts' poolers. */
    private Sidecar toLeader() {
        var self = Optional.of(facts.config().instance());
        var waits = facts.betweenPrimaries()
                && facts.leader().equals(self)
                && facts.otherSite().isEmpty();
        return sidecar(OF_LEADER, pooler.leaderPort(), facts.leader(), hold(waits));
    }

    private Sidecar toSuccessor(InstanceId successor) {
        var order = successor.equals(facts.config().instance()) ? Sidecar.HOLD : RESUME;
        return sidecar(OF_LEADER, pooler.leaderPort(), Optional.of(successor), List.of(order));
    }

    private Sidecar sidecar(String name, int port, Optional<InstanceId> server, List<String> orders) {
        var config = facts.config();
        var files = new TreeMap<String, String>();
        var tls = new PoolerTls(config, pooler, home());
        files.putAll(tls.files());
        var site = facts.otherSite().filter(_ -> name.equals(OF_LEADER));
        var hop = site.isPresent()
                ? PoolerTarget.OTHER_SITE
                : server.equals(Optional.of(config.instance())) ? PoolerTarget.SERVER : PoolerTarget.MEMBER;
        var settings = settings(port);
        settings.putAll(hop.settings(limits));
        settings.putAll(site.isPresent() ? tls.towardsOtherSite() : tls.settings(server));
        var connection = site.map(other -> connection(other.address().value(), other.port()))
                .or(() -> server.flatMap(member -> connection(member, port)));
        files.put(CONFIGURATION, configuration(connection, hop, settings) + peers(port));
        files.put("users.txt", users());
        var leads = name.equals(OF_LEADER) || facts.leader().equals(Optional.of(config.instance()));
        files.put("hba.conf", accessRules(leads, hop));
        return new Sidecar(
                name,
                "pgbouncer",
                List.of("pgbouncer", CONFIGURATION),
                files,
                List.of(),
                new Reload.Console(socket(port), listenAddresses()),
                Optional.of(Probe.postgres(config.address().value(), port)),
                orders);
    }

    private String accessRules(boolean leads, PoolerTarget hop) {
        var config = facts.config();
        return PoolerHba.isInForce(config.settings())
                ? access.file(config, leads, hop != PoolerTarget.SERVER)
                : AccessRules.ofPooler(config, pooler.access().orElse(AccessSpec.NONE), leads, PoolerConsole.USER);
    }

    /**
     * The unix socket of the local server, or another member's pooler, which can hold the clients. Empty for a removed
     * member.
     */
    private Optional<String> connection(InstanceId server, int poolerPort) {
        var config = facts.config();
        if (server.equals(config.instance())) {
            return Optional.of(
                    connection(home().sockets().toString(), config.settings().port()));
        }
        return config.members().stream()
                .filter(member -> member.instance().equals(server))
                .findFirst()
                .map(member -> connection(member.address().value(), poolerPort));
    }

    private Home home() {
        var config = facts.config();
        return Home.below(Path.of(config.baseDirectory()), config.instance(), List.of());
    }

    private static String connection(String host, int port) {
        return "host=%s port=%d".formatted(quoted(host), port);
    }

    private String configuration(Optional<String> connection, PoolerTarget hop, Map<String, String> settings) {
        var lines = new ArrayList<String>();
        lines.add("; Written by Matriarch; changes made here are lost.");
        lines.add(DATABASES);
        connection.ifPresent(way -> limits.databases().forEach(database -> lines.add(line(hop.limits(database), way))));
        lines.add("[users]");
        // A reload resets the mode and the limit of a user only if it finds a line for it.
        limits.users().stream()
                .filter(user -> PoolerSpec.canBeNamed(user.name().value()))
                .forEach(user -> lines.add(line(hop.limits(user))));
        lines.add("[pgbouncer]");
        settings.forEach((name, value) -> lines.add(name + " = " + value));
        return String.join("\n", lines) + "\n";
    }

    /** Peers pass cancel requests on to each other, also the encrypted ones that HAProxy cannot hand to {@code CancelRelay}. */
    private String peers(int port) {
        var config = facts.config();
        if (config.members().stream().anyMatch(member -> member.instance().seq() >= MAX_PEER_ID)) {
            return "";
        }
        return config.members().stream()
                .map(member -> "%d = %s\n"
                        .formatted(
                                peerId(member.instance()),
                                connection(member.address().value(), port)))
                .collect(Collectors.joining("", "peer_id = %d\n[peers]\n".formatted(peerId(config.instance())), ""));
    }

    /** A {@code pg_seq} can be 0, which would turn peering off. */
    public static int peerId(InstanceId member) {
        return member.seq() + 1;
    }

    private static String line(PooledDatabase database, String connection) {
        return "%s = %s dbname=%s%s%s%s%s%s%s"
                .formatted(
                        database.name(),
                        connection,
                        quoted(database.name().value()),
                        option("pool_mode", database.mode().map(Pgbouncer::word)),
                        option("pool_size", database.size()),
                        option("min_pool_size", database.least()),
                        option("reserve_pool", database.reserve()),
                        option("max_db_connections", database.most()),
                        option("auth_user", database.asker().map(role -> quoted(role.value()))));
    }

    private static String line(PooledUser user) {
        return "%s =%s%s"
                .formatted(
                        user.name(),
                        option("pool_mode", user.mode().map(Pgbouncer::word)),
                        option("max_user_connections", user.most().or(() -> Optional.of(INHERITED))));
    }

    private static String option(String name, Optional<?> value) {
        return value.map(given -> " " + name + "=" + given).orElse("");
    }

    private static String word(PoolMode mode) {
        return mode.name().toLowerCase(Locale.ROOT);
    }

    private static String quoted(String value) {
        return '\'' + value.replace("'", "''") + '\'';
    }

    private SortedMap<String, String> settings(int port) {
        var settings = new TreeMap<String, String>();
        var config = facts.config();
        settings.put("listen_addr", listenAddresses());
        settings.put("listen_port", String.valueOf(port));
        // At the virtual IP HAProxy has that port, also when PgBouncer listens on all addresses.
        settings.put("so_reuseport", "1");
        settings.put("unix_socket_dir", ".");
        settings.put("unix_socket_mode", "0700");
        settings.put("auth_type", "hba");
        settings.put("auth_hba_file", "hba.conf");
        settings.put("auth_file", "users.txt");
        if (!config.settings().poolerAuthUsers().isEmpty()) {
            settings.put("auth_query", PasswordLookup.QUERY);
        }
        settings.put(
                "admin_users",
                Stream.concat(Stream.of(PoolerConsole.USER), names(RoleSpec::superuser))
                        .collect(Collectors.joining(", ")));
        settings.put(
                "stats_users",
                names(role -> role.memberOf().stream().anyMatch(WATCHERS::contains))
                        .collect(Collectors.joining(", ")));
        settings.put("pool_mode", word(pooler.mode()));
        settings.put("max_client_conn", String.valueOf(MAX_CLIENTS));
        settings.put("listen_backlog", "4096");
        settings.put("max_prepared_statements", "200");
        settings.put("reserve_pool_timeout", "1");
        // Drivers send it with every connection. It only changes the format of numbers, and only in unsupported
        // versions.
        var ignored = new LinkedHashSet<>(List.of("extra_float_digits"));
        config.settings().value(NamedSetting.POOLER_IGNORED).ifPresent(ignored::addAll);
        settings.put("ignore_startup_parameters", String.join(", ", ignored));
        // A pool that has lost its server connects to the next one as soon as that is up.
        settings.put("server_login_retry", "0.1");
        // Sessions have to outlast RECONNECT, and a reload, at which older versions retire all connections with TLS.
        settings.put("server_fast_close", "0");
        settings.put("tcp_keepidle", "5");
        settings.put("tcp_keepintvl", "5");
        settings.put("tcp_keepcnt", "8");
        // Linux applies this timeout also to a live client that reads slowly.
        settings.put("tcp_user_timeout", "0");
        settings.put("log_connections", "0");
        settings.put("log_disconnections", "0");
        return settings;
    }

    /** The addresses on which the local PostgreSQL listens too. */
    private String listenAddresses() {
        var config = facts.config();
        return config.settings()
                .sidecars()
                .listenAddresses(
                        config.address(),
                        config.members().stream().map(Member::address).toList());
    }

    private Stream<String> names(Predicate<RoleSpec> filter) {
        return facts.config().settings().roles().stream()
                .filter(filter)
                .map(role -> role.name().value())
                .filter(PoolerSpec::canBeNamed);
    }

    /**
     * The passwords as they are declared, because PgBouncer has to log in to PostgreSQL with them. A hash works if both
     * have the same.
     */
    private String users() {
        var passwords = new TreeMap<>(facts.config().rolePasswords());
        passwords
                .keySet()
                .retainAll(Stream.concat(
                                pooler.users().stream().map(PooledUser::name),
                                facts.config().settings().poolerAuthUsers().values().stream())
                        .toList());
        passwords.remove(new RoleName(PoolerConsole.USER));
        var lines = new ArrayList<>(List.of(entry(PoolerConsole.USER) + " \"\""));
        passwords.forEach((name, password) -> lines.add(entry(name.value()) + " " + entry(password.value())));
        return String.join("\n", lines) + "\n";
    }

    private static String entry(String text) {
        return '"' + text.replace("\"", "\"\"") + '"';
    }
}
