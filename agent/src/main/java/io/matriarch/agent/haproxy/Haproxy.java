package io.matriarch.agent.haproxy;

import io.matriarch.agent.access.AdmittedNetworks;
import io.matriarch.agent.sidecar.Sidecar;
import io.matriarch.agent.sidecar.Sidecar.Probe;
import io.matriarch.agent.sidecar.Sidecar.Proof;
import io.matriarch.agent.sidecar.Sidecar.Reload;
import io.matriarch.agent.sidecar.SidecarFacts;
import io.matriarch.core.observation.Timings;
import io.matriarch.core.service.ServiceMembers;
import io.matriarch.core.service.ServiceMembers.Participant;
import io.matriarch.core.service.VirtualIpServices;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.TlsConfig;
import io.matriarch.protocol.sidecar.BalancerSpec;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.ServiceSpec;
import io.matriarch.protocol.spec.NamedSetting;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * HAProxy's configuration. It opens the ports of the services on this host and checks the agents of all members. So a
 * change of primary needs no new configuration, except for which servers are backups.
 *
 * @see <a href="https://docs.haproxy.org/2.6/configuration.html">HAProxy's configuration manual</a>
 */
public final class Haproxy {

    public static final String NAME = "haproxy";
    public static final String ADMIN_SOCKET = "admin.sock";
    static final String MASTER_SOCKET = "master.sock";
    private static final String STATE_FILE = "servers.state";
    private static final String CANCEL = "matriarch_cancel";
    private static final String ROOTS = "root.crt";
    private static final String WORKERS_MAP = "workers.map";

    /** For each service, the server that gets new sessions while none passes its check. {@link Routing} fills it in. */
    static final String FALLBACK_MAP = "fallback.map";

    static final String NO_FALLBACK = "none";

    /** HAProxy would apply it to a silent agent too, so {@link Routing} does its work. */
    private static final Pattern SHUTDOWN_SESSIONS = Pattern.compile("on-marked-down\\s+shutdown-sessions");

    /** Holds until the next reload, which reads the map's file again. */
    public static final String NO_OLD_WORKERS = "set map " + WORKERS_MAP + " old none";

    /** Checks are many times faster than the bound on an outage, and never busier than this. */
    private static final int CHECKS_WITHIN_RTO = 30;

    private static final Duration SHORTEST_INTERVAL = Duration.ofMillis(500);
    private static final Duration LONGEST_INTERVAL = Duration.ofSeconds(3);

    /** The address need not be on this node yet. */
    private static final String ELSEWHERE = " transparent";

    private static final String PRIMARIES_HEADER = " hdr " + ServiceMembers.PRIMARIES_UP + " %%[nbsrv(%s)]";

    private final SidecarFacts facts;
    private final BalancerSpec balancer;
    private final boolean quietFilter;
    private final AdmittedNetworks admitted;
    private final List<String> lines = new ArrayList<>();

    private Haproxy(SidecarFacts facts, BalancerSpec balancer, boolean quietFilter, AdmittedNetworks admitted) {
        this.admitted = admitted;
        this.facts = facts;
        this.balancer = balancer;
        this.quietFilter = quietFilter;
    }

    /** Absent where the cluster wants none. */
    public static Optional<Sidecar> of(SidecarFacts facts, boolean quietFilter, AdmittedNetworks admitted) {
        return facts.config()
                .settings()
                .sidecars()
                .balancer()
                .map(balancer -> of(facts, balancer, quietFilter, admitted));
    }

    private static Sidecar of(
            SidecarFacts facts, BalancerSpec balancer, boolean quietFilter, AdmittedNetworks admitted) {
        var files = new TreeMap<String, String>();
        var configuration = new Haproxy(facts, balancer, quietFilter, admitted).configuration();
        var roots = https(facts).map(TlsConfig::trustedPem);
        roots.ifPresent(pem -> files.put(ROOTS, pem));
        // A process that has loaded this configuration shows the description.
        var description = "configuration %08x".formatted((configuration + roots.orElse("")).hashCode());
        files.put("haproxy.cfg", configuration + "\nglobal\n    description " + description + "\n");
        files.put(STATE_FILE, statesAtFirst(facts));
        files.put(WORKERS_MAP, "old maybe\n");
        files.put(
                FALLBACK_MAP,
                services(facts).stream()
                        .map(service -> name(facts, service) + " " + NO_FALLBACK + "\n")
                        .collect(Collectors.joining()));
        return new Sidecar(
                NAME,
                "haproxy",
                List.of("haproxy", "-W", "-S", "unix@%s,mode,600".formatted(MASTER_SOCKET), "-f", "haproxy.cfg"),
                files,
                List.of("haproxy", "-c", "-f", "haproxy.cfg"),
                new Reload.MasterWorker(
                        ADMIN_SOCKET,
                        MASTER_SOCKET,
                        destinations(facts),
                        "show servers state",
                        STATE_FILE,
                        "USR2",
                        new Proof("show info", "description: " + description)),
                Optional.of(
                        Probe.http(facts.config().address().value(), balancer.statsPort(), "/metrics?scope=global")),
                orders(facts));
    }

    /**
     * The agent knows the primary before the checks do. These commands keep new connections from the former primary,
     * and those of a replica service from the new one. Later checks override them. A standby cluster gets none, because
     * its leader accepts no writes.
     */
    static List<String> orders(SidecarFacts facts) {
        if (facts.config().settings().databaseSettings().upstream().isPresent()) {
            return List.of();
        }
        return facts.leader().stream()
                .flatMap(leader -> services(facts).stream().flatMap(service -> orders(facts, service, leader)))
                .toList();
    }

    private static Stream<String> orders(SidecarFacts facts, ServiceSpec service, InstanceId leader) {
        if (ServiceMembers.isReplicaOnly(service)) {
            // Also for a primary that is no longer a member, because the running process still has that server.
            return Stream.of(order(facts, service, leader, "down"));
        }
        if (!ServiceMembers.PRIMARY_CHECKS.contains(service.check())) {
            return Stream.empty();
        }
        var others = leaderPort(facts, service).isPresent() ? "stopping" : "down";
        return ServiceMembers.of(service, facts.config().members(), facts.leader()).stream()
                .map(participant -> participant.member().instance())
                .map(member -> order(facts, service, member, member.equals(leader) ? "up" : others));
    }

    private static String order(SidecarFacts facts, ServiceSpec service, InstanceId member, String health) {
        return "set server %s/%s health %s".formatted(name(facts, service), member, health);
    }

    /** Where the role of a server matters, it starts as down instead of getting clients before its first check. */
    private static String statesAtFirst(SidecarFacts facts) {
        var config = facts.config();
        return ServerStates.of(services(facts).stream()
                .filter(service -> ServiceMembers.PRIMARY_CHECKS.contains(service.check())
                        || ServiceMembers.isReplicaOnly(service))
                .flatMap(service -> ServiceMembers.of(service, config.members(), facts.leader()).stream()
                        .map(participant -> ServerStates.down(
                                name(facts, service),
                                participant.member().instance().value(),
                                participant.member().address().value(),
                                port(facts, service),
                                config.settings().restPort(),
                                participant.weight()))));
    }

    /**
     * Sets the address and ports of each server. The server state file has the ports too, and overrides the
     * configuration.
     */
    private static List<String> destinations(SidecarFacts facts) {
        var config = facts.config();
        var destinations = new ArrayList<String>();
        for (var service : services(facts)) {
            for (var participant : ServiceMembers.of(service, config.members(), facts.leader())) {
                var member = participant.member();
                var server = "set server %s/%s ".formatted(name(facts, service), member.instance());
                destinations.add(server + "addr %s port %d".formatted(member.address(), port(facts, service)));
                destinations.add(server + "check-port " + config.settings().restPort());
            }
        }
        return destinations;
    }

    public static List<ServiceSpec> services(SidecarFacts facts) {
        var settings = facts.config().settings();
        return Stream.concat(settings.sidecars().services().stream(), VirtualIpServices.of(settings).stream())
                .toList();
    }

    /**
     * The port of the poolers that lead to the primary, if the service ends there. Their sessions survive a change of
     * primary.
     */
    static Optional<Integer> leaderPort(SidecarFacts facts, ServiceSpec service) {
        return facts.config()
                .settings()
                .sidecars()
                .pooler()
                .filter(pooler -> pooler.port() == service.destinationPort()
                        && ServiceMembers.PRIMARY_CHECKS.contains(service.check()))
                .map(PoolerSpec::leaderPort);
    }

    /** Where the service ends on each member. */
    static int port(SidecarFacts facts, ServiceSpec service) {
        return leaderPort(facts, service).orElse(service.destinationPort());
    }

    public static String name(SidecarFacts facts, ServiceSpec service) {
        return "%s-%s".formatted(facts.config().instance().cluster(), service.suffix());
    }

    private String configuration() {
        lines.add("# Written by Matriarch; changes made here are lost.");
        section(
                "global",
                "stats socket unix@%s mode 600 level admin expose-fd listeners".formatted(ADMIN_SOCKET),
                "server-state-file " + STATE_FILE,
                // From 3.3 on, the default ends the sessions of a worker that has seen 50 reloads.
                "mworker-max-reloads " + (Integer.MAX_VALUE - 1),
                "no strict-limits");
        section(
                "defaults",
                "load-server-state-from-file global",
                // Its other messages have no timestamp. Single connections are below this level.
                "log stderr format iso daemon notice",
                // A connection that one server refuses goes to the next, long before a check has failed.
                "option redispatch 1",
                "retries 3",
                // Nothing ends a session that is still being connected to a lost primary before this does.
                "timeout connect %dms".formatted(checkInterval().toMillis()),
                // It would default to that.
                "timeout queue 5s",
                // PostgreSQL has no such limit, and HAProxy takes no longer one.
                "timeout client 24d",
                "timeout server 24d",
                // The keepalives that PostgreSQL has, so that a lost client's locks are released as soon.
                "option tcpka",
                "clitcpka-idle 5s",
                "clitcpka-intvl 5s",
                "clitcpka-cnt 8",
                "srvtcpka-idle 5s",
                "srvtcpka-intvl 5s",
                "srvtcpka-cnt 8",
                // For the answer of an agent that may be slow; a lost host fails the connection within one interval.
                "timeout check %dms"
                        .formatted(Timings.of(facts.config().settings())
                                .tolerance()
                                .toMillis()));
        statistics();
        services(facts).forEach(this::service);
        section(
                "backend " + CANCEL,
                "mode tcp",
                "timeout server 10s",
                "server agent unix@../%s send-proxy maxconn 32 check inter 10s downinter 1s rise 1 fall 1"
                        .formatted(CancelRelay.SOCKET));
        return String.join("\n", lines) + "\n";
    }

    private void section(String head, String... body) {
        lines.add("");
        lines.add(head);
        body(body);
    }

    private void body(String... body) {
        for (var line : body) {
            lines.add("    " + line);
        }
    }

    /** It has no login, so it changes nothing; the admin socket does. */
    private void statistics() {
        var own = facts.config().address();
        section(
                "listen stats",
                "bind " + endpoint(own.value(), balancer.statsPort()),
                "mode http",
                "http-request use-service prometheus-exporter if { path /metrics }",
                "stats enable",
                "stats uri /",
                "stats refresh 10s");
    }

    private void service(ServiceSpec service) {
        var config = facts.config();
        var primaries = primaryServiceFor(facts, service);
        var staysOn = keepsSessionsOn404(facts, service);
        section(
                "listen " + name(facts, service),
                "bind " + endpoint(service.address().orElse(config.address().value()), service.port())
                        + (service.address().isPresent() ? ELSEWHERE : ""),
                "mode tcp",
                "maxconn " + service.maxConnections(),
                "balance " + service.balance(),
                "option httpchk",
                "option http-keep-alive");
        if (service.allow().isPresent()) {
            allowOnly(service, service.allow().get());
        } else if (AdmittedNetworks.areInForce(config.settings())) {
            allowAsTheRulesDo(service);
        }
        if (quietFilter) {
            // HAProxy 3.0.11 never closes a client that is still being connected when shutdown-sessions hits its
            // server.
            // With a data filter it does, and this filter does nothing else.
            body("filter trace quiet");
        }
        if (hasSessionsOnSeveralMembers(service)) {
            body(
                    "tcp-request inspect-delay 1s",
                    "tcp-request content accept if { req.len ge 8 }",
                    "use_backend %1$s if { req.payload(4,4) -m bin %2$08x } { nbsrv(%1$s) gt 0 }"
                            .formatted(CANCEL, CancelRelay.REQUEST_CODE));
        }
        https(facts).ifPresent(_ -> awaitAgent());
        body(
                "http-check send-state",
                "http-check send meth OPTIONS uri " + check(service) + holdHeaders(service)
                        + primaries.map(PRIMARIES_HEADER::formatted).orElse(""),
                "http-check expect status 200",
                "default-server " + serverOptions(service));
        if (service.address().isEmpty()) {
            config.settings()
                    .sidecars()
                    .virtualAddress()
                    .map(shared -> endpoint(shared.address().value(), service.port()))
                    .ifPresent(shared -> lines.add("    bind " + shared + ELSEWHERE));
        }
        if (staysOn) {
            lines.add("    http-check disable-on-404");
        }
        if (!ServiceMembers.PRIMARY_CHECKS.contains(service.check())) {
            // Another server can take the client, and a lost host sends no reset.
            lines.add("    timeout connect 500ms");
        }
        for (var participant : ServiceMembers.of(service, config.members(), facts.leader())) {
            lines.add("    " + server(service, participant));
        }
        // A session that stays on this host's pooler outlives the reboot of the primary's host.
        leaderPort(facts, service)
                .filter(_ -> config.settings()
                        .sidecars()
                        .pooler()
                        .filter(PoolerSpec::hasTransactionPools)
                        .isPresent())
                .filter(_ -> config.members().stream()
                        .anyMatch(member -> member.rebootsSoon().isPresent()))
                .ifPresent(port -> body(
                        "server local %s weight 0"
                                .formatted(endpoint(config.address().value(), port)),
                        "use-server local if { nbsrv gt 0 }"));
        if (hasFallback(service)) {
            // Without "option persist", HAProxy ignores the rule for a server that is marked down.
            body("option persist", "use-server %[fe_name,map(" + FALLBACK_MAP + ")] if { nbsrv eq 0 }");
        }
    }

    static boolean keepsSessionsOn404(SidecarFacts facts, ServiceSpec service) {
        return isPooled(facts, service) || primaryServiceFor(facts, service).isPresent();
    }

    /** Present if a lagging standby may leave that service to the primary: the service that shows whether the primary is up. */
    private static Optional<String> primaryServiceFor(SidecarFacts facts, ServiceSpec service) {
        var config = facts.config();
        var isLimited = service.check().equals("/read-only")
                && config.settings()
                        .value(NamedSetting.REPLICA_MAX_LAG)
                        .filter(Duration::isPositive)
                        .isPresent()
                && ServiceMembers.of(service, config.members(), facts.leader()).stream()
                        .anyMatch(participant -> participant.weight() > 0
                                && facts.leader()
                                        .equals(Optional.of(participant.member().instance())));
        return services(facts).stream()
                .filter(other -> isLimited && ServiceMembers.PRIMARY_CHECKS.contains(other.check()))
                .findFirst()
                .map(other -> name(facts, other));
    }

    /** The members are let in too: their agents probe the port, and they could reach the servers directly. */
    private void allowOnly(ServiceSpec service, List<String> networks) {
        var members =
                facts.config().members().stream().map(member -> member.address().value());
        // One to a line, because HAProxy takes only 64 words.
        Stream.of(networks.stream(), members, service.address().stream())
                .flatMap(sources -> sources)
                .distinct()
                .forEach(source -> body("acl allowed src " + source));
        body("tcp-request connection reject unless allowed");
    }

    private void allowAsTheRulesDo(ServiceSpec service) {
        var whole = new ArrayList<String>();
        for (var range : admitted.ranges()) {
            if (range.except().isEmpty()) {
                whole.add(range.network());
            } else {
                var rejected = "rejected" + lines.size();
                range.except().forEach(part -> body("acl %s src %s".formatted(rejected, part)));
                body("tcp-request connection accept if { src %s } !%s".formatted(range.network(), rejected));
            }
        }
        allowOnly(service, whole);
    }

    /** Whether every primary passes its check. */
    static boolean hasFallback(ServiceSpec service) {
        return ServiceMembers.PRIMARY_CHECKS.contains(service.check())
                || List.of("/read-only", "/health").contains(service.check());
    }

    /** Whether sessions end when an agent refuses the check. A service's own options have to ask for that. */
    static boolean endsRefusedSessions(ServiceSpec service) {
        return service.options()
                .map(own -> SHUTDOWN_SESSIONS.matcher(own).find())
                .orElse(true);
    }

    /**
     * Let the agent hold an answer that is no news, for half of {@code timeout check}. Without {@code X-Old-Workers} it holds none for a
     * server that is up: only the checks end the sessions of a lost primary's pooler, and a user's options set a rate of their own.
     */
    private String holdHeaders(ServiceSpec service) {
        var wait = " hdr Prefer wait="
                + Timings.of(facts.config().settings()).tolerance().toSeconds() / 2;
        if (service.options().isPresent() || leaderPort(facts, service).isPresent()) {
            return ServiceMembers.PRIMARY_CHECKS.contains(service.check()) ? wait : "";
        }
        return wait + " hdr X-Old-Workers %[str(old),map(" + WORKERS_MAP + ")]";
    }

    /** Present where some member is checked over HTTPS. */
    private static Optional<TlsConfig> https(SidecarFacts facts) {
        return facts.config().tls().filter(tls -> !tls.https().isEmpty());
    }

    /**
     * HAProxy allows a handshake no more time than a TCP connection, which would make a slow agent a dead one. So a check first waits for
     * any answer over HTTP, for as long as {@code timeout check}. Only the answer over HTTPS decides.
     */
    private void awaitAgent() {
        body(
                "http-check connect port " + facts.config().settings().restPort(),
                "http-check send meth OPTIONS uri /liveness",
                "http-check expect status 200-599",
                "http-check connect default");
    }

    /** Whether a cancel request, which is a connection of its own, could be sent to another member than its session. */
    private boolean hasSessionsOnSeveralMembers(ServiceSpec service) {
        return isPooled(facts, service)
                || (service.destinationPort() == facts.config().settings().port()
                        && !ServiceMembers.PRIMARY_CHECKS.contains(service.check()));
    }

    /** Every address at which a session that came in on {@code servicePort} can be. */
    static List<InetSocketAddress> serversBehind(SidecarFacts facts, int servicePort) {
        return services(facts).stream()
                .filter(service -> service.port() == servicePort)
                .flatMap(service -> facts.config().members().stream()
                        .map(member -> new InetSocketAddress(member.address().value(), port(facts, service))))
                .distinct()
                .toList();
    }

    /** Whether the service ends at poolers, whose sessions can stay while their server is away. */
    static boolean isPooled(SidecarFacts facts, ServiceSpec service) {
        return facts.config()
                .settings()
                .sidecars()
                .pooler()
                .filter(pooler -> pooler.port() == service.destinationPort())
                .isPresent();
    }

    private String check(ServiceSpec service) {
        if (!isPooled(facts, service)) {
            return service.check();
        }
        return leaderPort(facts, service).isPresent()
                ? ServiceMembers.POOLED_PRIMARY_CHECK
                : ServiceMembers.POOLED + service.check();
    }

    private String serverOptions(ServiceSpec service) {
        return service.options()
                .map(own -> SHUTDOWN_SESSIONS.matcher(own).replaceAll(""))
                .orElseGet(this::serverOptions);
    }

    private Duration checkInterval() {
        var wanted = facts.config().settings().rto().dividedBy(CHECKS_WITHIN_RTO);
        return wanted.compareTo(SHORTEST_INTERVAL) < 0
                ? SHORTEST_INTERVAL
                : wanted.compareTo(LONGEST_INTERVAL) > 0 ? LONGEST_INTERVAL : wanted;
    }

    private String serverOptions() {
        var interval = checkInterval();
        return "inter %dms fastinter %dms downinter %dms rise 2 fall 2"
                .formatted(interval.toMillis(), interval.toMillis() / 4, interval.toMillis() / 2);
    }

    private String server(ServiceSpec service, Participant participant) {
        var member = participant.member();
        return "server %s %s check port %d%s weight %d%s"
                .formatted(
                        member.instance(),
                        endpoint(member.address().value(), port(facts, service)),
                        facts.config().settings().restPort(),
                        https(facts)
                                .filter(tls -> tls.https().contains(member.instance()))
                                .map(_ -> " check-ssl verify required ca-file %s verifyhost %s"
                                        .formatted(ROOTS, member.instance()))
                                .orElse(""),
                        participant.weight(),
                        participant.backup() ? " backup" : "");
    }

    private static String endpoint(String address, int port) {
        return InetAddress.ofLiteral(address) instanceof Inet6Address
                ? "[%s]:%d".formatted(address, port)
                : "%s:%d".formatted(address, port);
    }
}
