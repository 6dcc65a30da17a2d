package io.matriarch.agent.access;

import io.matriarch.agent.catalog.RolePlanner;
import io.matriarch.protocol.postgres.RoleSpec;
import io.matriarch.protocol.sidecar.PoolerSpec.PooledUser;
import io.matriarch.protocol.spec.ClusterSettings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The roles that can use PgBouncer, as the local server has them. An {@code apply} reaches PgBouncer before it reaches the catalog, and must
 * not lock out a role that it has just declared. So the catalog contradicts a declaration only once it was read twice under it.
 *
 * @param mark {@link ClusterSettings#databaseObjectsDigest} at the reading
 * @param settled whether the reading before had the same mark
 * @param otherPassword the declared roles that do not have their declared password, or do not exist
 */
public record RoleCatalog(String mark, boolean settled, List<PooledRole> roles, List<String> otherPassword) {

    /** Of a server that was never asked. */
    public static final RoleCatalog UNKNOWN = new RoleCatalog("", false, List.of(), List.of());

    public RoleCatalog {
        roles = List.copyOf(roles);
        otherPassword = List.copyOf(otherPassword);
    }

    /** For the pooler of a member whose replay is far behind the primary that it connects to. */
    RoleCatalog outdated() {
        var unlocked = roles.stream().map(role -> new PooledRole(role.name(), role.groups(), false, List.of()));
        return new RoleCatalog(mark, false, unlocked.toList(), List.of());
    }

    /** Whether the next reading may unlock a role, or contradict a declaration for the first time. */
    boolean needsReadingSoon() {
        return !settled || !otherPassword.isEmpty() || roles.stream().anyMatch(PooledRole::locked);
    }

    /** The roles whose passwords are in PgBouncer's own file. */
    static SortedSet<String> declaredUsers(ClusterSettings settings) {
        var names = new TreeSet<String>();
        settings.sidecars().pooler().stream()
                .flatMap(pooler -> pooler.users().stream())
                .map(PooledUser::name)
                .forEach(name -> names.add(name.value()));
        settings.poolerAuthUsers().values().forEach(name -> names.add(name.value()));
        return names;
    }

    /** Every role that is known to be able to use PgBouncer. */
    List<PooledRole> rolesOf(ClusterSettings settings) {
        var found = new TreeMap<String, PooledRole>();
        roles.forEach(role -> found.put(role.name(), role));
        var specs = specs(settings);
        var isCurrent = settled && mark.equals(settings.databaseObjectsDigest());
        var changed = new TreeSet<>(isCurrent ? otherPassword : List.<String>of());
        var all = new ArrayList<PooledRole>();
        for (var name : declaredUsers(settings)) {
            var live = found.getOrDefault(name, PooledRole.named(name));
            var groups = isCurrent ? live.groups() : withDeclaredGroups(live, specs);
            var spec = specs.get(name);
            var locked = live.locked() || changed.contains(name) || (spec != null && isLocked(spec));
            all.add(new PooledRole(name, groups, locked, isCurrent ? live.closed() : List.of()));
            found.remove(name);
        }
        if (!settings.poolerAuthUsers().isEmpty()) {
            all.addAll(found.values());
        }
        return all;
    }

    static Map<String, RoleSpec> specs(ClusterSettings settings) {
        var specs = new TreeMap<String, RoleSpec>();
        settings.allRoles().forEach(spec -> specs.put(spec.name().value(), spec));
        return specs;
    }

    static boolean isLocked(RoleSpec spec) {
        return !spec.login() || (spec.connectionLimit() == 0 && !spec.superuser());
    }

    static List<String> withDeclaredGroups(PooledRole role, Map<String, RoleSpec> specs) {
        var groups = new TreeSet<>(role.groups());
        var next = new ArrayDeque<>(groups);
        next.add(role.name());
        while (!next.isEmpty()) {
            var name = next.remove();
            Stream.concat(
                            Stream.ofNullable(specs.get(name)).flatMap(spec -> spec.memberOf().stream()),
                            RolePlanner.BUILT_IN.entrySet().stream()
                                    .filter(builtIn -> builtIn.getKey().value().equals(name))
                                    .flatMap(builtIn -> builtIn.getValue().stream()))
                    .filter(group -> groups.add(group.value()))
                    .forEach(group -> next.add(group.value()));
        }
        return List.copyOf(groups);
    }
}
