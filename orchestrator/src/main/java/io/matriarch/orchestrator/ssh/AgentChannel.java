package io.matriarch.orchestrator.ssh;

import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ReportDeltas;
import io.matriarch.protocol.agent.ToAgent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StreamCorruptedException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import net.schmizz.sshj.connection.channel.Channel;

/** The control channel to an agent. One thread writes and another reads. */
final class AgentChannel implements AutoCloseable {

    /** The result of a read. */
    sealed interface Inbound {
        /** A message. */
        record Received(FromAgent message) implements Inbound {}

        /** Nothing follows it. */
        sealed interface End extends Inbound {}

        /** The agent has closed the channel, or sent an invalid message. */
        record Ended(String why) implements End {}

        /** The connection under the channel broke. */
        record Broken(String why) implements End {}
    }

    private static final long WAIT_MILLIS = 100;
    private static final int CHUNK_BYTES = 2_048;

    private final Channel channel;
    private final Executor threads;

    /** Guards the fields below it. */
    private final Object reading = new Object();

    private final byte[] chunk = new byte[CHUNK_BYTES];
    private final ReportDeltas deltas = new ReportDeltas();
    private ByteArrayOutputStream line = new ByteArrayOutputStream();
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

    /** Ends the output. The agent still receives everything that was sent, and then closes the channel. */
    void finish() throws IOException {
        channel.getOutputStream().close();
    }

    /**
     * Waits for the next message or the end. The channel's window slows down an agent that sends faster than this
     * reads.
     */
    Inbound receive() throws InterruptedException {
        var inbound = next(true).orElseGet(() -> new Inbound.Ended("the agent closed the channel"));
        if (inbound instanceof Inbound.Broken && Thread.interrupted()) {
            throw new InterruptedException();
        }
        return inbound;
    }

    /** Passes all further messages to {@code listener}, which must not wait, and returns how the channel ended. */
    Inbound.End listen(Consumer<FromAgent> listener) throws InterruptedException {
        if (channel instanceof UnixSocketChannel socket) {
            var failure = listenOnConnectionThread(socket, listener);
            if (failure.isPresent()) {
                return failure.get();
            }
        }
        while (true) {
            switch (receive()) {
                case Inbound.Received(var message) -> listener.accept(message);
                case Inbound.End end -> {
                    return end;
                }
            }
        }
    }

    /** Waking a second thread costs more than reading a report. Empty once the input has ended; the rest of it is still to be read. */
    private Optional<Inbound.End> listenOnConnectionThread(UnixSocketChannel socket, Consumer<FromAgent> listener)
            throws InterruptedException {
        var done = new CompletableFuture<Optional<Inbound.End>>();
        var inputEnded = socket.observe(() -> drain(listener, done));
        drain(listener, done);
        try {
            CompletableFuture.anyOf(done, inputEnded).get();
            // A drain that is under way may still find a failure.
            synchronized (reading) {
                done.complete(Optional.empty());
            }
            return done.get();
        } catch (ExecutionException failed) {
            throw new IllegalStateException(failed.getCause());
        }
    }

    private void drain(Consumer<FromAgent> listener, CompletableFuture<Optional<Inbound.End>> done) {
        synchronized (reading) {
            try {
                while (!done.isDone()) {
                    switch (next(false).orElse(null)) {
                        case Inbound.Received(var message) -> listener.accept(message);
                        case Inbound.End end -> done.complete(Optional.of(end));
                        case null -> {
                            return;
                        }
                    }
                }
            } catch (RuntimeException | Error unexpected) {
                // sshj would report an exception as a broken connection, and an error not at all.
                done.completeExceptionally(unexpected);
            }
        }
    }

    private Optional<Inbound> next(boolean waits) {
        synchronized (reading) {
            try {
                return readLine(waits).map(whole -> new Inbound.Received(AgentLines.read(whole, deltas)));
            } catch (IllegalArgumentException | StreamCorruptedException invalid) {
                return Optional.of(new Inbound.Ended("the agent sent an invalid message: " + invalid.getMessage()));
            } catch (IOException broken) {
                return Optional.of(new Inbound.Broken("the connection broke: " + broken.getMessage()));
            }
        }
    }

    /**
     * Waits at most for the timeout. If the result is empty, the channel has to be closed. The time is summed from
     * short waits, at least one, so a pause of this process does not count against the agent.
     */
    Optional<Inbound> receive(Duration timeout) throws InterruptedException {
        var next = new FutureTask<>(this::receive);
        threads.execute(next);
        var leftMillis = timeout.toMillis();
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
            // It is closed either way.
        }
    }

    /** A line without its end; empty at the end of the stream, or if it is incomplete and this may not wait. */
    private Optional<byte[]> readLine(boolean waits) throws IOException {
        var in = channel.getInputStream();
        while (true) {
            if (position == limit) {
                var read = waits || in.available() > 0 ? in.read(chunk) : -1;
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
                var whole = line.toByteArray();
                line = new ByteArrayOutputStream();
                return Optional.of(whole);
            }
        }
    }
}
