package io.matriarch.orchestrator.dns;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Collection;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The Prometheus target file of the orchestrators. An orchestrator stays in it for as long as this one runs, so that
 * its loss raises an alert.
 */
public final class OrchestratorTargets {

    private final Path file;
    private final InetSocketAddress http;
    private final String self;
    private final Supplier<? extends Collection<String>> all;
    private final boolean https;
    private final TreeSet<String> known = new TreeSet<>();

    /**
     * @param http where this orchestrator listens; all others have the same port
     * @param self its host as the others know it
     * @param all the hosts of all running orchestrators; must not block
     * @param https whether all of them serve HTTPS
     */
    public OrchestratorTargets(
            Path file, InetSocketAddress http, String self, Supplier<? extends Collection<String>> all, boolean https) {
        this.https = https;
        this.file = file;
        this.http = http;
        this.self = self;
        this.all = all;
        known.add(self);
    }

    /** Adds the running orchestrators to the file. */
    void update() throws IOException {
        if (!http.getAddress().isLoopbackAddress()) {
            known.addAll(all.get());
        }
        ClusterFiles.update(file, known.stream().map(this::group).collect(Collectors.joining()));
    }

    private String group(String host) {
        var answersAt = host.equals(self) && !http.getAddress().isAnyLocalAddress()
                ? http.getAddress().getHostAddress()
                : host;
        return """
                - labels: { cls: "matriarch", ins: "matriarch-%s", ip: "%s", job: "matriarch"%s }
                  targets: ["%s:%d"]
                """.formatted(
                        host,
                        host,
                        https ? ", __scheme__: \"https\"" : "",
                        answersAt.contains(":") ? "[" + answersAt + "]" : answersAt,
                        http.getPort());
    }
}
