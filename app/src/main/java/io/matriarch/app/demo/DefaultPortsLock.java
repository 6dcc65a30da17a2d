package io.matriarch.app.demo;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Optional;

/**
 * A lock that one demo of this machine holds at a time, and that allows it the default ports. Two demos would otherwise
 * find the same ports free, because most are bound many seconds later.
 */
final class DefaultPortsLock implements AutoCloseable {

    private static final InetSocketAddress CLAIM = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.10"), 7399);

    private final ServerSocket claim;

    private DefaultPortsLock(ServerSocket claim) {
        this.claim = claim;
    }

    /** Empty if another demo holds the lock. */
    static Optional<DefaultPortsLock> claim() {
        try {
            var socket = new ServerSocket();
            socket.bind(CLAIM);
            return Optional.of(new DefaultPortsLock(socket));
        } catch (IOException another) {
            return Optional.empty();
        }
    }

    @Override
    public void close() throws IOException {
        claim.close();
    }
}
