package io.matriarch.protocol.sidecar;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.AccessSpec;
import io.matriarch.protocol.value.Withers;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * PgBouncer on each node of a cluster.
 *
 * @param port of the PgBouncer that connects to its own node's PostgreSQL ({@code pgbouncer_port})
 * @param mode where neither database nor role has one of its own ({@code pgbouncer_poolmode})
 * @param databases those that can be reached through it
 * @param users those that may use it
 * @param access its access rules, if declared ({@code pgb_hba_rules})
 * @param encryption between clients and it, where that is declared ({@code pgbouncer_sslmode})
 */
@Withers
public record PoolerSpec(
        int port,
        PoolMode mode,
        List<PooledDatabase> databases,
        List<PooledUser> users,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<AccessSpec> access,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Encryption> encryption)
        implements PoolerSpecBuilder.With {

    public static final int DEFAULT_PORT = 6432;

    public PoolerSpec {
        databases = List.copyOf(databases);
        users = List.copyOf(users);
    }

    /** One that private networks may use with a password. */
    public PoolerSpec(int port, PoolMode mode, List<PooledDatabase> databases, List<PooledUser> users) {
        this(port, mode, databases, users, Optional.empty(), Optional.empty());
    }

    /** The same with these access rules. */
    public PoolerSpec withAccess(AccessSpec declared) {
        return withAccess(Optional.of(declared).filter(some -> !some.equals(AccessSpec.NONE)));
    }

    /** Whether some client keeps its server connection until it disconnects. */
    public boolean hasSessionPools() {
        return modes().anyMatch(PoolMode.SESSION::equals);
    }

    /** Whether some client gives its server connection back after each transaction or statement. */
    public boolean hasTransactionPools() {
        return !modes().allMatch(PoolMode.SESSION::equals);
    }

    private Stream<PoolMode> modes() {
        return Stream.of(
                        Stream.of(Optional.of(mode)),
                        databases.stream().map(PooledDatabase::mode),
                        users.stream().map(PooledUser::mode))
                .flatMap(declared -> declared.flatMap(Optional::stream));
    }

    /**
     * The port of the PgBouncer that connects to the current primary. Its clients stay connected through a change of
     * primary.
     */
    public int leaderPort() {
        return port + 1;
    }

    /** Whether a name can stand in the pooler's configuration, which knows no way to quote one. */
    public static boolean canBeNamed(String name) {
        return name.matches("[A-Za-z0-9_.-]+");
    }

    /** Whether clients encrypt. */
    public enum Encryption {
        /** None, although the cluster uses TLS. */
        @JsonProperty("disabled")
        DISABLED,
        /** TLS is optional. */
        @JsonProperty("offered")
        OFFERED,
        /** TLS is required of all network clients. */
        @JsonProperty("required")
        REQUIRED
    }

    /**
     * A database behind the pooler; what is absent is the pooler's default.
     *
     * @param size connections to PostgreSQL, for each role ({@code pool_size})
     * @param least of them that are kept open ({@code pool_size_min})
     * @param reserve more of them for when clients have waited for a while ({@code pool_reserve})
     * @param most connections to PostgreSQL, of all roles together ({@code pool_connlimit})
     * @param asker the role with which PgBouncer looks up the passwords of undeclared roles; absent if those may not
     *     use it ({@code pgbouncer_auth_query}, {@code pool_auth_user})
     */
    @Withers
    public record PooledDatabase(
            DatabaseName name,
            Optional<PoolMode> mode,
            Optional<Integer> size,
            Optional<Integer> least,
            Optional<Integer> reserve,
            Optional<Integer> most,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RoleName> asker)
            implements PoolerSpecPooledDatabaseBuilder.With {

        /** A database with the pooler's defaults. */
        public static PooledDatabase of(DatabaseName name) {
            return new PooledDatabase(
                    name,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());
        }

        public PooledDatabase sized(int otherSize, int otherReserve) {
            return with().size(Optional.of(otherSize))
                    .reserve(Optional.of(otherReserve))
                    .build();
        }
    }

    /**
     * A role that may use the pooler; what is absent is the pooler's default.
     *
     * @param most connections to PostgreSQL ({@code pool_connlimit})
     */
    public record PooledUser(RoleName name, Optional<PoolMode> mode, Optional<Integer> most) {}
}
