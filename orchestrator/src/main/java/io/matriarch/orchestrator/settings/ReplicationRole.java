package io.matriarch.orchestrator.settings;

import io.matriarch.orchestrator.variable.HostVariables;
import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.spec.DatabaseSettings;
import java.util.List;

/** Reads {@code pg_replication_username}, the role with which members stream and clone. */
public final class ReplicationRole {

    public static final String KEY = "pg_replication_username";

    private static final String RULE =
            "the replication role's name must contain only letters, digits and _ - ., must not start with pg_, and must not be all or postgres";
    private static final List<String> TAKEN = List.of("all", "postgres", "public", "none");

    private ReplicationRole() {}

    /** The declared role, or the default. */
    static RoleName read(HostVariables host, TypedReader reader) {
        return host.get(KEY)
                .filter(value -> !TypedReader.isNull(value))
                .flatMap(value -> reader.named(value, RULE, ReplicationRole::named))
                .orElse(DatabaseSettings.DEFAULT_REPLICATOR);
    }

    private static RoleName named(String text) {
        if (!PoolerSpec.canBeNamed(text) || text.startsWith("pg_") || TAKEN.contains(text)) {
            throw new IllegalArgumentException(RULE);
        }
        return new RoleName(text);
    }
}
