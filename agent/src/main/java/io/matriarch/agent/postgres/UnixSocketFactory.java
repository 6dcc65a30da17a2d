package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.internal.server.ServerFiles;
import io.matriarch.agent.postgres.internal.socket.PathSocketFactory;
import io.matriarch.agent.postgres.internal.socket.UnixSocket;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;

/** The JDBC driver's {@code socketFactory} for a Unix domain socket, whose path is its {@code socketFactoryArg}. */
public final class UnixSocketFactory extends PathSocketFactory {

    private final String path;

    public UnixSocketFactory(String path) {
        this.path = path;
    }

    @Override
    public Socket createSocket() throws IOException {
        return UnixSocket.connect(path);
    }

    /** The socket of a server that was told to create it in {@code directory}. */
    public static Path socketIn(Path directory, int port) {
        return ServerFiles.socket(directory, port);
    }
}
