package io.matriarch.agent.haproxy;

import io.matriarch.agent.system.Waiting;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.activity.ProxyActivity.Connection;
import io.matriarch.protocol.activity.ProxyActivity.Link;
import io.matriarch.protocol.activity.ProxyActivity.Proxy;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The sessions of HAProxy's workers, also of those from before a reload. Only {@code show sess all} has the source port of the connection to
 * the server. It prints kilobytes for each session, so its answer is read as it comes.
 */
public final class HaproxySessions extends OutputStream {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int MOST_SESSIONS = 40_000;
    /** The addresses are within it. */
    private static final int KEPT_BYTES_OF_LINE = 512;

    private final Deadline deadline;
    private final List<Link> links = new ArrayList<>();
    private final StringBuilder line = new StringBuilder();
    private String client = "";
    private String frontend = "";
    private String backend = "";

    HaproxySessions(Deadline deadline) {
        this.deadline = deadline;
    }

    /** @param directory HAProxy's */
    public static List<Link> read(Path directory, Waiting waiting) throws IOException {
        var sessions = new HaproxySessions(waiting.deadline(TIMEOUT));
        HaproxySocket.ask(directory.resolve(Haproxy.ADMIN_SOCKET), "show sess all", sessions);
        var master = directory.resolve(Haproxy.MASTER_SOCKET);
        for (var worker : new FormerWorkers(master).workers()) {
            HaproxySocket.ask(master, "@!%s show sess all".formatted(worker), sessions);
        }
        return sessions.links();
    }

    List<Link> links() {
        return links;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (deadline.hasPassed() || links.size() > MOST_SESSIONS) {
            throw new IOException("it has too many sessions to list them");
        }
        for (var i = offset; i < offset + length; i++) {
            write(bytes[i]);
        }
    }

    @Override
    public void write(int next) {
        if (next == '\n') {
            take(line.toString());
            line.setLength(0);
        } else if (line.length() < KEPT_BYTES_OF_LINE) {
            line.append((char) next);
        }
    }

    private void take(String text) {
        if (text.startsWith("0x")) {
            client = endpoint(text, " source=");
            frontend = "";
            backend = "";
        } else if (text.startsWith("  frontend=")) {
            frontend = endpoint(text, " addr=");
        } else if (text.startsWith("  backend=")) {
            backend = endpoint(text, " addr=");
        } else if (text.startsWith("  server=")) {
            var server = endpoint(text, " addr=");
            if (Stream.of(client, frontend, backend, server).allMatch(end -> end.contains(":"))) {
                links.add(new Link(
                        Proxy.HAPROXY,
                        Integer.parseInt(frontend.substring(frontend.lastIndexOf(':') + 1)),
                        new Connection(backend, server),
                        Optional.of(new Connection(client, frontend))));
            }
        }
    }

    /** HAProxy puts no brackets around an IPv6 address. Empty where the line has no address and port. */
    private static String endpoint(String text, String key) {
        var start = text.indexOf(key);
        var value = start < 0 ? "" : text.substring(start + key.length()).split(" ", 2)[0];
        var colon = value.lastIndexOf(':');
        return colon > 0 && value.substring(colon + 1).matches("\\d{1,5}")
                ? Connection.endpoint(value.substring(0, colon), Integer.parseInt(value.substring(colon + 1)))
                : "";
    }
}
