package io.matriarch.agent.postgres;

import io.matriarch.agent.server.LocalServers;
import java.net.InetSocketAddress;

/** One real server for the tests of other packages. */
public final class PooledServer implements AutoCloseable {

    private final LocalServers herd = LocalServers.streaming(1);

    public InetSocketAddress address() {
        var settings = herd.member(1).settings();
        return new InetSocketAddress(
                settings.address().value(), settings.cluster().port());
    }

    /** As the superuser. */
    public void execute(String database, String... statements) {
        herd.member(1).executeIn(database, statements);
    }

    @Override
    public void close() {
        herd.close();
    }
}
