package io.matriarch.protocol.postgres;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.RoleName;
import java.util.List;
import java.util.Optional;

/**
 * A database that the inventory declares ({@code pg_databases}).
 *
 * @param owner the superuser when absent
 * @param connectionLimit -1 for none
 * @param revokeConnect whether only its owner and roles with a grant may connect
 * @param details absent where none are declared
 */
public record DatabaseSpec(
        DatabaseName name,
        Optional<RoleName> owner,
        Optional<String> template,
        Optional<String> encoding,
        Optional<String> locale,
        int connectionLimit,
        boolean revokeConnect,
        List<String> schemas,
        List<String> extensions,
        Optional<String> comment,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<DatabaseDetails> details) {

    public DatabaseSpec {
        schemas = List.copyOf(schemas);
        extensions = List.copyOf(extensions);
    }

    /** The details, or their defaults. */
    public DatabaseDetails detailsOrNone() {
        return details.orElse(DatabaseDetails.NONE);
    }
}
