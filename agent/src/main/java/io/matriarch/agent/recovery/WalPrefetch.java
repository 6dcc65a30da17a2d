package io.matriarch.agent.recovery;

import io.matriarch.agent.backup.BackrestFiles;
import io.matriarch.agent.backup.BackrestRepository;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.system.ServerProcesses;
import io.matriarch.agent.system.Waiting;
import io.matriarch.core.recovery.RestorePlan;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Fetches WAL ahead of a recovery, with pgBackRest's asynchronous archive-get. Its spool is in the directory that is recovered. */
record WalPrefetch(BackrestRepository repository, Path data, ServerFiles files) implements Closeable {

    static final long QUEUE_BYTES = 512L << 20;

    /** The number of processes, which mostly wait for the repository. */
    private static final int PROCESSES = 8;

    private static final Duration STOP = Duration.ofSeconds(30);

    /**
     * PostgreSQL takes any failure for the end of the archive, so a file that has not come in time is asked for directly, and each result is
     * noted for {@link FetchedWal}. An unreadable file is not fatal here, because PostgreSQL reads ahead of its target. Without the agent
     * nothing would watch the disk: an exit code above 125 is fatal. /proc/1 is missing where processes are hidden.
     */
    String restoreCommand() throws IOException {
        var get = words(repository.command(List.of("--pg1-path=" + data.toRealPath(), "--log-level-file=off")));
        var ahead = words(List.of(
                "--archive-async",
                "--spool-path=" + spool(),
                "--lock-path=" + spool(),
                "--archive-get-queue-max=" + QUEUE_BYTES,
                "--process-max=" + PROCESSES));
        files.directory(spool());
        return "test -d /proc/%d || test ! -d /proc/1 || exit 126; "
                        .formatted(ProcessHandle.current().pid())
                + BackrestFiles.NO_PARENT_TIMELINE
                + "%s %s archive-get %%f \"%%p\" || %s archive-get %%f \"%%p\"; ".formatted(get, ahead, get)
                + "code=$?; echo %%f $code >>%s || exit 126; exit $code".formatted(BackrestFiles.quoted(results()));
    }

    /** What the recovery has asked for so far. */
    FetchedWal fetched(RestorePlan plan) throws IOException {
        var fetched = new FetchedWal(plan);
        if (Files.exists(results())) {
            try (var lines = Files.newBufferedReader(results())) {
                for (var line = lines.readLine(); line != null; line = lines.readLine()) {
                    fetched.add(line);
                }
            }
        }
        return fetched;
    }

    private Path results() {
        return spool().resolve("results");
    }

    /** The asynchronous process outlives the recovery. */
    @Override
    public void close() throws IOException {
        var option = " --lock-path=" + spool() + " ";
        var waiting = new Waiting(Ticker.system(), Pause.real());
        waiting.until(waiting.deadline(STOP), Duration.ofMillis(50), () -> {
            var running = ProcessHandle.allProcesses()
                    .filter(process -> ServerProcesses.title(process.pid()).contains(option))
                    .toList();
            running.forEach(ProcessHandle::destroyForcibly);
            return running.isEmpty();
        });
        files.deleteTree(spool());
    }

    private Path spool() {
        return data.resolve("matriarch.prefetch");
    }

    private static String words(List<String> words) {
        return words.stream().map(BackrestFiles::quoted).collect(Collectors.joining(" "));
    }
}
