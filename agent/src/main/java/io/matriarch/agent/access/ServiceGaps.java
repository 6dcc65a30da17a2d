package io.matriarch.agent.access;

import io.matriarch.agent.access.HbaLine.Client;
import io.matriarch.protocol.postgres.PrivateNetworks;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.PoolerSpec.Encryption;
import io.matriarch.protocol.sidecar.ServiceSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Collects where the service ports differ from port 5432: logins that PgBouncer cannot pass on, and rules that HAProxy's clients get past. */
public final class ServiceGaps {

    private static final List<Boolean> WITH_AND_WITHOUT_TLS = List.of(true, false);

    private static final String SOCKET =
            "%1$s cannot log in on %2$s, because no rule admits PgBouncer's own connection; add one with addr: local, or connect to %3$s";
    private static final String TLS =
            "%1$s cannot log in reliably on %2$s, because the rules demand TLS and PgBouncer does not always use it; set pgbouncer_sslmode: require, or connect to %3$s";
    private static final String NO_TLS =
            "%1$s cannot log in reliably on %2$s, because the rules refuse TLS, which the poolers use between each other; connect to %3$s";
    private static final String POOLER_RULE =
            "%1$s cannot log in on %2$s, because pgb_hba_rules admit no password from any address; connect to %3$s";

    private static final String LOOKUP =
            "undeclared roles can fail on %2$s in a switchover, because the rules refuse %1$s, which looks their passwords up; admit it from addr: cluster";

    private static final String REVOCATION =
            "PgBouncer reads no certificate revocation list, so its cert rules refuse %1$s; connect to %3$s";
    private static final String NO_NETWORK =
            "%1$s cannot log in on %2$s from $ADDRESS, because HAProxy needs a network; write the rule with one, or declare allow for those services";
    private static final String OPENED =
            "the rule for %1$s opens %2$s to $ADDRESS for all roles, because HAProxy's clients arrive from a member; declare allow for those services";
    private static final int MOST_PROBES = 200;

    /**
     * Logins for which the same lines decide.
     *
     * @param hasPool whether PgBouncer knows the database
     * @param isPooled whether it knows the role
     * @param isLeftOut whether the role is declared with {@code pgbouncer: false}
     */
    private record Case(PooledLogin login, boolean hasPool, boolean isPooled, boolean isLeftOut) {}

    /** The roles and ports of one sentence. */
    private record Gap(SortedSet<String> roles, SortedSet<Integer> ports) {}

    private final Map<String, Gap> gaps = new TreeMap<>();
    private final SortedSet<Integer> direct = new TreeSet<>();

    private final Optional<AdmittedNetworks> admitted;

    /** @param admitted by services without {@code allow}; empty if those admit every address */
    @SuppressWarnings("OptionalUsedAsFieldOrParameterType") // the field
    public ServiceGaps(Optional<AdmittedNetworks> admitted) {
        this.admitted = admitted;
    }

    /** @param services those that can lead to an instance with these rules */
    public void add(RuleFiles files, ClusterSettings settings, List<ServiceSpec> services) {
        var rules = new InstanceRules(files, settings);
        var poolerPort = settings.sidecars().pooler().map(PoolerSpec::port).orElse(-1);
        var toPooler = to(services, poolerPort);
        var toServer = to(services, settings.port());
        direct.add(settings.port());
        toServer.forEach(service -> direct.add(service.port()));
        findAddressGaps(rules, services);
        if (PoolerHba.hasRevocationList(settings.parameters())) {
            rules.pooler.stream()
                    .filter(line -> line.method().equals("cert"))
                    .forEach(line -> note(REVOCATION, line.users(), toPooler));
        }
        var users = RoleCatalog.declaredUsers(settings);
        var specs = RoleCatalog.specs(settings);
        var alike = new LinkedHashMap<Case, List<String>>();
        for (var role : roles(rules)) {
            var spec = specs.get(role.name());
            var isPooled = users.contains(role.name())
                    || (spec == null && !settings.poolerAuthUsers().isEmpty());
            var isLeftOut = !isPooled && spec != null && spec.passwordRevision() > 0;
            for (var login : rules.loginsOf(role)) {
                if (!login.database().equals(InstanceRules.CONSOLE)) {
                    var anybody =
                            new PooledLogin(PooledRole.OTHER, "", login.server(), login.declared(), login.pooler());
                    alike.computeIfAbsent(
                                    new Case(anybody, rules.isPooled(login.database()), isPooled, isLeftOut),
                                    _ -> new ArrayList<>())
                            .add(role.label());
                }
            }
            if (settings.poolerAuthUsers().values().stream()
                    .anyMatch(asker -> asker.value().equals(role.name()))) {
                findRefusedLookups(rules, role, toPooler);
            }
        }
        alike.forEach((same, roles) -> {
            var login = same.login();
            var pooled = same.hasPool() ? toPooler : List.<ServiceSpec>of();
            if (!same.isLeftOut()) {
                whyNotPooled(rules, login, same.isPooled()).ifPresent(sentence -> note(sentence, roles, pooled));
            }
            Stream.concat(toServer.stream(), pooled.stream().filter(_ -> same.isPooled() && login.worksOnSocket()))
                    .forEach(service -> bypassed(rules.self(), login, service, pooled.contains(service))
                            .forEach(network -> note(bypassSentence(network), roles, List.of(service))));
        });
    }

    /** HAProxy knows only addresses: no roles, and no names. */
    private void findAddressGaps(InstanceRules rules, List<ServiceSpec> services) {
        var derived = services.stream()
                .filter(service -> admitted.isPresent() && service.allow().isEmpty())
                .toList();
        for (var line : rules.declared) {
            if (line.isLocal()
                    || line.method().equals(HbaLine.REJECT)
                    || line.address().equals("samehost")) {
                continue;
            }
            var address = line.address().replace("%", "%%");
            var networks = AdmittedNetworks.networksOf(line).toList();
            if (networks.isEmpty()) {
                note(NO_NETWORK.replace("$ADDRESS", address), line.users(), derived);
            } else if (!line.users().contains("all")
                    && networks.stream().anyMatch(network -> isClosedToOthers(rules, network))) {
                var isEverywhere = networks.stream().anyMatch(network -> network.endsWith("/0"));
                note(OPENED.replace("$ADDRESS", isEverywhere ? "every address" : address), line.users(), derived);
            }
        }
    }

    /** Private networks are what a service is usually open to; {@link #bypassed} names the rules that restrict those. */
    private static boolean isClosedToOthers(InstanceRules rules, String network) {
        var client = Client.outside(Network.parse(network).orElseThrow().sample());
        var isUsual = Stream.concat(PrivateNetworks.ALL.stream(), rules.members.keySet().stream())
                .anyMatch(usual -> Network.parse(usual).orElseThrow().contains(client.address()));
        return !isUsual
                && rules.declared.stream()
                        .noneMatch(line -> line.users().contains("all")
                                && !line.method().equals(HbaLine.REJECT)
                                && line.matches(client));
    }

    private static String bypassSentence(String network) {
        return "the access rules keep %1$s out from " + network.replace("%", "%%")
                + ", but HAProxy's clients on %2$s get past them, because they arrive from a member; declare allow for those services";
    }

    /** A pooler that passes clients on looks their passwords up through the primary's pooler. */
    private void findRefusedLookups(InstanceRules rules, PooledRole asker, List<ServiceSpec> services) {
        if (rules.loginsOf(asker).stream()
                .filter(login -> rules.isPooled(login.database()))
                .anyMatch(login -> !login.isAdmitted(rules.self(), hopUsesTls(rules.settings)))) {
            note(LOOKUP, List.of(asker.label()), services);
        }
    }

    private static boolean hopUsesTls(ClusterSettings settings) {
        var encryption = settings.sidecars().pooler().flatMap(PoolerSpec::encryption);
        return encryption.filter(Encryption.REQUIRED::equals).isPresent()
                || (settings.usesTls()
                        && encryption.filter(Encryption.DISABLED::equals).isEmpty());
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
        var replicator = rules.settings.databaseSettings().replicationRole().value();
        // Default rules name these, also where the administrator does not exist.
        var named = rules.namedRoles()
                .filter(role -> !specs.containsKey(role.name()))
                .filter(role -> !List.of("postgres", "dbuser_dba", replicator).contains(role.name()));
        return Stream.of(declared, named, Stream.of(PooledRole.OTHER))
                .flatMap(roles -> roles)
                .toList();
    }

    /** Empty also where port 5432 refuses the login. */
    private static Optional<String> whyNotPooled(InstanceRules rules, PooledLogin login, boolean isPooled) {
        var member = rules.self();
        var hopUsesTls = hopUsesTls(rules.settings);
        if (isPooled && login.isAdmitted(member, hopUsesTls) && login.worksOnSocket() && !login.isTrusted(member)) {
            return Optional.empty();
        }
        var tls = login.directMethod(member, hopUsesTls).equals(HbaLine.REJECT) != hopUsesTls;
        var method = login.directMethod(member, tls);
        if (method.equals(HbaLine.REJECT)) {
            return Optional.empty();
        }
        if (method.equals(HbaLine.TRUST) || !PooledLogin.admitsPassword(login.server(), member, tls)) {
            return Optional.of("%1$s cannot log in on %2$s, because PgBouncer cannot pass on a login by " + method
                    + "; connect to %3$s");
        }
        if (!isPooled) {
            return Optional.empty();
        }
        if (!login.worksOnSocket()) {
            return Optional.of(SOCKET);
        }
        return Optional.of(!login.isAdmitted(member, !hopUsesTls) ? POOLER_RULE : hopUsesTls ? NO_TLS : TLS);
    }

    /** The networks from which the rules keep that login out, and the service lets it in. */
    private List<String> bypassed(Client member, PooledLogin login, ServiceSpec service, boolean isPooled) {
        var networks = new ArrayList<String>();
        for (var tls : WITH_AND_WITHOUT_TLS) {
            var method = login.directMethod(member, tls);
            if (isPooled ? !login.isAdmitted(member, tls) : method.equals(HbaLine.REJECT)) {
                continue;
            }
            networks.addAll(probe(member, service, login.declared(), client -> {
                var isStricter = !PooledLogin.admitsPassword(login.server(), client, tls)
                        || (method.equals(HbaLine.TRUST) && !isPooled);
                return isStricter && !login.directMethod(client, tls).equals(method);
            }));
            if (isPooled) {
                networks.addAll(probe(
                        member,
                        service,
                        login.pooler(),
                        client -> !PooledLogin.admitsPassword(login.pooler(), client, tls)));
            }
        }
        return networks;
    }

    /** Tries a client from each network that one of those lines names, and from those that the service is open to. */
    private List<String> probe(Client member, ServiceSpec service, List<HbaLine> lines, Predicate<Client> isKeptOut) {
        var allowed = service.allow().orElse(PrivateNetworks.ALL.subList(0, 3));
        var networks = new LinkedHashSet<>(allowed.subList(0, Math.min(allowed.size(), MOST_PROBES / 2)));
        // The lines that restrict come first, in case there are too many to try all.
        Stream.concat(lines.stream().filter(line -> !line.admitsPassword()), lines.stream())
                .forEach(line -> networks.add(line.isForEveryAddress(member) ? everything(member) : line.address()));
        return networks.stream()
                .limit(MOST_PROBES)
                .filter(text -> Network.parse(text)
                        .filter(network -> network.isOfFamily(member.address()))
                        .map(network -> Client.outside(network.sample()))
                        .filter(client -> isAllowed(service, client) && isKeptOut.test(client))
                        // A service may be opened to a network on purpose, as long as no line names it.
                        .filter(client ->
                                service.allow().isEmpty() || lines.stream().anyMatch(line -> line.matches(client)))
                        .isPresent())
                .map(text -> text.equals(everything(member)) ? "other networks" : text)
                .toList();
    }

    private boolean isAllowed(ServiceSpec service, Client client) {
        return service.allow()
                .map(networks -> networks.stream()
                        .flatMap(network -> Network.parse(network).stream())
                        .anyMatch(network -> network.contains(client.address())))
                .or(() -> admitted.map(networks -> networks.admits(client.address())))
                .orElse(true);
    }

    private static String everything(Client member) {
        return member.address().getAddress().length == 4 ? "0.0.0.0/0" : "::/0";
    }

    private void note(String sentence, List<String> roles, List<ServiceSpec> services) {
        for (var service : services) {
            var gap = gaps.computeIfAbsent(sentence, _ -> new Gap(new TreeSet<>(), new TreeSet<>()));
            gap.roles().addAll(roles);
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
