package io.matriarch.agent.haproxy;

import io.matriarch.agent.sidecar.SidecarFacts;
import io.matriarch.core.observation.Timings;
import io.matriarch.core.service.ServiceMembers;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.sidecar.ServiceSpec;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decides which of HAProxy's sessions end, and where new ones go while no member passes its check. A failed check alone ends none, because it
 * asks the agent and not the server. Pure.
 *
 * @param expired the ids of the servers that have been {@link Server#isSuspect suspect} for the {@link #grace} period
 * @param replaced the members that were replaced as primary within the grace period
 * @param informed the members whose agents have named the present primary since
 */
record RoutingRules(
        SidecarFacts situation,
        List<Server> servers,
        Set<String> expired,
        Set<InstanceId> replaced,
        Set<InstanceId> informed) {

    private static final int STATUS_COLUMN = 17;
    private static final int WEIGHT_COLUMN = 18;
    private static final int BACKUP_COLUMN = 20;
    private static final int CHECK_COLUMN = 36;
    private static final int CODE_COLUMN = 37;

    /**
     * A row of {@code show stat}.
     *
     * @param id backend/server
     * @param check the result of the last check, such as L4TOUT, L7OK, L7OKC for a 404 or L7STS for a 503
     * @param share how it takes part in the balancing
     */
    record Server(
            String id,
            ServiceSpec service,
            InstanceId member,
            InetSocketAddress address,
            String status,
            String check,
            Share share) {

        boolean passes() {
            return status.startsWith("UP") && check.equals("L7OK");
        }

        boolean fails() {
            return status.startsWith("DOWN") && check.matches("L[467](TOUT|CON|RSP|STS)");
        }

        boolean hasSilentAgent() {
            return fails() && !check.equals("L7STS");
        }

        /** A stopped agent looks the same, once its listen queue is full. */
        boolean mayBeUnreachable() {
            return check.startsWith("L4") && !check.equals("L4OK");
        }

        /** An agent also refuses the check while it starts, and while its server is frozen. */
        boolean isSuspect() {
            return mayBeUnreachable() || check.equals("L7STS") || check.equals("L7OKC");
        }
    }

    /** Which new sessions a server that is up gets. */
    enum Share {
        ACTIVE,
        BACKUP,
        /** Its weight is 0. */
        NONE
    }

    /** As long as a decider waits for a silent agent: 20 s at the default {@code pg_rto}. */
    static Duration grace(SidecarFacts facts) {
        var settings = facts.config().settings();
        return settings.rto().minus(Timings.of(settings).promotion());
    }

    static List<Server> parse(SidecarFacts facts, String statistics) {
        var rows = statistics
                .lines()
                .map(line -> line.split(",", CODE_COLUMN + 2))
                .filter(row -> row.length > CODE_COLUMN)
                .toList();
        var servers = new ArrayList<Server>();
        for (var service : Haproxy.services(facts)) {
            var backend = Haproxy.name(facts, service);
            for (var member : facts.config().members()) {
                var name = member.instance().value();
                rows.stream()
                        .filter(row -> row[0].equals(backend) && row[1].equals(name))
                        .forEach(row -> servers.add(new Server(
                                backend + "/" + name,
                                service,
                                member.instance(),
                                new InetSocketAddress(member.address().value(), Haproxy.port(facts, service)),
                                row[STATUS_COLUMN],
                                check(facts, service, row),
                                row[WEIGHT_COLUMN].equals("0")
                                        ? Share.NONE
                                        : row[BACKUP_COLUMN].equals("1") ? Share.BACKUP : Share.ACTIVE)));
            }
        }
        return servers;
    }

    /** HAProxy takes a pooler's 404 for a failure if its server is marked down already, as after a silence of its agent. */
    private static String check(SidecarFacts facts, ServiceSpec service, String[] row) {
        var check = row[CHECK_COLUMN].replace("* ", "");
        return check.equals("L7STS") && row[CODE_COLUMN].equals("404") && Haproxy.keepsSessionsOn404(facts, service)
                ? "L7OKC"
                : check;
    }

    /** Whether a change of primary ends its sessions, whatever the checks say. */
    boolean hasWrongRole(Server server) {
        var service = server.service();
        return isPrimary(server)
                ? ServiceMembers.isReplicaOnly(service) && Haproxy.endsRefusedSessions(service)
                : isForPrimary(service) && !followsPrimary(service);
    }

    boolean endsSessions(Server server) {
        if (server.status().startsWith("MAINT")) {
            return Haproxy.endsRefusedSessions(server.service());
        }
        return server.fails()
                && (server.hasSilentAgent() || Haproxy.endsRefusedSessions(server.service()))
                && (expired.contains(server.id()) || leadsToFormerPrimary(server));
    }

    private boolean leadsToFormerPrimary(Server server) {
        var service = server.service();
        // The check of such a service is refused only for a frozen primary.
        var isFrozen = followsPrimary(service) && replaced.contains(server.member());
        var missesChange =
                (server.hasSilentAgent() || isFrozen) && !isPrimary(server) && !informed.contains(server.member());
        if (!isPrimary(server) && followsPrimary(service)) {
            // Without its agent, a pooler does not learn of the new primary.
            return missesChange && !replaced.isEmpty();
        }
        var hasSuccessor = isForPrimary(service)
                && servers.stream().anyMatch(other -> other.service().equals(service) && other.passes());
        return hasSuccessor || (missesChange && replaced.contains(server.member()));
    }

    /** The last known primary, unless its role is in doubt. In a hands-off pause, which precedes every release, others may change it. */
    Optional<InstanceId> fallback(ServiceSpec service) {
        if (situation.betweenPrimaries()
                || situation.config().keepsHandsOff()
                || situation.config().settings().databaseSettings().upstream().isPresent()) {
            return Optional.empty();
        }
        return servers.stream()
                .filter(server -> server.service().equals(service) && isPrimary(server))
                .filter(server ->
                        !expired.contains(server.id()) && !server.status().matches("(MAINT|DRAIN).*"))
                .map(Server::member)
                .findFirst();
    }

    /** By the suffix of each service, the members that get its new sessions. HAProxy uses only the first of its backups. */
    SortedMap<String, List<InstanceId>> targets() {
        var targets = new TreeMap<String, List<InstanceId>>();
        for (var service : situation.config().settings().sidecars().services()) {
            var active = up(service, Share.ACTIVE).toList();
            targets.put(
                    service.suffix(),
                    active.isEmpty()
                            ? up(service, Share.BACKUP)
                                    .findFirst()
                                    .or(() -> fallback(service).filter(_ -> Haproxy.hasFallback(service)))
                                    .stream()
                                    .toList()
                            : active);
        }
        return targets;
    }

    private Stream<InstanceId> up(ServiceSpec service, Share share) {
        return servers.stream()
                .filter(server -> server.service().equals(service)
                        && server.share() == share
                        && server.status().startsWith("UP"))
                .map(Server::member);
    }

    private boolean isPrimary(Server server) {
        return situation.leader().filter(server.member()::equals).isPresent();
    }

    private static boolean isForPrimary(ServiceSpec service) {
        return ServiceMembers.PRIMARY_CHECKS.contains(service.check());
    }

    private boolean followsPrimary(ServiceSpec service) {
        return Haproxy.leaderPort(situation, service).isPresent();
    }
}
