package io.matriarch.agent.supervisor;

import io.matriarch.agent.haproxy.Haproxy;
import io.matriarch.agent.haproxy.HaproxySocket;
import io.matriarch.agent.login.Login;
import io.matriarch.agent.login.LoginProbe;
import io.matriarch.agent.pgbouncer.Pgbouncer;
import io.matriarch.agent.pgbouncer.PoolerConsole;
import io.matriarch.agent.runtime.Conditions;
import io.matriarch.agent.sidecar.SidecarFacts;
import io.matriarch.agent.system.Waiting;
import io.matriarch.core.service.ServiceMembers;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.ServiceSpec;
import io.matriarch.protocol.spec.NamedSetting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the services of this host that are at a limit or lead nowhere, by HAProxy's checks and by a login through one port after the other. For one thread. */
final class ServiceProbe {

    private static final Logger LOG = LoggerFactory.getLogger(ServiceProbe.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration WHILE_REPORTED = Duration.ofSeconds(1);
    private static final int STATUS_COLUMN = 17;

    /** While no pool is at a limit. PgBouncer logs each login to its console. */
    private static final Duration BETWEEN_POOL_CHECKS = Duration.ofSeconds(45);

    private final Path directory;
    private final Waiting waiting;
    /** From when each failing service is reported; a change of primary is over before that. */
    private final Map<String, Deadline> failing = new TreeMap<>();

    private final Map<String, String> failedLogins = new TreeMap<>();
    private final boolean poolerShowsState;
    private final LostClients lostClients;
    /** The members with which the offline service last had a server. Every cluster has that service, also one that has no use for it. */
    private List<Member> servedOffline = List.of();

    private Deadline nextLogin;
    private Deadline nextPools;
    private int nextService;

    ServiceProbe(Path directory, Waiting waiting, boolean poolerShowsState, LostClients lostClients) {
        this.poolerShowsState = poolerShowsState;
        this.directory = directory;
        this.waiting = waiting;
        this.lostClients = lostClients;
        this.nextPools = waiting.deadline(BETWEEN_POOL_CHECKS);
        this.nextLogin = waiting.deadline(Duration.ZERO);
    }

    /** Until the thread is interrupted. */
    void run(Supplier<SidecarFacts> facts, Conditions conditions) {
        try {
            var problem = Optional.<String>empty();
            while (true) {
                waiting.pause()
                        .pause(
                                problem.isPresent() || lostClients.isUrgent()
                                        ? WHILE_REPORTED
                                        : LoginProbe.interval(
                                                facts.get().config().settings()));
                try {
                    endLostClients(facts.get().config());
                    problem = round(facts.get());
                    conditions.set(Condition.Code.SERVICE_FAILING, "the service probe", problem);
                } catch (RuntimeException bug) {
                    LOG.error("the service probe has failed", bug);
                }
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    private void endLostClients(AgentConfig config) {
        try {
            if (!config.keepsHandsOff()) {
                lostClients.end(config);
            }
        } catch (IOException failure) {
            LOG.debug("cannot end the sessions of lost clients: {}", failure.getMessage());
        }
    }

    private Optional<String> round(SidecarFacts now) {
        var problems = new TreeMap<String, String>();
        var settings = now.config().settings();
        if (settings.sidecars().balancer().isPresent()
                && now.leader().isPresent()
                && !now.retired()
                && !now.config().keepsHandsOff()) {
            try {
                examine(now, problems);
            } catch (IOException down) {
                LOG.debug("HAProxy does not answer, which its worker reports: {}", down.getMessage());
            }
        }
        var checksPools =
                nextPools.hasPassed() || failing.containsKey(Pgbouncer.OWN) || failing.containsKey(Pgbouncer.OF_LEADER);
        settings.sidecars()
                .pooler()
                .filter(_ -> checksPools && !now.betweenPrimaries())
                .ifPresent(pooler -> {
                    nextPools = waiting.deadline(BETWEEN_POOL_CHECKS);
                    examinePooler(Pgbouncer.OWN, pooler.port(), problems);
                    examinePooler(Pgbouncer.OF_LEADER, pooler.leaderPort(), problems);
                });
        failing.keySet().retainAll(problems.keySet());
        failedLogins.keySet().retainAll(problems.keySet());
        return problems.entrySet().stream()
                .filter(problem -> failing.computeIfAbsent(
                                problem.getKey(), _ -> waiting.deadline(LoginProbe.interval(settings)))
                        .hasPassed())
                .map(Map.Entry::getValue)
                .reduce("%s; %s"::formatted);
    }

    private void examinePooler(String name, int port, Map<String, String> problems) {
        try {
            var console = new PoolerConsole(directory.resolve(name).resolve(Pgbouncer.socket(port)), waiting);
            ClientLimits.ofPooler(port, console.ask("SHOW POOLS")).ifPresent(limit -> problems.put(name, limit));
        } catch (IOException down) {
            LOG.debug("{} does not answer, which its worker reports: {}", name, down.getMessage());
        }
    }

    private void examine(SidecarFacts now, Map<String, String> problems) throws IOException {
        var config = now.config();
        var socket = directory.resolve("haproxy").resolve(Haproxy.ADMIN_SOCKET);
        ClientLimits.ofHaproxy(HaproxySocket.ask(socket, "show info"))
                .ifPresent(limit -> problems.put("haproxy", limit));
        var rows = HaproxySocket.ask(socket, "show stat -1 5 -1")
                .lines()
                .map(line -> line.split(",", STATUS_COLUMN + 2))
                .filter(row -> row.length > STATUS_COLUMN)
                .toList();
        var services = config.settings().sidecars().services();
        var logsIn = nextLogin.hasPassed();
        if (logsIn) {
            nextLogin = waiting.deadline(LoginProbe.interval(config.settings()));
            nextService = nextService + 1 < services.size() ? nextService + 1 : 0;
        }
        for (var service : services) {
            var name = Haproxy.name(now, service);
            var own = rows.stream().filter(row -> row[0].equals(name)).toList();
            var limit = ClientLimits.ofService(service, own);
            if (limit.isPresent()) {
                problems.put(name, limit.get());
                continue;
            }
            var servers = own.stream().filter(row -> !row[1].equals("FRONTEND")).toList();
            var up = servers.stream()
                    .filter(row -> row[STATUS_COLUMN].startsWith("UP"))
                    .map(row -> row[1])
                    .toList();
            if (service.suffix().equals("offline")) {
                servedOffline = up.isEmpty() ? servedOffline : config.members();
                if (!servedOffline.equals(config.members())) {
                    continue;
                }
            }
            if (up.isEmpty()) {
                failedLogins.remove(name);
            } else if (logsIn && (service.equals(services.get(nextService)) || failedLogins.containsKey(name))) {
                logIn(config, service, up)
                        .ifPresentOrElse(why -> failedLogins.put(name, why), () -> failedLogins.remove(name));
            }
            var problem = up.isEmpty()
                    ? whyWithoutServer(config, service, servers.isEmpty())
                    : Optional.ofNullable(failedLogins.get(name));
            problem.ifPresent(why -> problems.put(
                    name, "service %s (port %d) leads nowhere: %s".formatted(service.suffix(), service.port(), why)));
        }
    }

    /** Empty where that is by design: a standby cluster has no primary. */
    private static Optional<String> whyWithoutServer(AgentConfig config, ServiceSpec service, boolean selectsNone) {
        if (selectsNone) {
            return Optional.of("its selector matches no member");
        }
        return Optional.of("no member passes its check " + service.check())
                .filter(_ -> config.settings().databaseSettings().upstream().isEmpty()
                        || !ServiceMembers.PRIMARY_CHECKS.contains(service.check()));
    }

    private Optional<String> logIn(AgentConfig config, ServiceSpec service, List<String> up) {
        var settings = config.settings();
        var pooler = settings.sidecars().pooler().filter(spec -> spec.port() == service.destinationPort());
        var user = pooler.isPresent()
                ? Stream.concat(
                                pooler.get().users().stream().map(PoolerSpec.PooledUser::name),
                                settings.poolerAuthUsers().values().stream())
                        .filter(name -> config.rolePasswords().containsKey(name))
                        .findFirst()
                : Optional.of(settings.databaseSettings().replicationRole())
                        .filter(_ -> service.destinationPort() == settings.port());
        var address = localAddress(config, service);
        if (user.isEmpty() || address.isEmpty()) {
            return connect(config, service, up);
        }
        var encrypts = config.tls().isPresent()
                || settings.declared(NamedSetting.REPLICATION_SSLMODE).isPresent()
                || pooler.flatMap(PoolerSpec::encryption).isPresent();
        var database = pooler.flatMap(spec -> spec.databases().stream().findFirst())
                .map(first -> first.name().value());
        return Login.overTcp(address.get(), service.port(), user.get().value(), TIMEOUT)
                .with("sslmode", encrypts ? "prefer" : "disable")
                .to(database.orElse("postgres"))
                .problem()
                // PgBouncer's answer if its rules refuse this user. That shows as much as its request for a password.
                .filter(why -> !why.endsWith("login rejected"))
                .map("a login fails: %s"::formatted)
                .or(() -> pooler.filter(_ -> up.contains(config.instance().value()))
                        .flatMap(spec -> held(spec, service)));
    }

    /** Empty if the service is opened at an address that this host does not have now. */
    private static Optional<NodeAddress> localAddress(AgentConfig config, ServiceSpec service) {
        var address = InetAddress.ofLiteral(service.address().orElse("0.0.0.0"));
        try {
            return address.isAnyLocalAddress()
                    ? Optional.of(config.address())
                    : Optional.ofNullable(NetworkInterface.getByInetAddress(address))
                            .flatMap(_ -> service.address())
                            .map(NodeAddress::new);
        } catch (SocketException unknown) {
            return Optional.empty();
        }
    }

    /** For a destination whose protocol or users are not known. */
    private static Optional<String> connect(AgentConfig config, ServiceSpec service, List<String> up) {
        var problem = Optional.<String>empty();
        for (var member : config.members().stream()
                .filter(one -> up.contains(one.instance().value()))
                .toList()) {
            try (var socket = new Socket()) {
                socket.connect(new InetSocketAddress(member.address().value(), service.destinationPort()), (int)
                        TIMEOUT.toMillis());
                return Optional.empty();
            } catch (IOException failure) {
                problem = Optional.of("port %d of %s: %s"
                        .formatted(service.destinationPort(), member.instance(), failure.getMessage()));
            }
        }
        return problem;
    }

    /** A paused database accepts logins, and answers no query. */
    private Optional<String> held(PoolerSpec pooler, ServiceSpec service) {
        var socket = ServiceMembers.PRIMARY_CHECKS.contains(service.check())
                ? directory.resolve(Pgbouncer.OF_LEADER).resolve(Pgbouncer.socket(pooler.leaderPort()))
                : directory.resolve(Pgbouncer.OWN).resolve(Pgbouncer.socket(pooler.port()));
        var declared = pooler.databases().stream()
                .map(database -> database.name().value())
                .toList();
        try {
            var console = new PoolerConsole(socket, waiting);
            if (poolerShowsState
                    && console.ask("SHOW STATE").stream()
                            .anyMatch(row -> "paused".equals(row.get("key")) && "yes".equals(row.get("value")))) {
                return Optional.of("PgBouncer is paused");
            }
            return console.ask("SHOW DATABASES").stream()
                    .filter(row -> declared.contains(row.get("name"))
                            && ("1".equals(row.get("paused")) || "1".equals(row.get("disabled"))))
                    .findFirst()
                    .map(row -> "database %s is paused or disabled in PgBouncer".formatted(row.get("name")));
        } catch (IOException reportedByItsWorker) {
            return Optional.empty();
        }
    }
}
