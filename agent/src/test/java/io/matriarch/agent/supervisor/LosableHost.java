package io.matriarch.agent.supervisor;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A TCP relay that can fall silent like a lost host: it then answers neither data nor a handshake, and sends no reset. */
public final class LosableHost implements AutoCloseable {

    private final ServerSocket listener = new ServerSocket();
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final Thread acceptor;
    private volatile boolean lost;

    public LosableHost(InetSocketAddress address, InetSocketAddress server) throws IOException {
        listener.bind(address, 8);
        acceptor = Thread.startVirtualThread(() -> accept(server));
    }

    private void accept(InetSocketAddress address) {
        try {
            while (true) {
                var client = listener.accept();
                sockets.add(client);
                if (lost) {
                    return;
                }
                var server = connect(address, 0);
                Thread.startVirtualThread(() -> copy(client, server));
                Thread.startVirtualThread(() -> copy(server, client));
            }
        } catch (IOException _) {
            // It was closed.
        }
    }

    private void copy(Socket from, Socket to) {
        var buffer = new byte[8192];
        try {
            for (var count = from.getInputStream().read(buffer);
                    !lost;
                    count = from.getInputStream().read(buffer)) {
                if (count < 0) {
                    to.close();
                    return;
                }
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException _) {
            // The other direction has closed it.
        }
    }

    /** The kernel ignores handshakes once the listener's backlog is full. */
    public void lose() throws IOException, InterruptedException {
        lost = true;
        var own = (InetSocketAddress) listener.getLocalSocketAddress();
        connect(own, 0);
        acceptor.join();
        try {
            while (true) {
                connect(own, 200);
            }
        } catch (SocketTimeoutException _) {
            // It is full.
        }
    }

    private Socket connect(InetSocketAddress address, int timeoutMillis) throws IOException {
        var socket = new Socket();
        sockets.add(socket);
        socket.connect(address, timeoutMillis);
        return socket;
    }

    @Override
    public void close() throws IOException {
        listener.close();
        try {
            // The port is free only when the thread that waited in accept has left it.
            acceptor.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        for (var socket : sockets) {
            socket.close();
        }
    }
}
