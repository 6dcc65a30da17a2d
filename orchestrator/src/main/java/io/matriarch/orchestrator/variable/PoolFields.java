package io.matriarch.orchestrator.variable;

import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.sidecar.PoolMode;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.PoolerSpec.PooledDatabase;
import io.matriarch.protocol.sidecar.PoolerSpec.PooledUser;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the PgBouncer fields of a user or a database. */
public final class PoolFields {

    public static final List<String> OF_USERS = List.of("pgbouncer", "pool_mode", "pool_connlimit");

    /** Includes the field names of older versions of Pigsty. */
    public static final List<String> OF_DATABASES = List.of(
            "pgbouncer",
            "pool_mode",
            "pool_size",
            "pool_size_min",
            "pool_reserve",
            "pool_size_reserve",
            "pool_connlimit",
            "pool_max_db_conn",
            "pool_auth_user");

    private static final String MODE_RULE = "the pool mode must be transaction, session or statement";

    private static final String CONSOLE = "pgbouncer";

    /** The limit of PgBouncer 1.18, in which a double quote counts twice. */
    private static final int LONGEST_PASSWORD_BYTES = 2047;

    private final TypedReader reader;
    private final RecordFields fields;

    public PoolFields(TypedReader reader, RecordFields fields) {
        this.reader = reader;
        this.fields = fields;
    }

    /** Empty if PgBouncer does not serve the database. */
    public Optional<PooledUser> user(RoleName name, Secret password) {
        var user = new PooledUser(name, mode(), number("pool_connlimit"));
        return isPooled(user.mode().isEmpty() && user.most().isEmpty() ? "" : name.value())
                        && canHold(reader, fields.value(), password)
                ? Optional.of(user)
                : Optional.empty();
    }

    /**
     * Empty if PgBouncer does not serve the database.
     *
     * @param users the roles that may use PgBouncer, and so may be its {@code auth_user}
     */
    public Optional<PooledDatabase> database(DatabaseName name, List<RoleName> users) {
        var database = new PooledDatabase(
                name,
                mode(),
                number("pool_size"),
                number("pool_size_min"),
                number("pool_reserve", "pool_size_reserve"),
                number("pool_connlimit", "pool_max_db_conn"),
                fields.given("pool_auth_user").flatMap(at -> authUser(at, users)));
        if (name.value().equals(CONSOLE) && fields.flag("pgbouncer", true)) {
            reader.findings()
                    .adjusted(
                            fields.value(),
                            "PgBouncer reserves this name; the database is not available through PgBouncer");
            return Optional.empty();
        }
        return isPooled(name.value()) ? Optional.of(database) : Optional.empty();
    }

    /** PgBouncer stops reading its auth_file at a password that is too long, and so loses the users after it. */
    public static boolean canHold(TypedReader reader, Value at, Secret password) {
        var fits = password.value().replace("\"", "\"\"").getBytes(StandardCharsets.UTF_8).length
                <= LONGEST_PASSWORD_BYTES;
        if (!fits) {
            reader.findings()
                    .adjusted(
                            at,
                            "PgBouncer supports passwords of up to %d bytes; this role cannot connect through PgBouncer"
                                    .formatted(LONGEST_PASSWORD_BYTES));
        }
        return fits;
    }

    private Optional<RoleName> authUser(Value at, List<RoleName> users) {
        var rule = "pool_auth_user must be a role in pg_users with a plain-text password and access to PgBouncer";
        return reader.named(at, rule, RoleName::new)
                .flatMap(name -> users.contains(name) ? Optional.of(name) : reader.refuse(at, rule));
    }

    /** @param named the name that would start a line in pgbouncer.ini; empty if there is no such line */
    private boolean isPooled(String named) {
        if (!fields.flag("pgbouncer", true)) {
            return false;
        }
        var possible = named.isEmpty() || PoolerSpec.canBeNamed(named);
        if (!possible) {
            reader.findings()
                    .adjusted(
                            fields.value(),
                            "PgBouncer supports only names of letters, digits and _ . -; this one is not available through PgBouncer");
        }
        return possible;
    }

    private Optional<PoolMode> mode() {
        return fields.get("pool_mode").flatMap(at -> mode(reader, at));
    }

    static Optional<PoolMode> mode(TypedReader reader, Value at) {
        return reader.named(at, MODE_RULE, text -> PoolMode.valueOf(text.toUpperCase(Locale.ROOT)));
    }

    /** The first of these fields that is set; -1 means PgBouncer's default. */
    private Optional<Integer> number(String... names) {
        return Stream.of(names)
                .flatMap(name -> fields.get(name).stream())
                .findFirst()
                .flatMap(at -> reader.integer(
                        at, -1, 100_000, "must be a number of connections up to 100000, or -1 for the default"))
                .filter(number -> number >= 0)
                .map(Math::toIntExact);
    }
}
