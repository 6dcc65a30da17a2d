package io.matriarch.orchestrator.defaults;

import java.util.List;
import java.util.Optional;

/**
 * The clients of a cluster's sidecars, by the reports of its agents.
 *
 * @param isKnown false if one of them is unreachable, or has not counted them yet
 * @param mostOfOneServer the highest number of PgBouncer clients of any one server
 * @param outsiders the addresses at the service ports that the declared access rules refuse for every role
 * @param asyncSubscriptions those that wait for no standby, in words; absent if the primary has not reported them
 */
public record ConnectedClients(
        boolean isKnown, int mostOfOneServer, List<String> outsiders, Optional<List<String>> asyncSubscriptions) {
    public ConnectedClients {
        outsiders = List.copyOf(outsiders);
    }
}
