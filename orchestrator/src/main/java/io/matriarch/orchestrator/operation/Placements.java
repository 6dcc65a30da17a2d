package io.matriarch.orchestrator.operation;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.cluster.RunningOperations;
import io.matriarch.core.decision.Requested;
import io.matriarch.etcd.runtime.HostAliases;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.route.AsyncJournal;
import io.matriarch.orchestrator.route.Bodies;
import io.matriarch.orchestrator.route.Permissions;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.orchestrator.variable.HostLookup;
import io.matriarch.orchestrator.variable.InventoryError;
import io.matriarch.protocol.access.Caller;
import io.matriarch.protocol.backup.PitrSource;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.sidecar.HostLine;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.ClusterState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks every command that places something on a host: against the token's scope, and against what else uses any of
 * the host's addresses. A cluster's existing hosts are not checked again, so an old overlap blocks neither cluster.
 */
public final class Placements {

    /** A host that is taken. */
    public record Conflict(String path, String host, String rule) {

        public InventoryError in(String file) {
            return new InventoryError(file, path, 0, host, rule);
        }
    }

    /** The rest of a command, which must refuse if there are conflicts. Its hosts are reserved until it completes. */
    public interface Command<T> {
        CompletionStage<T> run(List<ClusterView> existing, List<Conflict> conflicts);
    }

    private enum Use {
        ADDRESS,
        SSH,
        VIRTUAL_IP,
        UPSTREAM,
        OTHER_SITE;

        /** False for a host that the cluster only connects to. */
        boolean occupies() {
            return this != UPSTREAM && this != OTHER_SITE;
        }
    }

    /** @param port {@code ansible_port}: forwarded ports of one address lead to different hosts */
    private record Claim(
            ClusterName cluster, Optional<InstanceId> instance, Use use, String host, Optional<Integer> port) {

        boolean excludes(Claim other) {
            var isSameOwner = cluster.equals(other.cluster) && instance.equals(other.instance);
            // The cluster refuses this itself, and records the refusal.
            var isDuplicate = cluster.equals(other.cluster)
                    && use == Use.ADDRESS
                    && other.use == Use.ADDRESS
                    && host.equals(other.host);
            // Within a cluster, a host without ansible_port may forward another port to a second host.
            var isForwarded = cluster.equals(other.cluster)
                    && port.isPresent() != other.port.isPresent()
                    && !port.or(other::port).equals(Optional.of(22));
            return !isSameOwner
                    && !isDuplicate
                    && !isForwarded
                    && (port.isEmpty() || other.port.isEmpty() || port.equals(other.port));
        }

        String path() {
            var owner = instance.map(InstanceId::value).orElse(cluster.value());
            return switch (use) {
                case ADDRESS -> owner;
                case SSH -> owner + ".ansible_host";
                case VIRTUAL_IP -> owner + ".pg_vip_address";
                case UPSTREAM -> owner + ".pg_upstream";
                case OTHER_SITE -> owner + ".pg_site_hosts";
            };
        }

        String occupant() {
            return instance.map("this host already runs %s"::formatted)
                    .orElse("this address is the virtual IP of " + cluster);
        }
    }

    /** @param releases selects the existing claims that the command releases */
    private record Request(Caller caller, List<Claim> claims, Predicate<Claim> releases, boolean dryRun) {}

    private final ClusterGateway gateway;
    private final AsyncJournal journal;
    private final HostAliases aliases;
    private final Map<Object, List<Claim>> undecided = new LinkedHashMap<>();

    public Placements(ClusterGateway gateway, AsyncJournal journal, HostAliases aliases) {
        this.gateway = gateway;
        this.journal = journal;
        this.aliases = aliases;
    }

    /** For reading an inventory of this caller. */
    public HostLookup lookup(Caller caller, List<ClusterView> views) {
        return new HostLookup(
                aliases::addresses,
                views.stream()
                        .map(ClusterView::state)
                        .filter(state -> caller.mayAccess(state.name()))
                        .toList());
    }

    /** The hosts of a request, with each name replaced by its address. Fails with a {@link Rejection} for a name that has not just one. */
    public CompletionStage<List<String>> resolved(String path, List<String> hosts) {
        return journal.async(() -> {
            var answers =
                    aliases.addresses(hosts.stream().filter(HostLine::isName).toList());
            return hosts.stream()
                    .map(host ->
                            HostLine.isName(host) ? single(path, host, answers.getOrDefault(host, List.of())) : host)
                    .toList();
        });
    }

    private static String single(String path, String name, List<String> answers) {
        return HostLookup.single(HostLookup.usable(name, answers))
                .orElseThrow(() -> Bodies.invalid(
                        path,
                        "expected an IP address, or a host name with one address that other hosts can use; %s %s"
                                .formatted(name, answers.isEmpty() ? HostLookup.UNRESOLVED : "resolves to " + answers)))
                .value();
    }

    /** For {@code apply} and {@code adopt}. Fails with a {@link Rejection} outside the caller's scope. */
    public <T> CompletionStage<T> ofClusters(
            Caller caller, Collection<DeclaredCluster> clusters, boolean dryRun, Command<T> command) {
        var claims = new ArrayList<Claim>();
        var names = new TreeSet<ClusterName>();
        var instances = new TreeSet<InstanceId>();
        for (var declared : clusters) {
            var spec = declared.spec();
            if (!caller.mayAccess(spec.name())) {
                return CompletableFuture.failedStage(
                        Permissions.outOfScope(caller, "the inventory declares cluster " + spec.name()));
            }
            names.add(spec.name());
            spec.instances().forEach(instance -> instances.add(instance.id()));
            claims(spec.name(), spec.settings(), spec.instances().stream()).forEach(claims::add);
            // A standby cluster gets the data and the passwords of its upstream.
            spec.settings()
                    .databaseSettings()
                    .upstream()
                    .filter(_ -> !caller.hasAllClusters())
                    .ifPresent(upstream -> claims.add(claim(spec.name(), Use.UPSTREAM, upstream.address())));
        }
        Predicate<Claim> redeclared = claim -> claim.use() != Use.ADDRESS
                && claim.instance().map(instances::contains).orElse(names.contains(claim.cluster()));
        return place(new Request(caller, claims, redeclared, dryRun), (existing, conflicts) -> {
            clusters.forEach(declared -> requireOrigin(caller, declared.spec(), existing));
            return command.run(existing, conflicts);
        });
    }

    /** A new cluster with {@code pg_pitr} gets all data of that one. */
    private static void requireOrigin(Caller caller, ClusterSpec spec, List<ClusterView> existing) {
        var hasData = existing.stream()
                .map(ClusterView::state)
                .anyMatch(state ->
                        state.name().equals(spec.name()) && state.system().isPresent());
        var origin = spec.settings().databaseSettings().origin().map(PitrSource::cluster);
        if (!hasData && origin.isPresent() && !caller.mayAccess(origin.get())) {
            throw Permissions.outOfScope(
                    caller, "%s is restored from the backups of %s".formatted(spec.name(), origin.get()));
        }
    }

    /** For one more instance. Fails with a {@link Rejection} outside the caller's scope, or if the host is taken. */
    public <T> CompletionStage<T> ofInstance(
            Caller caller, InstanceSpec instance, Supplier<CompletionStage<T>> command) {
        return gateway.view(instance.id().cluster()).thenCompose(view -> {
            var settings = view.orElseThrow(
                            () -> AsyncJournal.noSuchCluster(instance.id().cluster()))
                    .state()
                    .settings();
            return place(
                    new Request(caller, claims(instance, settings).toList(), _ -> false, false), (_, conflicts) -> {
                        if (conflicts.isEmpty()) {
                            return command.get();
                        }
                        var refusal = new Refusal.Contradiction(conflicts.stream()
                                .map(conflict -> "%s cannot be on %s: %s"
                                        .formatted(instance.id(), conflict.host(), conflict.rule()))
                                .toList());
                        throw Rejection.of(refusal);
                    });
        });
    }

    /** Reserves before it reads the clusters, so that an earlier command is seen either as undecided or by its result. */
    private <T> CompletionStage<T> place(Request request, Command<T> command) {
        var ticket = new Object();
        var earlier = reserve(ticket, request.dryRun() ? List.of() : request.claims());
        return CompletableFuture.completedStage(gateway)
                .thenCompose(ClusterGateway::all)
                .thenCompose(views -> journal.async(() -> conflicts(request, views, earlier))
                        .thenCompose(conflicts -> command.run(views, conflicts)))
                .whenComplete((_, _) -> release(ticket));
    }

    private synchronized List<Claim> reserve(Object ticket, List<Claim> claims) {
        var earlier = undecided.values().stream().flatMap(List::stream).toList();
        undecided.put(ticket, claims);
        return earlier;
    }

    private synchronized void release(Object ticket) {
        undecided.remove(ticket);
    }

    private List<Conflict> conflicts(Request request, List<ClusterView> views, List<Claim> earlier) {
        var taken = views.stream()
                .map(ClusterView::state)
                .flatMap(state -> claims(
                        state.name(),
                        state.settings(),
                        state.instances().values().stream().map(InstanceState::spec)))
                .collect(Collectors.toCollection(LinkedHashSet::new));
        var added = request.claims().stream()
                .filter(claim -> !taken.contains(claim))
                .toList();
        if (added.isEmpty()) {
            return List.of();
        }
        // These clusters would refuse the command, so they keep their hosts.
        var busy = views.stream()
                .map(ClusterView::state)
                .filter(state ->
                        RunningOperations.refusal(state, Requested.APPLY).isPresent())
                .map(ClusterState::name)
                .collect(Collectors.toSet());
        taken.removeIf(request.releases().and(claim -> !busy.contains(claim.cluster())));
        taken.addAll(earlier);
        taken.addAll(request.claims());
        taken.removeIf(claim -> !claim.use().occupies());
        var addresses = aliases.addresses(
                Stream.concat(added.stream(), taken.stream()).map(Claim::host).toList());
        var byAlias = new TreeMap<String, List<Claim>>();
        taken.forEach(claim -> aliases(claim, addresses)
                .forEach(alias ->
                        byAlias.computeIfAbsent(alias, _ -> new ArrayList<>()).add(claim)));
        var conflicts = new ArrayList<Conflict>();
        for (var claim : added) {
            var others = aliases(claim, addresses)
                    .flatMap(alias -> byAlias.getOrDefault(alias, List.of()).stream())
                    .filter(claim::excludes)
                    .toList();
            requireScope(request.caller(), claim, others, addresses.containsKey(claim.host()));
            if (claim.use().occupies() && !others.isEmpty()) {
                conflicts.add(new Conflict(
                        claim.path(), claim.host(), others.getFirst().occupant()));
            }
        }
        return List.copyOf(conflicts);
    }

    /** Does not name the other cluster, which the caller may not know of. */
    private static void requireScope(Caller caller, Claim claim, List<Claim> others, boolean isLookedUp) {
        if (others.stream().anyMatch(other -> !caller.mayAccess(other.cluster()))) {
            throw Permissions.outOfScope(
                    caller, "%s uses %s, a host of another cluster".formatted(claim.cluster(), claim.host()));
        }
        if (!isLookedUp && !caller.hasAllClusters()) {
            throw Permissions.outOfScope(
                    caller,
                    "the lookup of %s timed out after %d s, so it may be a host of another cluster"
                            .formatted(claim.host(), HostAliases.LOOKUP_TIMEOUT.toSeconds()));
        }
    }

    private static Stream<String> aliases(Claim claim, Map<String, List<String>> addresses) {
        return Stream.concat(
                        Stream.of(HostAliases.canonical(claim.host())),
                        addresses.getOrDefault(claim.host(), List.of()).stream())
                .distinct();
    }

    private static Stream<Claim> claims(ClusterName cluster, ClusterSettings settings, Stream<InstanceSpec> instances) {
        var otherSite = settings.value(NamedSetting.SITE_HOSTS).orElse(List.of()).stream()
                .map(host -> new Claim(cluster, Optional.empty(), Use.OTHER_SITE, host, Optional.empty()));
        return Stream.concat(
                Stream.concat(instances.flatMap(instance -> claims(instance, settings)), otherSite),
                settings
                        .sidecars()
                        .virtualAddress()
                        .map(vip -> claim(cluster, Use.VIRTUAL_IP, vip.address()))
                        .stream());
    }

    private static Stream<Claim> claims(InstanceSpec instance, ClusterSettings ofCluster) {
        var cluster = instance.id().cluster();
        var id = Optional.of(instance.id());
        var settings = instance.settingsIn(ofCluster);
        return Stream.concat(
                Stream.of(new Claim(cluster, id, Use.ADDRESS, instance.address().value(), Optional.empty())),
                settings
                        .value(NamedSetting.SSH_HOST)
                        .map(host -> new Claim(cluster, id, Use.SSH, host, settings.value(NamedSetting.SSH_PORT)))
                        .stream());
    }

    private static Claim claim(ClusterName cluster, Use use, NodeAddress address) {
        return new Claim(cluster, Optional.empty(), use, address.value(), Optional.empty());
    }
}
