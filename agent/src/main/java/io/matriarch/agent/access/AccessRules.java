package io.matriarch.agent.access;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.config.LdapPasswordFile;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.AccessRule;
import io.matriarch.protocol.postgres.AccessSpec;
import io.matriarch.protocol.postgres.PrivateNetworks;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.DefaultParameters;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.LdapAccount;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.SitePair;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * pg_hba.conf and pg_ident.conf: who may connect from where. The first line that matches decides.
 *
 * @param osUser the OS account that may log in as the superuser through the Unix socket
 * @param replicator the role with which members stream
 * @param declared the declared rules, which follow those that the cluster needs to work
 * @param instanceRole the present role of this instance
 * @param encrypted the members that may replicate over TLS only
 * @param others the method for users that no declared rule matches
 * @see <a href="https://www.postgresql.org/docs/15/auth-pg-hba-conf.html">pg_hba.conf</a>
 */
public record AccessRules(
        NodeAddress own,
        List<Member> members,
        String osUser,
        RoleName replicator,
        AccessSpec declared,
        InstanceRole instanceRole,
        List<NodeAddress> encrypted,
        String others) {

    /** The group of the roles that an import or a reversible upgrade has made. It exists only meanwhile. */
    public static final String LINK_GROUP = "matriarch_link";

    private static final String MAP = "matriarch";
    private static final String LOOPBACK = "127.0.0.0/8";

    public AccessRules {
        members = List.copyOf(members);
        encrypted = List.copyOf(encrypted);
    }

    /**
     * The facts that decide which rules apply on an instance.
     *
     * @param role its present role, which may differ from the declared one
     * @param offlineQuery whether it is tagged for slow queries, in any role
     */
    public record InstanceRole(DeclaredRole role, boolean offlineQuery) {

        static InstanceRole of(Member member, boolean primary) {
            var declared = member.declared()
                    .filter(role -> role != DeclaredRole.PRIMARY)
                    .orElse(DeclaredRole.REPLICA);
            return new InstanceRole(
                    primary ? DeclaredRole.PRIMARY : declared,
                    member.tags().filter(InstanceTags::offlineQuery).isPresent());
        }
    }

    /** The rules of an instance. */
    public static AccessRules of(ServerSettings settings, String osUser, boolean primary) {
        var self = Member.of(settings.instance(), settings.members())
                .orElseGet(() -> new Member(settings.instance(), settings.address()));
        return of(
                settings.cluster(),
                settings.address(),
                settings.members(),
                InstanceRole.of(self, primary),
                osUser,
                settings.members().stream()
                        .filter(member -> settings.cluster()
                                        .declared(NamedSetting.REPLICATION_SSLMODE)
                                        .isPresent()
                                || settings.tls()
                                        .filter(tls -> tls.demands(settings.instance(), member.instance()))
                                        .isPresent())
                        .map(Member::address)
                        .toList());
    }

    private static AccessRules of(
            ClusterSettings cluster,
            NodeAddress own,
            List<Member> members,
            InstanceRole instanceRole,
            String osUser,
            List<NodeAddress> encrypted) {
        return new AccessRules(
                own,
                members,
                osUser,
                cluster.databaseSettings().replicationRole(),
                withSidecars(cluster, withOtherSite(cluster)),
                instanceRole,
                encrypted,
                new DefaultParameters(cluster).arePigstys() ? "reject" : passwordMethod(cluster));
    }

    /**
     * The rules from which those of an instance's PgBouncer are derived.
     *
     * @param inherited the pg_hba.conf of an adopted server
     */
    public static RuleFiles files(
            ClusterSettings cluster, List<Member> members, Member self, boolean primary, Optional<String> inherited) {
        return files(cluster, members, self, primary, inherited, AcceptedRules.UNKNOWN);
    }

    private static RuleFiles files(
            ClusterSettings cluster,
            List<Member> members,
            Member self,
            boolean primary,
            Optional<String> inherited,
            AcceptedRules known) {
        var rules = of(cluster, self.address(), members, InstanceRole.of(self, primary), "", List.of())
                .inForce(known);
        var ofPooler = cluster.sidecars().pooler().flatMap(PoolerSpec::access).orElse(AccessSpec.NONE);
        return new RuleFiles(
                inherited.map(text -> rules.hbaText(text, true)).orElseGet(rules::hbaText),
                String.join("\n", inherited.map(rules::declaredAndInherited).orElseGet(rules::declaredRules)),
                String.join("\n", rules.ofPoolerClients(cluster, ofPooler)),
                List.copyOf(rules.memberNetworks()));
    }

    /** The networks that any member admits, as the primary or as a standby. */
    public static AdmittedNetworks admitted(
            ClusterSettings cluster, List<Member> members, Optional<String> inherited, AcceptedRules known) {
        var instances = members.stream()
                .collect(Collectors.toMap(
                        member -> InstanceRole.of(member, false),
                        member -> member,
                        (first, _) -> first,
                        LinkedHashMap::new))
                .values()
                .stream()
                .flatMap(member -> Stream.of(true, false)
                        .map(primary -> files(cluster, members, member, primary, inherited, known)));
        var otherSite = SitePair.of(cluster).stream().flatMap(pair -> pair.hosts().stream());
        return AdmittedNetworks.of(
                instances.toList(), otherSite.map(AccessRules::singleHost).toList());
    }

    /** The rule files of an agent's own instance. */
    public static RuleFiles files(
            AgentConfig config, boolean primary, Optional<String> inherited, AcceptedRules known) {
        var self = Member.of(config.instance(), config.members())
                .orElseGet(() -> new Member(config.instance(), config.address()));
        return files(config.settings(), config.members(), self, primary, inherited, known);
    }

    private static String passwordMethod(ClusterSettings cluster) {
        return cluster.value(NamedSetting.PASSWORD_METHOD).orElseThrow();
    }

    /** Where other users are rejected, the exporters and PgBouncer's auth_query still have to log in. */
    private static AccessSpec withSidecars(ClusterSettings cluster, AccessSpec declared) {
        if (!new DefaultParameters(cluster).arePigstys()) {
            return declared;
        }
        var users = Stream.concat(Stream.of(MetricsSpec.ROLE.name()), cluster.poolerAuthUsers().values().stream())
                .distinct()
                .map(role -> Quoting.identifier(role.value()))
                .collect(Collectors.joining(","));
        var method = passwordMethod(cluster);
        return declared.and(new AccessRule(
                "The sidecars.",
                AccessRule.Scope.EVERYWHERE,
                List.of(new AccessRule.Line("local", "all", users, Optional.empty(), method))));
    }

    private static AccessSpec withOtherSite(ClusterSettings cluster) {
        var declared = cluster.databaseSettings().access().orElse(AccessSpec.NONE);
        var lines = ofOtherSite(
                cluster,
                "replication,all",
                cluster.databaseSettings().replicationRole().value());
        return lines.isEmpty()
                ? declared
                : declared.and(new AccessRule("The other site.", AccessRule.Scope.EVERYWHERE, lines));
    }

    private static List<AccessRule.Line> ofOtherSite(ClusterSettings cluster, String databases, String users) {
        var type = cluster.value(NamedSetting.UPSTREAM_SSLMODE).orElseThrow().isEncrypted() ? "hostssl" : "host";
        var method = users.equals("all") ? passwordMethod(cluster) : "scram-sha-256";
        return SitePair.of(cluster).stream()
                .flatMap(pair -> pair.hosts().stream())
                .map(host -> new AccessRule.Line(type, databases, users, Optional.of(singleHost(host)), method))
                .toList();
    }

    /** These rules, or the last accepted ones if PostgreSQL has rejected these. */
    public AccessRules inForce(AcceptedRules known) {
        return known.rejected().equals(Optional.of(declared))
                ? known.accepted().map(this::withDeclared).orElseGet(this::closed)
                : this;
    }

    private AccessRules withDeclared(AccessSpec other) {
        return new AccessRules(own, members, osUser, replicator, other, instanceRole, encrypted, others);
    }

    /**
     * These rules in a form that PostgreSQL is certain to accept. A line that it may have rejected becomes a reject
     * line for all clients that it could match.
     */
    public AccessRules closed() {
        var plain = declared.rules().stream()
                .map(rule -> new AccessRule(
                        rule.title(),
                        rule.scope(),
                        rule.lines().stream().map(AccessRules::closed).toList()));
        return withDeclared(new AccessSpec(plain.toList(), declared.exhaustive()));
    }

    private static AccessRule.Line closed(AccessRule.Line line) {
        var hasPlainNames = (line.users() + line.databases()).matches("[^@/]*");
        var hasPlainType = !line.type().equals("hostgssenc");
        return hasPlainNames
                        && hasPlainType
                        && line.method().matches("scram-sha-256|md5|password|reject|trust|ident|peer")
                ? line
                : new AccessRule.Line(
                        hasPlainType ? line.type() : "host",
                        hasPlainNames ? line.databases() : "all",
                        hasPlainNames ? line.users() : "all",
                        line.address(),
                        "reject");
    }

    /** The text of pg_hba.conf. */
    public String hbaText() {
        var rules = new ArrayList<String>();
        rules.add("# Written by Matriarch; changes made here are lost.");
        rules.add("# The superuser: the agent only, from this node only.");
        rules.add(rule("local", "all", Configuration.SUPERUSER, "", "peer map=" + MAP));
        ownNetworks()
                .forEach(network -> rules.add(rule("host", "all", Configuration.SUPERUSER, network, "scram-sha-256")));
        rules.add(rule("host", "all", Configuration.SUPERUSER, "all", "reject"));
        rules.add("# The members, and declared standbys of the cluster: to stream, to clone and to rewind.");
        memberNetworks().forEach(network -> rules.addAll(ofMember(network)));
        declared.rules().stream()
                .filter(this::applies)
                .flatMap(one -> one.lines().stream())
                .filter(this::isOfStandbys)
                .forEach(line -> rules.addAll(rules(line)));
        rules.add(rule("host", "replication,all", replicator.value(), "all", "reject"));
        rules.addAll(declaredRules());
        rules.add(others.equals("reject") ? "# No other user." : "# Everybody else, with a password.");
        rules.add(rule("local", "all", "all", "", others));
        // HAProxy and PgBouncer connect from the members' addresses on behalf of their clients.
        var networks = declared.exhaustive() ? memberNetworks() : withPassword(members);
        networks.forEach(network -> rules.add(rule("host", "all", "all", network, others)));
        return String.join("\n", rules) + "\n";
    }

    /**
     * The text of pg_hba.conf for an adopted server. Its own rules stay unless exhaustive ones are declared, so the
     * same clients are admitted as before.
     *
     * @param pools whether PgBouncer connects on behalf of clients
     */
    public String hbaText(String inherited, boolean pools) {
        var theirs = declaredAndInherited(inherited);
        var rules = new ArrayList<String>();
        rules.add("# Written by Matriarch; changes made here are lost.");
        if (!trustsLocalSuperuser(theirs)) {
            rules.add("# The agent.");
            rules.add(rule("local", "all", Configuration.SUPERUSER, "", "peer map=" + MAP));
        }
        rules.add("# The members: to stream, to clone and to rewind.");
        memberNetworks().forEach(network -> rules.addAll(ofMember(network)));
        rules.addAll(theirs);
        if (pools && !others.equals("reject")) {
            rules.add("# PgBouncer.");
            memberNetworks().forEach(network -> rules.add(rule("host", "all", "all", network, "md5")));
        }
        return String.join("\n", rules) + "\n";
    }

    private List<String> declaredAndInherited(String inherited) {
        var rules = declaredRules();
        if (!declared.exhaustive()) {
            rules.add("# As they were when the cluster was adopted.");
            rules.addAll(inherited.lines().toList());
        }
        return rules;
    }

    /** If so, the agent needs no rule, and adding one would lock out other OS users that connect as the superuser. */
    private static boolean trustsLocalSuperuser(List<String> rules) {
        return rules.stream()
                .map(String::strip)
                .filter(line -> line.startsWith("local") && !line.matches("local\\s+replication\\s.*"))
                .findFirst()
                .filter(line -> line.matches("local\\s+all\\s+(all|postgres)\\s+trust\\b.*"))
                .isPresent();
    }

    private List<String> declaredRules() {
        var rules = new ArrayList<String>();
        declared.rules().stream().filter(this::applies).forEach(one -> {
            // A backslash at its end would continue the comment on the line of the first rule.
            rules.add("# " + (one.title().isEmpty() ? "Declared." : one.title().replaceFirst("\\\\+$", "")));
            one.lines().forEach(line -> rules.addAll(rules(line)));
        });
        return rules;
    }

    /** A declared rule for a wider network must not let a member in without TLS. */
    private List<String> ofMember(String network) {
        var demandsTls = network.equals(LOOPBACK)
                ? !members.isEmpty() && encrypted.size() == members.size()
                : encrypted.stream().map(AccessRules::singleHost).anyMatch(network::equals);
        var role = replicator.value();
        var links = rule(demandsTls ? "hostssl" : "host", "all", "+" + LINK_GROUP, network, "scram-sha-256");
        return demandsTls
                ? List.of(
                        rule("hostssl", "replication,all", role, network, "scram-sha-256"),
                        rule("hostnossl", "replication,all", role, network, "reject"),
                        links)
                : List.of(rule("host", "replication,all", role, network, "scram-sha-256"), links);
    }

    private List<String> rules(AccessRule.Line line) {
        var method = line.method() + (LdapAccount.isUsedBy(line) ? " @" + LdapPasswordFile.NAME : "");
        return networks(line).stream()
                .map(network -> rule(line.type(), line.databases(), line.users(), network, method))
                .toList();
    }

    /**
     * A standby outside the cluster needs a rule that names the replication role and demands a password. A rule for all
     * users does not admit that role.
     */
    private boolean isOfStandbys(AccessRule.Line line) {
        return line.users().equals(replicator.value())
                && line.address().isPresent()
                && line.method().startsWith("scram-sha-256");
    }

    /**
     * PgBouncer's file until the first {@code apply} after an upgrade from Matriarch 0.4.0. It admits every role from a
     * member's address.
     *
     * @param console the user with which the agent logs in to PgBouncer's console, from this node only
     */
    public static String ofPooler(AgentConfig config, AccessSpec declared, boolean leads, String console) {
        var access = of(ServerSettings.of(config), "", leads);
        var method = passwordMethod(config.settings());
        var rules = new ArrayList<String>();
        rules.add("# Written by Matriarch; changes made here are lost.");
        rules.add(rule("local", "all", console, "", "trust"));
        rules.add(rule("host", "all", console, "0.0.0.0/0", "reject"));
        rules.add(rule("host", "all", console, "::/0", "reject"));
        access.memberNetworks().forEach(network -> rules.add(rule("host", "all", "all", network, method)));
        rules.addAll(access.ofPoolerClients(config.settings(), declared));
        return String.join("\n", rules) + "\n";
    }

    private List<String> ofPoolerClients(ClusterSettings cluster, AccessSpec ofPooler) {
        var rules = new ArrayList<String>();
        ofPooler.rules().stream()
                .filter(this::applies)
                .flatMap(one -> one.lines().stream())
                .forEach(line -> rules.addAll(rules(line)));
        if (cluster.value(NamedSetting.SITE_FORWARD).orElseThrow()) {
            ofOtherSite(cluster, "all", "all").forEach(line -> rules.addAll(rules(line)));
        }
        if (!ofPooler.exhaustive()) {
            PrivateNetworks.ALL.forEach(
                    network -> rules.add(rule("host", "all", "all", network, passwordMethod(cluster))));
        }
        return rules;
    }

    /**
     * The networks from which users may log in with a password: private networks, and the members, for their HAProxy
     * and PgBouncer.
     */
    private static List<String> withPassword(List<Member> members) {
        return Stream.concat(PrivateNetworks.ALL.stream(), members.stream().map(member -> singleHost(member.address())))
                .toList();
    }

    /** The text of pg_ident.conf. The server's account may log in as the superuser, and so may the agent's, which is root if it is another. */
    public String identText(String agentUser) {
        return "# Written by Matriarch; changes made here are lost.\n"
                + Stream.of(osUser, agentUser)
                        .distinct()
                        .map(user ->
                                "%s \"%s\" %s\n".formatted(MAP, user.replace("\"", "\"\""), Configuration.SUPERUSER))
                        .collect(Collectors.joining());
    }

    private boolean applies(AccessRule rule) {
        return switch (rule.scope()) {
            case EVERYWHERE -> true;
            case ON_THE_PRIMARY -> instanceRole.role() == DeclaredRole.PRIMARY;
            case ON_REPLICAS -> instanceRole.role() == DeclaredRole.REPLICA;
            case ON_OFFLINE_INSTANCES -> instanceRole.role() == DeclaredRole.OFFLINE || instanceRole.offlineQuery();
            case ON_DELAYED_INSTANCES -> instanceRole.role() == DeclaredRole.DELAYED;
        };
    }

    private Collection<String> networks(AccessRule.Line line) {
        return line.address()
                .map(address -> address.equals(AccessRule.Line.MEMBERS) ? memberNetworks() : List.of(address))
                .orElse(List.of(""));
    }

    private Set<String> ownNetworks() {
        var networks = new LinkedHashSet<String>();
        networks.add(singleHost(own));
        if (isLoopback(own)) {
            networks.add("127.0.0.1/32");
        }
        return networks;
    }

    /**
     * A process that does not bind its end of a connection to a loopback address comes from 127.0.0.1, whatever its
     * node's address is.
     */
    private Set<String> memberNetworks() {
        var networks = new LinkedHashSet<String>();
        networks.add(singleHost(own));
        members.forEach(member -> networks.add(singleHost(member.address())));
        if (networks.stream().anyMatch(network -> network.startsWith("127."))) {
            networks.add(LOOPBACK);
        }
        return networks;
    }

    private static String rule(String type, String databases, String user, String network, String method) {
        return "%-5s %-15s %-10s %-18s %s".formatted(type, databases, user, network, method);
    }

    private static String singleHost(NodeAddress address) {
        return address.value() + (InetAddress.ofLiteral(address.value()) instanceof Inet6Address ? "/128" : "/32");
    }

    static boolean isLoopback(NodeAddress address) {
        return InetAddress.ofLiteral(address.value()).isLoopbackAddress();
    }
}
