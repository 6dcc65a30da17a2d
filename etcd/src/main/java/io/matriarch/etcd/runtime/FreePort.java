package io.matriarch.etcd.runtime;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Finds ports for servers that may listen on any. They lie below the kernel's ephemeral range, where an outgoing
 * connection could take the port before the server listens or while it restarts.
 */
public final class FreePort {

    private static final int FIRST = 20_000;
    private static final int COUNT = 12_000;

    /** {@link #COUNT} divided by the golden ratio, which keeps the first ports of consecutive process ids far apart. */
    private static final int STRIDE = 7417;

    /** Processes that look at the same time begin at different ports. */
    private static final AtomicInteger NEXT =
            new AtomicInteger((int) (ProcessHandle.current().pid() * STRIDE % COUNT));

    private FreePort() {}

    /**
     * A port that is free on all these addresses, and that this process has not been given before; empty if there is
     * none.
     */
    public static Optional<Integer> on(List<String> addresses) {
        return IntStream.range(0, COUNT)
                .map(_ -> FIRST + NEXT.getAndIncrement() % COUNT)
                .filter(port -> isFree(port, addresses))
                .boxed()
                .findFirst();
    }

    /** Whether a server could listen on {@code port} of each of these addresses. */
    public static boolean isFree(int port, List<String> addresses) {
        return addresses.stream().allMatch(address -> isFree(port, address));
    }

    private static boolean isFree(int port, String address) {
        try (var socket = new ServerSocket(port, 1, InetAddress.ofLiteral(address))) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }
}
