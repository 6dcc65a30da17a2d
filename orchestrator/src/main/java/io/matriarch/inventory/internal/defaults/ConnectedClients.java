package io.matriarch.inventory.internal.defaults;

import java.util.List;

/**
 * The clients of a cluster's sidecars, by the reports of the agents that are reachable.
 *
 * @param isKnown false if one of those has not counted them
 * @param mostOfOneServer PgBouncer's clients of the server that has most
 * @param outsiders the addresses at the service ports that the declared access rules refuse for every role
 */
public record ConnectedClients(boolean isKnown, int mostOfOneServer, List<String> outsiders) {
    public ConnectedClients {
        outsiders = List.copyOf(outsiders);
    }
}
