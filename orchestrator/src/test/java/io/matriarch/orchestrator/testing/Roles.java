package io.matriarch.orchestrator.testing;

import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.RoleSpec;
import java.util.List;
import java.util.Optional;

/** Declared roles for tests. */
public final class Roles {

    private Roles() {}

    /** A role that may log in, with PostgreSQL's defaults for the rest. */
    public static RoleSpec login(RoleName name, int passwordRevision) {
        return new RoleSpec(
                name, passwordRevision, true, false, false, false, true, false, false, -1, List.of(), Optional.empty());
    }
}
