package io.matriarch.agent.internal.access;

import io.matriarch.agent.internal.access.HbaLine.Client;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.PoolerSpec;
import io.matriarch.protocol.spec.PoolerSpec.Encryption;
import io.matriarch.protocol.spec.PrivateNetworks;
import io.matriarch.protocol.spec.ServiceSpec;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Collects where the service ports differ from port 5432: logins that PgBouncer cannot pass on, and rules that HAProxy's clients get past. */
public final class ServiceGaps {

    private static final List<Boolean> WITH_AND_WITHOUT_TLS = List.of(true, false);

    private static final String METHOD =
            "%%1$s cannot log in on %%2$s, because PgBouncer cannot pass on a login by %s; connect to %%3$s";
    private static final String SOCKET =
            "%1$s cannot log in on %2$s, because no rule admits PgBouncer's own connection; add one with addr: local, or connect to %3$s";
    private static final String TLS =
            "%1$s cannot log in reliably on %2$s, because the rules demand TLS and PgBouncer does not always use it; set pgbouncer_sslmode: require, or connect to %3$s";
    private static final String NO_TLS =
            "%1$s cannot log in reliably on %2$s, because the rules refuse TLS, which the poolers use between each other; connect to %3$s";
    private static final String POOLER_RULE =
            "%1$s cannot log in on %2$s, because pgb_hba_rules admit no password from any address; connect to %3$s";
    private static final String ADDRESS =
            "the access rules keep %%1$s out from %s, but HAProxy's clients on %%2$s get past them, because they arrive from a member; declare allow for those services";

    /** The roles and ports of one sentence. */
    private record Gap(SortedSet<String> roles, SortedSet<Integer> ports) {}

    private final Map<String, Gap> gaps = new TreeMap<>();
    private final SortedSet<Integer> direct = new TreeSet<>();

    /** @param services those that can lead to an instance with these rules */
    public void add(RuleFiles files, ClusterSettings settings, List<ServiceSpec> services) {
        var rules = new InstanceRules(files, settings);
        var poolerPort = settings.around().pooler().map(PoolerSpec::port).orElse(-1);
        var toPooler = to(services, poolerPort);
        var toServer = to(services, settings.port());
        direct.add(settings.port());
        toServer.forEach(service -> direct.add(service.port()));
        var users = RoleCatalog.declaredUsers(settings);
        var specs = RoleCatalog.specs(settings);
        for (var role : roles(rules)) {
            var isDeclared = specs.containsKey(role.name());
            var isPooled = users.contains(role.name())
                    || (!isDeclared && !settings.askers().isEmpty());
            for (var login : rules.loginsOf(role)) {
                var pooled = rules.isPooled(login.database()) ? toPooler : List.<ServiceSpec>of();
                var isOnlyForOtherPorts =
                        isDeclared && !isPooled && specs.get(role.name()).passwordRevision() > 0;
                if (!isOnlyForOtherPorts) {
                    findUnpooled(rules, login, isPooled, pooled);
                }
                if (!login.database().equals(InstanceRules.CONSOLE)) {
                    toServer.forEach(service -> findBypass(rules.self(), login, service, false));
                    pooled.stream()
                            .filter(_ -> isPooled && login.worksOnSocket())
                            .forEach(service -> findBypass(rules.self(), login, service, true));
                }
            }
        }
    }

    public List<String> sentences() {
        var sentences = new ArrayList<String>();
        gaps.forEach((sentence, gap) ->
                sentences.add(sentence.formatted(LostAccess.list(gap.roles()), ports(gap.ports()), ports(direct))));
        return sentences;
    }

    /** The declared roles that can log in, those that the rules name, and any other. */
    private static List<PooledRole> roles(InstanceRules rules) {
        var specs = RoleCatalog.specs(rules.settings);
        var declared = specs.values().stream()
                .filter(spec -> !RoleCatalog.isLocked(spec))
                .map(spec -> PooledRole.named(spec.name().value()))
                .map(role ->
                        new PooledRole(role.name(), RoleCatalog.withDeclaredGroups(role, specs), false, List.of()));
        var replicator = rules.settings.inside().replicationRole().value();
        // Default rules name these, also where the administrator does not exist.
        var named = rules.namedRoles()
                .filter(role -> !specs.containsKey(role.name()))
                .filter(role -> !List.of("postgres", "dbuser_dba", replicator).contains(role.name()));
        return Stream.of(declared, named, Stream.of(PooledRole.OTHER))
                .flatMap(roles -> roles)
                .toList();
    }

    private void findUnpooled(InstanceRules rules, PooledLogin login, boolean isPooled, List<ServiceSpec> services) {
        var member = rules.self();
        var encryption = rules.settings.around().pooler().flatMap(PoolerSpec::encryption);
        var hopUsesTls = encryption.filter(Encryption.REQUIRED::equals).isPresent()
                || (rules.settings.usesTls()
                        && encryption.filter(Encryption.DISABLED::equals).isEmpty());
        if (isPooled && login.isAdmitted(member, hopUsesTls) && login.worksOnSocket() && !login.isTrusted(member)) {
            return;
        }
        for (var tls : List.of(hopUsesTls, !hopUsesTls)) {
            var method = login.directMethod(member, tls);
            if (method.equals(HbaLine.REJECT)) {
                continue;
            }
            if (method.equals(HbaLine.TRUST) || !PooledLogin.admitsPassword(login.server(), member, tls)) {
                note(METHOD.formatted(method), login, services);
            } else if (isPooled && !login.worksOnSocket()) {
                note(SOCKET, login, services);
            } else if (isPooled && login.isAdmitted(member, !hopUsesTls)) {
                note(hopUsesTls ? NO_TLS : TLS, login, services);
            } else if (isPooled) {
                note(POOLER_RULE, login, services);
            }
            return;
        }
    }

    private void findBypass(Client member, PooledLogin login, ServiceSpec service, boolean isPooled) {
        for (var tls : WITH_AND_WITHOUT_TLS) {
            var method = login.directMethod(member, tls);
            if (isPooled ? !login.isAdmitted(member, tls) : method.equals(HbaLine.REJECT)) {
                continue;
            }
            probe(member, login, service, login.declared(), client -> {
                var isStricter = !PooledLogin.admitsPassword(login.server(), client, tls)
                        || (method.equals(HbaLine.TRUST) && !isPooled);
                return isStricter && !login.directMethod(client, tls).equals(method);
            });
            if (isPooled) {
                probe(
                        member,
                        login,
                        service,
                        login.pooler(),
                        client -> !PooledLogin.admitsPassword(login.pooler(), client, tls));
            }
        }
    }

    /** Tries a client from each network that one of those lines names, and from those that the service is open to. */
    private void probe(
            Client member, PooledLogin login, ServiceSpec service, List<HbaLine> lines, Predicate<Client> isKeptOut) {
        var networks = new LinkedHashSet<>(service.allow().orElse(PrivateNetworks.ALL.subList(0, 3)));
        lines.forEach(line -> networks.add(line.isForEveryAddress(member) ? everything(member) : line.address()));
        for (var text : networks) {
            Network.parse(text)
                    .filter(network -> network.isOfFamily(member.address()))
                    .map(network -> Client.outside(network.sample()))
                    .filter(client -> isAllowed(service, client) && isKeptOut.test(client))
                    // A service may be opened to a network on purpose, as long as no line names it.
                    .filter(client ->
                            service.allow().isEmpty() || lines.stream().anyMatch(line -> line.matches(client)))
                    .ifPresent(_ -> note(
                            ADDRESS.formatted(text.equals(everything(member)) ? "other networks" : text),
                            login,
                            List.of(service)));
        }
    }

    private static boolean isAllowed(ServiceSpec service, Client client) {
        return service.allow()
                .map(networks -> networks.stream()
                        .flatMap(network -> Network.parse(network).stream())
                        .anyMatch(network -> network.contains(client.address())))
                .orElse(true);
    }

    private static String everything(Client member) {
        return member.address().getAddress().length == 4 ? "0.0.0.0/0" : "::/0";
    }

    private void note(String sentence, PooledLogin login, List<ServiceSpec> services) {
        for (var service : services) {
            var gap = gaps.computeIfAbsent(sentence, _ -> new Gap(new TreeSet<>(), new TreeSet<>()));
            gap.roles().add(login.role().label());
            gap.ports().add(service.port());
        }
    }

    private static List<ServiceSpec> to(List<ServiceSpec> services, int port) {
        return services.stream()
                .filter(service -> service.destinationPort() == port)
                .toList();
    }

    private static String ports(SortedSet<Integer> ports) {
        return (ports.size() == 1 ? "port " : "ports ")
                + String.join(", ", ports.stream().map(String::valueOf).toList());
    }
}
