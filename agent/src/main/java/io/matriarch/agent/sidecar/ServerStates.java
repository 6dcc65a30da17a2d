package io.matriarch.agent.sidecar;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What HAProxy knows of its servers, in the form in which it says it and takes it over when it starts. Of a server that is not in there it
 * believes that it serves, until a check has said otherwise.
 *
 * @see <a href="https://docs.haproxy.org/2.6/management.html#9.3-show%20servers%20state">HAProxy's management guide</a>
 */
final class ServerStates {

    private static final String VERSION = "1\n";

    private ServerStates() {}

    /** All that is known when there are no more than these servers. */
    static String of(Stream<String> servers) {
        return servers.collect(Collectors.joining("", VERSION, ""));
    }

    /** A server that gets nobody before its checks have passed, or somebody who knows has called it up. */
    static String down(String service, String server, String address, int port, int checkPort, int weight) {
        // Numbers of service and server are for those without names; 6 are checks that are configured and enabled.
        return "0 %s 0 %s %s 0 0 %d %d 0 1 0 0 6 0 0 0 - %d - 0 %d - - 0\n"
                .formatted(service, server, address, weight, weight, port, checkPort);
    }

    /** {@code known}, and of the servers that it does not speak of what {@code assumed} says. */
    static String complete(String known, String assumed) {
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
