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
public final class Wire implements AutoCloseable {

    private static final String GREETING = "deadman 1 ";
    private static final String FROZEN = " frozen ";
    private static final int LONGEST_LINE = 100;

    /**
     * A deadline, with a sequence number.
     *
     * @param frozenUntil the end of an early freeze (ADR 67), which may have passed
     */
    public record Order(long number, Vigil vigil, Optional<Long> frozenUntil) {

        String line() {
            return number + " " + vigil.line()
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
                return Vigil.parse(parts[0]).map(vigil -> new Order(number, vigil, frozenUntil));
            } catch (NumberFormatException unknown) {
                return Optional.empty();
            }
        }
    }

    /** The watchdog's process id and its current deadline. */
    public record Greeting(long processId, Vigil vigil) {

        static Optional<Greeting> parse(String line) {
            return line.startsWith(GREETING)
                    ? Order.parse(line.substring(GREETING.length()))
                            .map(said -> new Greeting(said.number(), said.vigil()))
                    : Optional.empty();
        }

        String line() {
            return GREETING + processId + " " + vigil.line();
        }
    }

    private final SocketChannel channel;
    private final ByteBuffer incoming = ByteBuffer.allocate(LONGEST_LINE);

    public Wire(SocketChannel channel) {
        this.channel = channel;
        incoming.flip();
    }

    void greet(Greeting greeting) throws IOException {
        say(greeting.line());
    }

    /** Empty if the other side sends something else. */
    public Optional<Greeting> greeting() throws IOException {
        return Greeting.parse(hear().orElse(""));
    }

    public void say(Order order) throws IOException {
        say(order.line());
    }

    /** The next order or acknowledgement; empty at the end of the stream, and for an invalid line. */
    public Optional<Order> order() throws IOException {
        return hear().flatMap(Order::parse);
    }

    private void say(String line) throws IOException {
        var bytes = ByteBuffer.wrap((line + "\n").getBytes(StandardCharsets.US_ASCII));
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    private Optional<String> hear() throws IOException {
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
