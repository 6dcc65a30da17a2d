package io.matriarch.agent.rest;

import io.matriarch.runtime.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Where the endpoints are, as soon as that port can be had. Somebody else may have it for a while, such as the agent before this one, or
 * Patroni on a host that is being taken over. PostgreSQL and its lease wait for nobody's port.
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
    private final Consumer<Optional<String>> trouble;
    private volatile @Nullable RestServer server;
    private boolean closed;

    private RestPort(Opening opening, Pause pause, Consumer<Optional<String>> trouble) {
        this.opening = opening;
        this.pause = pause;
        this.trouble = trouble;
    }

    /**
     * Opens it now, or in the background.
     *
     * @param trouble hears why it cannot be had, and when it can
     */
    public static RestPort open(Opening opening, Pause pause, Consumer<Optional<String>> trouble) {
        var port = new RestPort(opening, pause, trouble);
        port.reopen();
        return port;
    }

    /** Closes the server, if there is one, and opens another. */
    public synchronized void reopen() {
        closeServer();
        if (!isDone()) {
            Thread.ofVirtual().name("rest port").start(this::tryOn);
        }
    }

    /** Call it after each new snapshot. Returns at once. */
    public void snapshotChanged() {
        var open = server;
        if (open != null) {
            open.snapshotChanged();
        }
    }

    private void tryOn() {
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
            trouble.accept(Optional.empty());
            return true;
        } catch (IOException taken) {
            trouble.accept(Optional.of(String.valueOf(taken.getMessage())));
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
