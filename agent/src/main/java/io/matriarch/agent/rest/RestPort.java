package io.matriarch.agent.rest;

import io.matriarch.etcd.runtime.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens the REST port as soon as it is free. The previous agent, or Patroni on a host that is being adopted, may still
 * have it. PostgreSQL and its lease do not wait for that.
 */
public final class RestPort implements AutoCloseable {

    private static final Duration BETWEEN_TRIES = Duration.ofSeconds(1);

    /** Binds and serves. */
    @FunctionalInterface
    public interface Opening {
        RestServer open() throws IOException;
    }

    private final Opening opening;
    private final Pause pause;
    private final Consumer<Optional<String>> onProblem;
    private volatile @Nullable RestServer server;
    private boolean closed;

    private RestPort(Opening opening, Pause pause, Consumer<Optional<String>> onProblem) {
        this.opening = opening;
        this.pause = pause;
        this.onProblem = onProblem;
    }

    /**
     * Opens it now, or in the background.
     *
     * @param onProblem gets the reason while the port cannot be bound, and an empty value once it is
     */
    public static RestPort open(Opening opening, Pause pause, Consumer<Optional<String>> onProblem) {
        var port = new RestPort(opening, pause, onProblem);
        port.reopen();
        return port;
    }

    /** Closes the server, if there is one, and opens another. */
    public synchronized void reopen() {
        closeServer();
        if (!isDone()) {
            Thread.ofVirtual().name("rest port").start(this::keepTrying);
        }
    }

    /** Call it after each new snapshot. Returns at once. */
    public void snapshotChanged() {
        var open = server;
        if (open != null) {
            open.snapshotChanged();
        }
    }

    private void keepTrying() {
        try {
            do {
                pause.pause(BETWEEN_TRIES);
            } while (!isDone());
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized boolean isDone() {
        if (closed || server != null) {
            return true;
        }
        try {
            server = opening.open();
            onProblem.accept(Optional.empty());
            return true;
        } catch (IOException taken) {
            onProblem.accept(Optional.of(String.valueOf(taken.getMessage())));
            return false;
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        closeServer();
    }

    private void closeServer() {
        var open = server;
        server = null;
        if (open != null) {
            open.close();
        }
    }
}
