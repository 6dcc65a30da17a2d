package io.matriarch.agent.haproxy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * HAProxy's workers from before a reload, which exit with their last client. They run no health checks, so their
 * clients would stay with a server that is down. Only the master process can send them commands.
 *
 * @see <a href="https://docs.haproxy.org/2.6/management.html#9.4">HAProxy's management guide on the master's
 *     commands</a>
 */
final class FormerWorkers {

    private static final Pattern FORMER = Pattern.compile("(?m)^(\\d+) +worker ");

    private final Path master;

    /** Of the HAProxy with that master socket. */
    FormerWorkers(Path master) {
        this.master = master;
    }

    /** Disconnects their clients from these servers, each given as backend/server. */
    void disconnect(Set<String> servers) throws IOException {
        var down = servers.stream()
                .map(server -> " be=%s ".formatted(server.replace("/", " srv=")))
                .toList();
        if (down.isEmpty()) {
            return;
        }
        for (var worker : workers()) {
            var sessions = HaproxySocket.ask(master, "@!%s show sess".formatted(worker));
            for (var session : sessions.lines().toList()) {
                if (down.stream().anyMatch(session::contains)) {
                    var id = session.substring(0, session.indexOf(':'));
                    HaproxySocket.ask(master, "@!%s shutdown session %s".formatted(worker, id));
                }
            }
        }
    }

    /** Their process IDs. An HAProxy that a former agent has started may have no master socket. */
    List<String> workers() throws IOException {
        return Files.exists(master) ? listedIn(HaproxySocket.ask(master, "show proc")) : List.of();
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
