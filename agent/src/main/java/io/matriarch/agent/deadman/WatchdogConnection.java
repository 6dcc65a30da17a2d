package io.matriarch.agent.deadman;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The watchdog's line protocol on a unix socket. The watchdog greets with {@code deadman 1 PID} and its current
 * deadline. The agent sends {@code NUMBER DEADLINE}, which {@code frozen UNTIL} may follow. The watchdog echoes number
 * and deadline once it enforces them. A watchdog of 0.5.0 disconnects on {@code frozen}, and is replaced.
 */
public final class WatchdogConnection implements AutoCloseable {

    private static final String GREETING = "deadman 1 ";
    private static final String FROZEN = " frozen ";
    private static final int LONGEST_LINE = 100;

    /**
     * A deadline, with a sequence number.
     *
     * @param frozenUntil the end of an early freeze (ADR 67), which may have passed
     */
    public record Order(long number, WatchdogDeadline deadline, Optional<Long> frozenUntil) {

        String line() {
            return number + " " + deadline.line()
                    + frozenUntil.map(until -> FROZEN + until).orElse("");
        }

        static Optional<Order> parse(String line) {
            var space = line.indexOf(' ');
            if (space < 0) {
                return Optional.empty();
            }
            try {
                var number = Long.parseLong(line.substring(0, space));
                var parts = line.substring(space + 1).split(FROZEN, 2);
                var frozenUntil = parts.length > 1 ? Optional.of(Long.parseLong(parts[1])) : Optional.<Long>empty();
                return WatchdogDeadline.parse(parts[0]).map(deadline -> new Order(number, deadline, frozenUntil));
            } catch (NumberFormatException unknown) {
                return Optional.empty();
            }
        }
    }

    /** The watchdog's process id and its current deadline. */
    public record Greeting(long processId, WatchdogDeadline deadline) {

        static Optional<Greeting> parse(String line) {
            return line.startsWith(GREETING)
                    ? Order.parse(line.substring(GREETING.length()))
                            .map(said -> new Greeting(said.number(), said.deadline()))
                    : Optional.empty();
        }

        String line() {
            return GREETING + processId + " " + deadline.line();
        }
    }

    private final SocketChannel channel;
    private final ByteBuffer incoming = ByteBuffer.allocate(LONGEST_LINE);

    public WatchdogConnection(SocketChannel channel) {
        this.channel = channel;
        incoming.flip();
    }

    void greet(Greeting greeting) throws IOException {
        send(greeting.line());
    }

    /** Empty if the other side sends something else. */
    public Optional<Greeting> greeting() throws IOException {
        return Greeting.parse(readLine().orElse(""));
    }

    public void send(Order order) throws IOException {
        send(order.line());
    }

    /** The next order or acknowledgement; empty at the end of the stream, and for an invalid line. */
    public Optional<Order> order() throws IOException {
        return readLine().flatMap(Order::parse);
    }

    private void send(String line) throws IOException {
        var bytes = ByteBuffer.wrap((line + "\n").getBytes(StandardCharsets.US_ASCII));
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    private Optional<String> readLine() throws IOException {
        var line = new StringBuilder();
        while (line.length() < LONGEST_LINE) {
            if (!incoming.hasRemaining()) {
                incoming.clear();
                var read = channel.read(incoming);
                incoming.flip();
                if (read < 0) {
                    return Optional.empty();
                }
            }
            while (incoming.hasRemaining()) {
                var next = (char) incoming.get();
                if (next == '\n') {
                    return Optional.of(line.toString());
                }
                line.append(next);
            }
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException closedAnyway) {
            // Nothing depends on this connection any more.
        }
    }
}
