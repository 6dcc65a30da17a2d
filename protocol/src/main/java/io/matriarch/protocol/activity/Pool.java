package io.matriarch.protocol.activity;

import io.matriarch.protocol.value.Schema;
import java.time.Duration;

/**
 * One pool of a PgBouncer.
 *
 * @param port of that PgBouncer
 * @param database of its clients
 * @param role of its clients
 * @param mode {@code session}, {@code transaction} or {@code statement}
 * @param clients how many are connected
 * @param waiting how many of them wait for a server connection
 * @param longestWait of the first in that queue
 * @param busyServers server connections that have a client
 * @param idleServers server connections that have none
 */
@Schema("Pool")
public record Pool(
        int port,
        String database,
        String role,
        String mode,
        int clients,
        int waiting,
        Duration longestWait,
        int busyServers,
        int idleServers) {}
