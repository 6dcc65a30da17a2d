package io.matriarch.agent.access;

import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.spec.ClusterSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The roles that get past a rule while {@link PoolerHba} is not in force, and so lose access once it is. */
public final class LostAccess {

    /** The name of the condition's value. */
    public static final String ROLES = "roles";

    private static final int MOST_NAMES = 50;

    private LostAccess() {}

    /** Their names for a message, each with what it loses if that is not everything. */
    public static SortedSet<String> of(RuleFiles files, ClusterSettings settings, RoleCatalog catalog) {
        var lost = new TreeSet<String>();
        if (settings.sidecars().pooler().isEmpty()) {
            return lost;
        }
        var rules = new InstanceRules(files, settings);
        for (var role : roles(rules, catalog)) {
            // PostgreSQL itself refuses those once their pools are cold.
            var open = new PooledRole(role.name(), role.groups(), false, List.of());
            for (var login : role.locked() ? List.<PooledLogin>of() : rules.loginsOf(open)) {
                if (rules.isPooled(login.database()) && login.worksOnSocket()) {
                    describe(rules, login, lost);
                }
            }
        }
        return lost;
    }

    private static void describe(InstanceRules rules, PooledLogin login, SortedSet<String> into) {
        var who = login.role().label() + (login.database().isEmpty() ? "" : " in " + login.database());
        var members = rules.members.values();
        if (members.stream().anyMatch(member -> !login.isAdmitted(member, false))) {
            var keepsTls = members.stream().allMatch(member -> login.isAdmitted(member, true));
            into.add(who + (keepsTls ? " without TLS" : ""));
        } else if (members.stream().anyMatch(member -> !login.isAdmitted(member, true))) {
            into.add(who + " with TLS");
        } else if (!login.isTrusted(rules.self())
                && login.pooler().stream()
                        .anyMatch(line -> !line.isLocal() && line.method().equals(HbaLine.TRUST))) {
            into.add(who + " without a password");
        }
    }

    /** Without a reading of the catalog, undeclared roles are known only by the rules that name them. */
    static List<PooledRole> roles(InstanceRules rules, RoleCatalog catalog) {
        var roles = new ArrayList<>(catalog.rolesOf(rules.settings));
        if (catalog.equals(RoleCatalog.UNKNOWN)
                && !rules.settings.poolerAuthUsers().isEmpty()) {
            var declared = RoleCatalog.specs(rules.settings).keySet();
            Stream.concat(rules.namedRoles(), Stream.of(PooledRole.OTHER))
                    .filter(role -> !declared.contains(role.name()))
                    .forEach(roles::add);
        }
        return roles;
    }

    public static String list(Collection<String> names) {
        var first = String.join(", ", names.stream().limit(MOST_NAMES).toList());
        return names.size() > MOST_NAMES ? "%s and %d more".formatted(first, names.size() - MOST_NAMES) : first;
    }

    public static Condition condition(Collection<String> roles) {
        return Condition.of(
                        Condition.Code.ACCESS_RULE_BYPASSED,
                        "PgBouncer admits logins that the access rules refuse, until the next apply: " + list(roles))
                .with(ROLES, list(roles));
    }
}
