package io.matriarch.agent.system;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The settings that Matriarch's own sessions rely on. Given at login, they override postgresql.conf, ALTER SYSTEM, ALTER DATABASE and ALTER
 * ROLE.
 */
public final class AgentSession {

    /** As libpq's {@code options}, for any role. */
    public static final String OPTIONS = options(List.of(
            "default_transaction_isolation=read\\ committed",
            "default_transaction_read_only=off",
            "default_transaction_deferrable=off",
            "statement_timeout=0",
            "lock_timeout=0",
            "idle_in_transaction_session_timeout=0",
            "idle_session_timeout=0",
            "role=none",
            "standard_conforming_strings=on",
            "transform_null_equals=off",
            "quote_all_identifiers=off",
            "exit_on_error=off",
            "local_preload_libraries=",
            "jit=off"));

    private AgentSession() {}

    private static String options(List<String> settings) {
        return settings.stream().map(setting -> "-c " + setting).collect(Collectors.joining(" "));
    }
}
