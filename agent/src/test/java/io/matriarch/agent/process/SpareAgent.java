package io.matriarch.agent.process;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.system.Waiting;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.lease.EtcdLeaderLease;
import io.matriarch.etcd.runtime.CarrierThreads;
import io.matriarch.etcd.runtime.Pause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A JVM that becomes an agent when it reads a byte. It has run an agent and reached etcd before, so neither its start nor class loading
 * counts against the write deadline or {@code LeaseState.GRACE}.
 */
public final class SpareAgent {

    /** Appears beside the configuration when the JVM waits for its byte. */
    public static final String READY = "spare-is-ready";

    private SpareAgent() {}

    /** Takes the arguments of {@link AgentMain}. The test has to retire the first agent. */
    public static void main(String[] arguments) throws IOException {
        CarrierThreads.provide();
        var file = Path.of(arguments[2]);
        var config = AgentFiles.config(file);
        var waiting = new Waiting(Ticker.system(), Pause.real());
        try (var lease = new EtcdLeaderLease(
                config.etcdEndpoints(), config.settings().namespace(), config.instance(), waiting.ticker())) {
            var home = Home.below(Path.of(config.baseDirectory()), config.instance(), List.of());
            AgentReplacement.prepare(config, home, lease, waiting);
        }
        AgentMain.run(file);
        Files.createFile(file.resolveSibling(READY));
        if (System.in.read() >= 0) {
            AgentMain.main(arguments);
        }
    }
}
