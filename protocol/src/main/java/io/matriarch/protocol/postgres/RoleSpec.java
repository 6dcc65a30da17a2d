package io.matriarch.protocol.postgres;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.value.Withers;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A database role that the inventory declares ({@code pg_users}). Its password is no part of it: that lies in the secret
 * store, and {@code passwordRevision} counts how often it was changed.
 *
 * @param passwordRevision 0 when no password is declared
 * @param connectionLimit -1 for none
 * @param memberOf roles granted to it
 * @param details absent where none are declared
 */
@Withers
public record RoleSpec(
        RoleName name,
        int passwordRevision,
        boolean login,
        boolean superuser,
        boolean createDatabase,
        boolean createRole,
        boolean inherit,
        boolean replication,
        boolean bypassRowSecurity,
        int connectionLimit,
        List<RoleName> memberOf,
        Optional<String> comment,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RoleDetails> details)
        implements RoleSpecBuilder.With {

    public RoleSpec {
        memberOf = List.copyOf(memberOf);
    }

    /** One without details. */
    public RoleSpec(
            RoleName name,
            int passwordRevision,
            boolean login,
            boolean superuser,
            boolean createDatabase,
            boolean createRole,
            boolean inherit,
            boolean replication,
            boolean bypassRowSecurity,
            int connectionLimit,
            List<RoleName> memberOf,
            Optional<String> comment) {
        this(
                name,
                passwordRevision,
                login,
                superuser,
                createDatabase,
                createRole,
                inherit,
                replication,
                bypassRowSecurity,
                connectionLimit,
                memberOf,
                comment,
                Optional.empty());
    }

    /** The details, or their defaults. */
    public RoleDetails detailsOrNone() {
        return details.orElse(RoleDetails.NONE);
    }

    /** The same role with other details. */
    public RoleSpec mapDetails(UnaryOperator<RoleDetails> change) {
        return withDetails(details.map(change));
    }
}
