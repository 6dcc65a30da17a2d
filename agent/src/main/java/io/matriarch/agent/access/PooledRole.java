package io.matriarch.agent.access;

import java.util.List;

/**
 * What decides about the logins of a role.
 *
 * @param name empty for any role that nothing names
 * @param groups every role that it is a member of, also indirectly
 * @param locked whether PostgreSQL refuses it, or its declared password, whatever the rules say
 * @param closed the pooled databases that it may not connect to
 */
public record PooledRole(String name, List<String> groups, boolean locked, List<String> closed) {

    static final PooledRole OTHER = named("");

    public PooledRole {
        groups = List.copyOf(groups);
        closed = List.copyOf(closed);
    }

    public static PooledRole named(String name) {
        return new PooledRole(name, List.of(), false, List.of());
    }

    static PooledRole memberOf(String group) {
        return new PooledRole("", List.of(group), false, List.of());
    }

    boolean isMemberOf(String group) {
        return !group.isEmpty() && (name.equals(group) || groups.contains(group));
    }

    /** Its name in messages. */
    String label() {
        if (!name.isEmpty()) {
            return name;
        }
        return groups.isEmpty() ? "undeclared roles" : "undeclared members of " + groups.getFirst();
    }
}
