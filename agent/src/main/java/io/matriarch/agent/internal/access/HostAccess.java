package io.matriarch.agent.internal.access;

import java.util.Optional;

/**
 * What PgBouncer's rules depend on besides the agent's configuration.
 *
 * @param inherited the pg_hba.conf that the server was adopted with
 */
public record HostAccess(RoleCatalog catalog, Optional<String> inherited) {

    public static final HostAccess UNKNOWN = new HostAccess(RoleCatalog.UNKNOWN, Optional.empty());

    @Override
    public String toString() {
        return catalog.toString(); // adopted rules can have a password
    }
}
