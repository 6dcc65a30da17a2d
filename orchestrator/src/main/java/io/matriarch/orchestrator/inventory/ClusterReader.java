package io.matriarch.orchestrator.inventory;

import io.matriarch.orchestrator.defaults.ChangedDefaults;
import io.matriarch.orchestrator.settings.InstanceSettingsReader;
import io.matriarch.orchestrator.settings.SettingsReader;
import io.matriarch.orchestrator.settings.SystemPasswordReader;
import io.matriarch.orchestrator.settings.TagReader;
import io.matriarch.orchestrator.settings.UpstreamReader;
import io.matriarch.orchestrator.settings.ZoneReader;
import io.matriarch.orchestrator.variable.Declarations;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.orchestrator.variable.Findings;
import io.matriarch.orchestrator.variable.GroupGraph;
import io.matriarch.orchestrator.variable.HostLookup;
import io.matriarch.orchestrator.variable.HostVariables;
import io.matriarch.orchestrator.variable.Identity;
import io.matriarch.orchestrator.variable.InventoryKey;
import io.matriarch.orchestrator.variable.InventoryKeys;
import io.matriarch.orchestrator.variable.LdapPassword;
import io.matriarch.orchestrator.variable.ReadingBudget;
import io.matriarch.orchestrator.variable.RestLogin;
import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.orchestrator.variable.Value;
import io.matriarch.orchestrator.variable.VariableNodes;
import io.matriarch.orchestrator.yaml.YamlNode;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.LdapAccount;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Groups PostgreSQL hosts into clusters, and checks the settings on which a cluster's hosts must agree. */
final class ClusterReader {

    private static final int MAX_INSTANCES = 1_000;

    private final TypedReader reader;
    private final SettingsReader settings;
    private final InstanceSettingsReader own;
    private final HostLookup lookup;

    /**
     * @param infra addresses of the hosts in the group of that name
     */
    ClusterReader(TypedReader reader, List<String> infra, HostLookup lookup) {
        this.reader = reader;
        this.lookup = lookup;
        settings = new SettingsReader(reader, infra);
        own = new InstanceSettingsReader(settings, reader.findings());
    }

    /** The result is valid only if the findings have no errors. */
    SortedMap<ClusterName, DeclaredCluster> read(List<HostVariables> hosts, GroupGraph graph) {
        var members = new TreeMap<String, List<Identity>>();
        var addresses = new TreeMap<String, Value>();
        // First, so that an access rule with the name of one of these hosts gets the host's one address.
        var nodes = hosts.stream()
                .map(host -> Identity.isPostgresHost(host)
                        ? reader.addresses().resolved(host.name(), host.host(), Identity.ADDRESS_RULE)
                        : host.host())
                .collect(Collectors.toCollection(TreeSet::new));
        var virtualIps = new VirtualIps(reader.findings(), nodes);
        for (var host : hosts) {
            if (!Identity.isPostgresHost(host)) {
                continue;
            }
            var identity = Identity.of(host, graph, reader);
            UnsupportedKeys.check(host, reader);
            var sidecars = settings.read(host).settings().sidecars();
            identity.cluster()
                    .ifPresent(cluster ->
                            sidecars.virtualAddress().ifPresent(declared -> virtualIps.add(cluster, host, declared)));
            identity.address().ifPresent(address -> {
                refuseDuplicateAddress(host, address, addresses);
                sidecars.listen()
                        .filter(declared -> !declared.reaches(address))
                        .ifPresent(_ -> refuseUnreachableListen(host, address));
            });
            // Also collected under an invalid cluster name, so that the cluster's other errors are reported too.
            identity.cluster()
                    .map(ClusterName::value)
                    .or(() -> host.get("pg_cluster").map(Findings::shown))
                    .ifPresent(cluster -> members.computeIfAbsent(cluster, c -> new ArrayList<>())
                            .add(identity));
        }
        var clusters = new TreeMap<ClusterName, DeclaredCluster>();
        members.forEach((name, identities) ->
                cluster(name, identities).ifPresent(it -> clusters.put(it.spec().name(), it)));
        return SitePairs.joined(UpstreamReader.admitted(clusters), reader.findings());
    }

    private void refuseUnreachableListen(HostVariables host, NodeAddress address) {
        reader.findings()
                .error(
                        host.get("pg_listen").orElse(host.where()),
                        "pg_listen must include the host's address %s, which the other instances connect to; add ${ip} or use 0.0.0.0"
                                .formatted(address));
    }

    private void refuseDuplicateAddress(HostVariables host, NodeAddress address, Map<String, Value> seen) {
        var before = seen.putIfAbsent(InetAddress.ofLiteral(address.value()).getHostAddress(), host.where());
        if (before != null) {
            reader.findings()
                    .error(
                            host.where().path(),
                            host.where().line(),
                            host.host(),
                            "duplicate host: this address is also declared at " + before.path());
        }
    }

    private Optional<DeclaredCluster> cluster(String name, List<Identity> members) {
        if (members.size() > MAX_INSTANCES) {
            throw new ReadingBudget.Exceeded("a cluster may have at most %d instances; %s has %d"
                    .formatted(MAX_INSTANCES, name, members.size()));
        }
        refuseDuplicateSeq(name, members);
        var primary = primary(name, members);
        var tags = new TreeMap<String, Optional<InstanceTags>>();
        members.forEach(member -> tags.put(
                member.host().host(),
                new TagReader(reader)
                        .read(
                                member,
                                members,
                                settings.read(primary.orElse(member).host()).settings())));
        primary.ifPresent(leader -> members.forEach(member -> compareSettings(name, leader, member)));
        var upstreams = new UpstreamReader(reader);
        var upstream = primary.flatMap(leader -> upstreams.read(
                leader, members, settings.read(leader.host()).settings().port()));
        var ownPasswords = primary.map(leader -> new SystemPasswordReader(reader).of(leader.host()));
        var ldap = primary.map(leader -> new LdapPassword(reader, leader.host()));
        if (primary.isEmpty() || reader.findings().anyErrors()) {
            primary.ifPresent(leader -> new RestLogin(reader).readPassword(leader.host()));
            return Optional.empty();
        }
        var cluster = new ClusterName(name);
        var shared = own.ofCluster(primary.get().host());
        var instances = new ArrayList<InstanceSpec>();
        var variables = new TreeMap<InstanceId, SortedMap<String, YamlNode>>();
        for (var member : members) {
            var id = cluster.instance(member.seq().orElseThrow());
            instances.add(new InstanceSpec(
                    id,
                    member.address().orElseThrow(),
                    member.role().orElseThrow(),
                    Optional.ofNullable(tags.get(member.host().host())).flatMap(some -> some),
                    own.of(member.host(), shared)));
            variables.put(id, new VariableNodes(member.host().variables()));
        }
        var declared = settings.read(primary.get().host());
        reader.findings()
                .budget()
                .read(declared.passwords().size()
                        + declared.baselines().size()
                        + shared.parameters().size());
        var spec = new ClusterSpec(
                cluster,
                upstream.map(from ->
                                shared.withInterior(shared.databaseSettings().from(from)))
                        .orElse(shared),
                instances);
        var passwords = new TreeMap<>(declared.passwords());
        ldap.orElseThrow()
                .of(spec, members.stream().map(Identity::host).toList())
                .ifPresent(password -> passwords.put(LdapAccount.SECRET, password));
        return Optional.of(new DeclaredCluster(
                        spec,
                        passwords,
                        ownPasswords.orElseThrow(),
                        declared.backupSecrets(),
                        declared.baselines(),
                        variables,
                        Optional.empty()))
                .map(read -> withDefaults(read, primary.get(), members))
                .map(read -> new RestLogin(reader).addTo(read, primary.get().host()))
                .map(new AdoptedSettings(reader.findings(), primary.get().host())::addTo);
    }

    /** The durability mode depends on the members, so what depends on the mode is checked last. */
    private DeclaredCluster withDefaults(DeclaredCluster read, Identity primary, List<Identity> members) {
        var state = lookup.stateOf(read.spec().name());
        var isAdopted = lookup.purpose() == HostLookup.Purpose.ADOPT && !Declarations.exists(state);
        var cluster = isAdopted ? ChangedDefaults.asFound(read, state) : ChangedDefaults.applied(read, state);
        var spec = cluster.spec();
        if (spec.settings().rpoBytes() != 0 && ChangedDefaults.isDeclared(ChangedDefaults.DURABILITY, read, state)) {
            members.forEach(new TagReader(reader)::noteSyncTagsInAsyncMode);
        }
        new ZoneReader(reader).check(primary.host(), spec.settings(), spec.instances());
        SyncNotices.add(reader.findings(), primary.host(), spec.settings(), ChangedDefaults.members(read, state));
        return cluster;
    }

    private void refuseDuplicateSeq(String name, List<Identity> members) {
        var seen = new TreeMap<Integer, Identity>();
        for (var member : members) {
            member.seq().ifPresent(seq -> {
                var before = seen.putIfAbsent(seq, member);
                if (before != null) {
                    reader.findings()
                            .error(
                                    member.host().get("pg_seq").orElseThrow(),
                                    "pg_seq must be unique in its cluster; %s in %s is already used by %s"
                                            .formatted(seq, name, before.host().host()));
                }
            });
        }
    }

    private Optional<Identity> primary(String name, List<Identity> members) {
        var primaries = members.stream()
                .filter(member -> member.role()
                        .filter(role -> role == DeclaredRole.PRIMARY)
                        .isPresent())
                .toList();
        primaries.stream()
                .skip(1)
                .forEach(second -> reader.findings()
                        .error(
                                second.host().get("pg_role").orElseThrow(),
                                "a cluster must have exactly one instance with pg_role primary; %s already has %s"
                                        .formatted(
                                                name,
                                                primaries.getFirst().host().host())));
        // A host with an invalid role may be the missing primary.
        if (primaries.isEmpty()
                && members.stream().allMatch(member -> member.role().isPresent())) {
            var first = members.getFirst().host();
            reader.findings()
                    .error(
                            first.get("pg_cluster").orElseGet(first::where),
                            "a cluster must have exactly one instance with pg_role primary; %s has none"
                                    .formatted(name));
        }
        return primaries.stream().findFirst();
    }

    private void compareSettings(String name, Identity primary, Identity member) {
        var ofPrimary = settings.read(primary.host());
        var ofMember = settings.read(member.host());
        if (ofPrimary.equals(ofMember)) {
            return;
        }
        for (var field : InventoryKeys.all()) {
            if (!field.differs(ofPrimary.settings(), ofMember.settings())) {
                continue;
            }
            var at = member.host()
                    .get(field.name())
                    .orElseGet(() -> member.host().where());
            var who = "the primary of %s, %s, has a different value"
                    .formatted(name, primary.host().host());
            if (field.scope() == InventoryKey.Scope.SAME_ON_ALL_HOSTS) {
                reader.findings()
                        .error(
                                at.path(),
                                at.line(),
                                member.host()
                                        .get(field.name())
                                        .map(Findings::shown)
                                        .orElse(""),
                                "%s must be the same on all instances of a cluster; %s".formatted(field.name(), who));
            } else {
                reader.findings()
                        .adjusted(at, "%s is a cluster-wide setting: %s, which is used".formatted(field.name(), who));
            }
        }
    }
}
