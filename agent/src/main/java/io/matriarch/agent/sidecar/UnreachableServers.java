package io.matriarch.agent.sidecar;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the hosts that a PgBouncer's transactions wait for in vain while no failover reconfigures it, as in a partition. Keepalives do not
 * notice such a host while data is unacknowledged. For one thread, which never waits for a handshake.
 */
final class UnreachableServers {

    private static final int HANDSHAKE_MILLIS = 2_500;
    private static final int FAILURES = 3;

    private record Watched(CompletableFuture<Boolean> answers, int failures) {}

    private final Map<InetSocketAddress, Watched> watched = new LinkedHashMap<>();

    /**
     * The addresses whose connections are to be closed now. Closing can hit other clients, so it is repeated at doubling intervals.
     *
     * @param servers the rows of {@code SHOW SERVERS}
     */
    List<InetSocketAddress> among(List<SortedMap<String, String>> servers) {
        var inUse = servers.stream()
                .filter(row -> "active".equals(row.get("state")) && !"unix".equals(row.get("addr")))
                .map(row -> new InetSocketAddress(
                        row.getOrDefault("addr", ""), Integer.parseInt(row.getOrDefault("port", "0"))))
                .distinct()
                .toList();
        watched.keySet().retainAll(inUse);
        var lost = new ArrayList<InetSocketAddress>();
        for (var address : inUse) {
            var last = watched.get(address);
            if (last == null || last.answers().isDone()) {
                var failures = last == null || last.answers().join() ? 0 : last.failures() + 1;
                var answers = CompletableFuture.supplyAsync(
                        () -> FormerPrimaryProbe.answers(address, HANDSHAKE_MILLIS), Thread::startVirtualThread);
                watched.put(address, new Watched(answers, failures));
                if (failures % FAILURES == 0 && Integer.bitCount(failures / FAILURES) == 1) {
                    lost.add(address);
                }
            }
        }
        return lost;
    }
}
