package io.matriarch.orchestrator.settings;

import io.matriarch.orchestrator.variable.HostVariables;
import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.orchestrator.variable.Value;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.RoleSpec;
import io.matriarch.protocol.sidecar.MetricsSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The admin role or the monitoring role. Pigsty creates both in every cluster, so their names and passwords have their
 * own keys.
 *
 * @param defaults the role's attributes, unless a list of roles declares it
 */
public record KnownAccount(RoleSpec defaults, Value password) {

    /** The variables that are read here. */
    public static final List<String> KEYS =
            List.of("pg_admin_username", "pg_admin_password", "pg_monitor_username", "pg_monitor_password");

    /** The accounts whose passwords are declared. */
    public static List<KnownAccount> of(HostVariables host, TypedReader reader) {
        return Stream.of(
                        read(host, reader, "pg_admin", administrator()),
                        read(host, reader, "pg_monitor", MetricsSpec.ROLE))
                .flatMap(Optional::stream)
                .toList();
    }

    /** The names of both, whether or not their passwords are declared. */
    public static List<String> names(HostVariables host) {
        return List.of(
                host.get("pg_admin_username")
                        .flatMap(Value::text)
                        .orElse(administrator().name().value()),
                host.get("pg_monitor_username")
                        .flatMap(Value::text)
                        .orElse(MetricsSpec.ROLE.name().value()));
    }

    private static RoleSpec administrator() {
        return new RoleSpec(
                new RoleName("dbuser_dba"),
                1,
                true,
                true,
                false,
                false,
                true,
                false,
                false,
                -1,
                List.of(new RoleName("dbrole_admin")),
                Optional.empty());
    }

    private static Optional<KnownAccount> read(
            HostVariables host, TypedReader reader, String prefix, RoleSpec defaults) {
        var role = host.get(prefix + "_username")
                .flatMap(at -> reader.named(at, RoleReader.NAME_RULE, RoleName::new))
                .map(defaults::withName)
                .orElse(defaults);
        return host.get(prefix + "_password")
                .filter(at -> !TypedReader.isNull(at) && !RoleReader.SYSTEM_ROLES.contains(role.name()))
                .map(at -> new KnownAccount(role, at));
    }
}
