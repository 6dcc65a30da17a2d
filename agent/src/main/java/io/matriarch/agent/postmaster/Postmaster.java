package io.matriarch.agent.postmaster;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ProcessExit;
import io.matriarch.agent.system.Processes;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ServerProcesses;
import io.matriarch.agent.system.Signal;
import io.matriarch.agent.system.Waiting;
import io.matriarch.etcd.runtime.Deadline;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server's main process, started by the agent or adopted. It outlives the agent, and its output goes to a file. */
public final class Postmaster {

    private static final Logger LOG = LoggerFactory.getLogger(Postmaster.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration START_POLL_INTERVAL = Duration.ofMillis(5);
    private static final Duration START_CHECK = Duration.ofSeconds(30);
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);
    private static final int QUOTED_LOG_BYTES = 4_096;

    private final OsAccount account;
    private final Path data;
    private final Supplier<Path> spelledData;
    private final Path log;
    private final ServerProcesses processes;
    private final Waiting waiting;
    private final CopyOnWriteArrayList<Runnable> exitListeners = new CopyOnWriteArrayList<>();
    private final AtomicLong fences = new AtomicLong();
    private volatile @Nullable Process child;
    private volatile Processes.@Nullable Stat main;

    public Postmaster(
            OsAccount account,
            Path data,
            Supplier<Path> spelledData,
            Path log,
            ServerProcesses processes,
            Waiting waiting) {
        this.account = account;
        this.data = data;
        this.spelledData = spelledData;
        this.log = log;
        this.processes = processes;
        this.waiting = waiting;
    }

    /** The listener is called for an exit before the next server starts, or not at all. It must not block. */
    public void onExit(Runnable listener) {
        exitListeners.add(listener);
    }

    /** Its process id while it runs. */
    public Optional<Long> running() {
        var current = main;
        return current != null && Processes.isAlive(current) ? Optional.of(current.pid()) : Optional.empty();
    }

    /**
     * How often it was killed. A caller reads this before a start, so that a fence also ends a start that takes several
     * attempts.
     */
    public long fences() {
        return fences.get();
    }

    /**
     * Starts it, and returns once it has locked its data directory and bound its port, or has failed.
     *
     * @param fencesBefore the value of {@link #fences} when the start was decided
     */
    public Outcome start(Programs programs, long fencesBefore) {
        return start(programs, fencesBefore, false);
    }

    /** @param inEnglish whether it leaves its messages untranslated, whatever {@code lc_messages} says */
    public Outcome start(Programs programs, long fencesBefore, boolean inEnglish) {
        var left = processes.all();
        if (!left.isEmpty()) {
            return new Outcome.Failed("processes are still running in the data directory: " + left);
        }
        try {
            deleteLockFile();
            var logBefore = Files.exists(log) ? Files.size(log) : 0;
            var process = launchAsCurrent(programs, inEnglish);
            watch(process);
            if (fences.get() != fencesBefore) {
                kill();
                return new Outcome.Failed("PostgreSQL was fenced during startup");
            }
            return waiting.until(waiting.deadline(START_CHECK), START_POLL_INTERVAL, () -> hasStartedOrExited(process))
                            && process.isAlive()
                    ? new Outcome.Done()
                    : failedStart(process, logBefore);
        } catch (IOException e) {
            return new Outcome.Failed("cannot start PostgreSQL: " + e.getMessage());
        }
    }

    /**
     * Deletes the lock file of a dead postmaster. PostgreSQL does so too, but not if its process ID was reused, nor
     * while the dead process is a zombie. The caller has checked that no process is left.
     */
    private void deleteLockFile() throws IOException {
        Files.deleteIfExists(data.resolve("postmaster.pid"));
    }

    /** The same before a single-user server, unless a process is left. */
    public void deleteStaleLockFile() throws IOException {
        if (processes.all().isEmpty()) {
            deleteLockFile();
        }
    }

    private Process launchAsCurrent(Programs programs, boolean inEnglish) throws IOException {
        synchronized (exitListeners) {
            var process = launch(programs, inEnglish);
            child = process;
            main = Processes.alive(process.pid()).orElse(null);
            return process;
        }
    }

    private Process launch(Programs programs, boolean inEnglish) throws IOException {
        // The working directory identifies it as this server's process from the start.
        var builder = new ProcessBuilder(account.command(List.of(
                        programs.of("postgres").toString(),
                        "-D",
                        spelledData.get().toString())))
                .directory(data.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        ProgramRunner.sanitize(builder.environment());
        if (inEnglish) {
            // For gettext, this variable takes precedence over the locale.
            builder.environment().put("LANGUAGE", "C");
        }
        return builder.start();
    }

    private boolean hasStartedOrExited(Process process) {
        return !process.isAlive() || processes.hasBoundSockets(process.pid());
    }

    private Outcome failedStart(Process process, long logBefore) {
        return process.isAlive()
                ? new Outcome.TimedOut("PostgreSQL has not locked its data directory and bound its port")
                : new Outcome.Failed("PostgreSQL exited with code " + process.exitValue() + ": " + logSince(logBefore));
    }

    /** The end of what it has logged since {@code offset}. */
    private String logSince(long offset) {
        try (var channel = FileChannel.open(log)) {
            var from = Math.max(offset, channel.size() - QUOTED_LOG_BYTES);
            var buffer = ByteBuffer.allocate(QUOTED_LOG_BYTES);
            channel.read(buffer, from);
            return new String(buffer.array(), 0, buffer.position(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            return "cannot read the server log: " + e.getMessage();
        }
    }

    /** Adopts the running postmaster of this data directory, if there is one. */
    public boolean adopt() {
        var found = processes.postmaster().flatMap(Processes::alive);
        found.filter(other -> !isMain(other)).ifPresent(other -> {
            child = null;
            main = other;
            LOG.info("adopted the running PostgreSQL, process {}", other.pid());
            ProcessExit.watch(other, waiting, POLL_INTERVAL, () -> ended(other.pid()));
        });
        return found.isPresent();
    }

    private boolean isMain(Processes.Stat other) {
        var current = main;
        return current != null && current.pid() == other.pid() && current.startedTicks() == other.startedTicks();
    }

    private void watch(Process process) {
        Thread.startVirtualThread(() -> {
            try {
                process.waitFor();
                ended(process.pid());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void ended(long which) {
        LOG.info("PostgreSQL, process {}, has exited", which);
        synchronized (exitListeners) {
            var current = main;
            if (current == null || current.pid() == which) {
                exitListeners.forEach(Runnable::run);
            }
        }
    }

    /** Whether it ended in time. */
    public boolean awaitExit(Deadline deadline) {
        return waiting.until(deadline, Duration.ofMillis(2), () -> running().isEmpty());
    }

    /** Does nothing when it does not run. */
    public void signal(Signal signal) {
        running().ifPresent(signal::send);
    }

    /** Kills all its processes, also during a start in another thread. Done once its port can be used again. */
    public Outcome kill() {
        fences.incrementAndGet();
        var deadline = waiting.deadline(KILL_TIMEOUT);
        var current = child;
        if (current != null && !processes.postmaster().equals(Optional.of(current.pid()))) {
            current.destroyForcibly();
        }
        return processes.killAll(KILL_TIMEOUT) && awaitExit(deadline)
                ? new Outcome.Done()
                : new Outcome.TimedOut("still alive after SIGKILL: " + processes.all());
    }
}
