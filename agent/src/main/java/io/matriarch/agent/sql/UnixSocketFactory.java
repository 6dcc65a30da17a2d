package io.matriarch.agent.sql;

import io.matriarch.agent.system.ServerFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Properties;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/** The JDBC driver's {@code socketFactory} for a Unix domain socket, whose path is its {@code socketFactoryArg}. */
public final class UnixSocketFactory extends SocketFactory {

    private final String path;
    private final @Nullable String storedName;

    /** The constructor that the driver calls. It ignores the host and the port of the URL. */
    public UnixSocketFactory(Properties driver) {
        path = driver.getProperty("socketFactoryArg");
        storedName = driver.getProperty(StoredName.PROPERTY);
    }

    @Override
    public Socket createSocket() throws IOException {
        var socket = UnixSocket.connect(path);
        var hex = storedName;
        if (hex != null) {
            socket.editFirstWrite(startup -> StoredName.insert(hex, startup));
        }
        return socket;
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return createSocket();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort) throws IOException {
        return createSocket();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return createSocket();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) throws IOException {
        return createSocket();
    }

    /** The socket of a server that was told to create it in {@code directory}. */
    public static Path socketIn(Path directory, int port) {
        return ServerFiles.socket(directory, port);
    }
}
