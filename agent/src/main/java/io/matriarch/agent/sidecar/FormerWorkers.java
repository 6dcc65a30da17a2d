package io.matriarch.agent.sidecar;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Processes of HAProxy that have handed their ports on, and end with their last client. They check no server any more, so their clients
 * would stay with one that is down; orders do not reach them, but the process above them does.
 *
 * @see <a href="https://docs.haproxy.org/2.6/management.html#9.4">HAProxy's management guide on the master's commands</a>
 */
final class FormerWorkers {

    private static final Pattern FORMER = Pattern.compile("(?m)^(\\d+) +worker +[1-9]");
    private static final Pattern DOWN = Pattern.compile("set server (\\S+)/(\\S+) health down");

    private final Path master;

    /** Of the HAProxy that takes commands for its processes at this socket. */
    FormerWorkers(Path master) {
        this.master = master;
    }

    /** Disconnects their clients from servers that are down by these orders. */
    void obey(List<String> orders) throws IOException {
        var down = orders.stream()
                .flatMap(order -> DOWN.matcher(order).results())
                .map(order -> " be=%s srv=%s ".formatted(order.group(1), order.group(2)))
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
        return FORMER.matcher(SidecarProcess.ask(master, "show proc"))
                .results()
                .map(worker -> worker.group(1))
                .toList();
    }
}
