package io.matriarch.agent.haproxy;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * HAProxy's server state file, which {@code show servers state} prints and a new process loads. A server that is not in
 * it counts as up until a check fails.
 *
 * @see <a href="https://docs.haproxy.org/2.6/management.html#9.3-show%20servers%20state">HAProxy's management guide</a>
 */
public final class ServerStates {

    private static final String VERSION = "1\n";

    private ServerStates() {}

    /** A file with those lines. */
    static String of(Stream<String> servers) {
        return servers.collect(Collectors.joining("", VERSION, ""));
    }

    /** The line of a server that gets no clients until its checks pass or the agent marks it up. */
    static String down(String service, String server, String address, int port, int checkPort, int weight) {
        // The ids of backend and server are used only without names; check state 6 means configured and enabled.
        return "0 %s 0 %s %s 0 0 %d %d 0 1 0 0 6 0 0 0 - %d - 0 %d - - 0\n"
                .formatted(service, server, address, weight, weight, port, checkPort);
    }

    /** The lines of {@code known}, and those of {@code assumed} for the servers that it lacks. */
    public static String complete(String known, String assumed) {
        var spokenOf = known.lines().map(ServerStates::server).collect(Collectors.toSet());
        return of(Stream.concat(
                        known.lines().skip(1), assumed.lines().skip(1).filter(line -> !spokenOf.contains(server(line))))
                .filter(line -> !line.isBlank())
                .map(line -> line + "\n"));
    }

    private static String server(String line) {
        var fields = line.split(" ", 5);
        return fields.length < 5 ? "" : fields[1] + " " + fields[3];
    }
}
