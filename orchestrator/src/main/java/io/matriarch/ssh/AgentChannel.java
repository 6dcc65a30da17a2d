package io.matriarch.ssh;

import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.internal.report.ReportDeltas;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StreamCorruptedException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import net.schmizz.sshj.connection.channel.Channel;

/** Lines to and from an agent. Writing is for one thread, reading for another. */
final class AgentChannel implements AutoCloseable {

    /** What comes in. */
    sealed interface Inbound {
        /** A message. */
        record Said(FromAgent message) implements Inbound {}

        /** The agent has hung up, or is not to be understood. */
        record Ended(String why) implements Inbound {}

        /** The connection under the channel broke. */
        record Broken(String why) implements Inbound {}
    }

    private static final long WAIT_MILLIS = 100;
    private static final int CHUNK_BYTES = 2_048;

    private final Channel channel;
    private final Executor threads;
    private final byte[] chunk = new byte[CHUNK_BYTES];
    private final ReportDeltas deltas = new ReportDeltas();
    private int position;
    private int limit;

    AgentChannel(Channel channel, Executor threads) {
        this.channel = channel;
        this.threads = threads;
    }

    void send(ToAgent message) throws IOException {
        var out = channel.getOutputStream();
        out.write(AgentLines.line(message));
        out.flush();
    }

    /** Says that nothing more will be said. The agent still gets all that was, and then hangs up. */
    void finish() throws IOException {
        channel.getOutputStream().close();
    }

    /** Waits for the next message or the end. An agent that talks faster than we listen is held back by the channel's window. */
    Inbound receive() throws InterruptedException {
        try {
            return readLine()
                    .<Inbound>map(line -> new Inbound.Said(AgentLines.read(line, deltas)))
                    .orElseGet(() -> new Inbound.Ended("the agent closed the channel"));
        } catch (IllegalArgumentException | StreamCorruptedException notOurLanguage) {
            return new Inbound.Ended("the agent sent an invalid message: " + notOurLanguage.getMessage());
        } catch (IOException broken) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            return new Inbound.Broken("the connection broke: " + broken.getMessage());
        }
    }

    /**
     * Waits for {@code patience} at most; empty when nothing has come by then, and the channel has to be closed. The time is added up from short
     * waits, at least one, so a pause of this process does not count against the agent.
     */
    Optional<Inbound> receive(Duration patience) throws InterruptedException {
        var next = new FutureTask<>(this::receive);
        threads.execute(next);
        var leftMillis = patience.toMillis();
        do {
            try {
                return Optional.of(next.get(WAIT_MILLIS, TimeUnit.MILLISECONDS));
            } catch (TimeoutException notYet) {
                leftMillis -= WAIT_MILLIS;
            } catch (ExecutionException failed) {
                return Optional.of(new Inbound.Broken("the connection broke: " + failed.getCause()));
            }
        } while (leftMillis > 0);
        return Optional.empty();
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException alreadyGone) {
            // It was to be closed.
        }
    }

    /** A line without its end; empty at the end of the stream. */
    private Optional<byte[]> readLine() throws IOException {
        var line = new ByteArrayOutputStream();
        while (true) {
            if (position == limit) {
                var read = channel.getInputStream().read(chunk);
                if (read < 0) {
                    return Optional.empty();
                }
                position = 0;
                limit = read;
            }
            var end = position;
            while (end < limit && chunk[end] != '\n') {
                end++;
            }
            line.write(chunk, position, end - position);
            if (line.size() > AgentLines.LONGEST) {
                throw new StreamCorruptedException("a line is longer than " + AgentLines.LONGEST + " bytes");
            }
            position = Math.min(end + 1, limit);
            if (end < limit) {
                return Optional.of(line.toByteArray());
            }
        }
    }
}
