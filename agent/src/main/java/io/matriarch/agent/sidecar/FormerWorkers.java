package io.matriarch.agent.sidecar;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Processes of HAProxy that have handed their ports on, and end with their last client. They check no server any more, so their clients
 * would stay with one that is down; orders do not reach them, but the process above them does.
 *
 * @see <a href="https://docs.haproxy.org/2.6/management.html#9.4">HAProxy's management guide on the master's commands</a>
 */
final class FormerWorkers {

    private static final Pattern FORMER = Pattern.compile("(?m)^(\\d+) +worker ");
    private static final Pattern DOWN = Pattern.compile("set server (\\S+)/(\\S+) health down");
    /** A row of {@code show stat}. A refused check does not count: then only the agent may be away. */
    private static final Pattern UNREACHABLE =
            Pattern.compile("(?m)^([^,\\n]+),([^,\\n]+),.*,DOWN.*(?:L4TOUT|No route to host|is unreachable)");

    private final Path master;

    /** Of the HAProxy that takes commands for its processes at this socket. */
    FormerWorkers(Path master) {
        this.master = master;
    }

    /** Disconnects their clients from servers that are down by these orders. */
    void obey(List<String> orders) throws IOException {
        disconnect(orders.stream().flatMap(order -> DOWN.matcher(order).results()));
    }

    /**
     * Disconnects their clients from hosts that the current worker's checks cannot reach. A lost host sends no reset, and the reload after a
     * quick failover comes before the checks have failed.
     */
    void disconnectFromLostHosts(Path currentWorker) throws IOException {
        var servers = SidecarProcess.ask(currentWorker, "show stat -1 4 -1");
        disconnect(UNREACHABLE.matcher(servers).results());
    }

    /** @param servers each with the backend as its first group and the server as its second */
    private void disconnect(Stream<MatchResult> servers) throws IOException {
        var down = servers.map(server -> " be=%s srv=%s ".formatted(server.group(1), server.group(2)))
                .toList();
        if (down.isEmpty()) {
            return;
        }
        for (var worker : workers()) {
            var sessions = SidecarProcess.ask(master, "@!%s show sess".formatted(worker));
            for (var session : sessions.lines().toList()) {
                if (down.stream().anyMatch(session::contains)) {
                    var id = session.substring(0, session.indexOf(':'));
                    SidecarProcess.ask(master, "@!%s shutdown session %s".formatted(worker, id));
                }
            }
        }
    }

    private List<String> workers() throws IOException {
        return listedIn(SidecarProcess.ask(master, "show proc"));
    }

    /** By the heading, because the columns differ between versions. */
    static List<String> listedIn(String processes) {
        var heading = processes.indexOf("# old workers");
        return FORMER.matcher(heading < 0 ? "" : processes.substring(heading))
                .results()
                .map(worker -> worker.group(1))
                .toList();
    }
}
