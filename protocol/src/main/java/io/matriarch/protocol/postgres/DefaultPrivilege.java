package io.matriarch.protocol.postgres;

import io.matriarch.protocol.id.RoleName;
import java.util.List;

/**
 * A role's privileges on objects that are created later ({@code pg_default_privileges}).
 *
 * @param privileges words of SQL, such as {@code SELECT}
 */
public record DefaultPrivilege(List<String> privileges, Objects objects, RoleName grantee) {

    /** Kinds of objects that have default privileges. */
    public enum Objects {
        SCHEMAS,
        TABLES,
        SEQUENCES,
        FUNCTIONS,
        TYPES
    }

    public DefaultPrivilege {
        privileges = List.copyOf(privileges);
    }
}
