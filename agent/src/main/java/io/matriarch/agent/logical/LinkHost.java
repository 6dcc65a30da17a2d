package io.matriarch.agent.logical;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.system.Waiting;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.logical.LinkOrder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What links need of their host. */
public record LinkHost(Home home, OsAccount account, Waiting waiting) {

    /** A condition that asks a server. */
    @FunctionalInterface
    interface Check {
        boolean holds() throws IOException;
    }

    ServerFiles files() {
        return new ServerFiles(account);
    }

    Path directories() {
        return home.directory().resolve("links");
    }

    /** Has the link's passwords, and is the working directory of its programs. */
    public Path directory(OperationId link) {
        return directories().resolve(LinkOrder.nameOf(link));
    }

    /** Returns the file. */
    Path storePasswords(OperationId link, Login... logins) throws IOException {
        var file = directory(link).resolve("pgpass");
        files().directory(directories());
        files().directory(directory(link));
        files().update(file, Stream.of(logins).map(Login::passwordLine).collect(Collectors.joining()));
        return file;
    }

    /** Whether {@code check} has come to hold in time. */
    boolean until(Deadline deadline, Duration interval, Check check) throws IOException {
        try {
            return waiting.until(deadline, interval, () -> {
                try {
                    return check.holds();
                } catch (IOException failed) {
                    throw new UncheckedIOException(failed);
                }
            });
        } catch (UncheckedIOException failed) {
            throw Objects.requireNonNull(failed.getCause());
        }
    }

    /** Runs the tasks, {@code jobs} at a time. The first failure ends the others. */
    static <T> List<T> inParallel(int jobs, List<Callable<T>> tasks) throws IOException {
        var results = new ArrayList<T>();
        try (var threads = Executors.newFixedThreadPool(jobs, Thread.ofVirtual().factory())) {
            var ended = new ExecutorCompletionService<T>(threads);
            tasks.forEach(ended::submit);
            try {
                while (results.size() < tasks.size()) {
                    results.add(ended.take().get());
                }
                return results;
            } catch (ExecutionException failed) {
                throw new IOException(
                        Objects.requireNonNullElse(failed.getCause(), failed).getMessage(), failed);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", interrupted);
            } finally {
                threads.shutdownNow();
            }
        }
    }

    /** One word for {@code sh}. */
    static String shellWord(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
