package io.matriarch.agent.catalog;

import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.RoleName;
import java.util.Optional;

/** Names read from PostgreSQL's catalogs, where users can create some that no inventory can declare, such as one with a line break. */
public final class CatalogNames {

    /** The prefix is reserved, so this equals no declared role. */
    private static final RoleName OTHER_ROLE = new RoleName("pg_undeclarable");

    private CatalogNames() {}

    /** For comparisons with declared roles, not for SQL. */
    static RoleName role(String name) {
        try {
            return new RoleName(name);
        } catch (IllegalArgumentException undeclarable) {
            return OTHER_ROLE;
        }
    }

    /** Empty for a name that cannot be declared. */
    public static Optional<DatabaseName> database(String name) {
        try {
            return Optional.of(new DatabaseName(name));
        } catch (IllegalArgumentException undeclarable) {
            return Optional.empty();
        }
    }
}
