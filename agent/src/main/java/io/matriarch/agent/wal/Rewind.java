package io.matriarch.agent.wal;

import io.matriarch.agent.directory.Tablespaces;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.system.Durations;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ServerFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs pg_rewind, with a marker beside the data directory that stays after an interruption: such a directory is
 * unusable.
 *
 * @see <a href="https://www.postgresql.org/docs/15/app-pgrewind.html">pg_rewind</a>
 */
public final class Rewind {

    private static final Logger LOG = LoggerFactory.getLogger(Rewind.class);

    /** How long it may go without using a processor or a disk. */
    private static final Duration LONGEST_IDLE = Duration.ofMinutes(10);

    private static final List<String> SOURCE_UNREACHABLE =
            List.of("connection to server", "server closed the connection", "could not receive data from server");

    private final ProgramRunner commands;
    private final ServerFiles files;
    private final Path data;
    private final Path marker;

    public Rewind(ProgramRunner commands, ServerFiles files, Path data) {
        this.commands = commands;
        this.files = files;
        this.data = data;
        this.marker = data.resolveSibling(data.getFileName() + Tablespaces.REWINDING);
    }

    public boolean wasInterrupted() {
        return Files.exists(marker);
    }

    /** Forgets an interruption, because the directory was replaced. */
    public void forget() throws IOException {
        Files.deleteIfExists(marker);
    }

    /**
     * Returns TimedOut, with the data directory unchanged, if the upstream became unreachable before anything was
     * changed.
     *
     * @param connection to a database of the upstream, in libpq's form, without a password
     * @param restores whether the target has a restore_command for WAL that it has removed
     * @param launcher of a {@link RewindFilter}, or empty
     */
    public Outcome from(String connection, Programs programs, boolean restores, List<String> launcher) {
        try {
            files.write(marker, "pg_rewind works on " + data + "\n");
            // Crash recovery comes first, in a single-user server, and that refuses to be a standby.
            Files.deleteIfExists(data.resolve("standby.signal"));
            Files.deleteIfExists(data.resolve("recovery.signal"));
            var words = new ArrayList<>(List.of(
                    programs.of("pg_rewind").toString(),
                    "--target-pgdata=" + data,
                    "--source-server=" + connection,
                    "--progress"));
            words.addAll(0, launcher);
            if (restores) {
                words.add("--restore-target-wal");
            }
            return switch (run(words)) {
                case ProgramRunner.Result.Exited exited -> ended(exited);
                case ProgramRunner.Result.TimedOut _ ->
                    new Outcome.TimedOut("pg_rewind made no progress for " + Durations.text(LONGEST_IDLE));
                case ProgramRunner.Result.NotStarted(var why) -> {
                    forget();
                    yield new Outcome.Failed(why);
                }
            };
        } catch (IOException e) {
            return new Outcome.Failed("pg_rewind: " + e.getMessage());
        }
    }

    private ProgramRunner.Result run(List<String> words) throws IOException {
        var tablespaces = new Tablespaces(files);
        synchronized (Tablespaces.REWIND_LOCK) {
            try {
                tablespaces.isolate(data);
                return commands.runWhileActive(words, LONGEST_IDLE, _ -> {});
            } catch (IOException e) {
                return new ProgramRunner.Result.NotStarted(
                        "cannot prepare the tablespaces for pg_rewind: " + ServerFiles.describe(e));
            } finally {
                tablespaces.attach(data);
            }
        }
    }

    private Outcome ended(ProgramRunner.Result.Exited exited) throws IOException {
        var said = exited.output() + "\n" + exited.errors();
        if (exited.succeeded() || !hasTouchedAnything(said)) {
            forget();
        }
        if (exited.succeeded()) {
            said.lines()
                    .filter(line -> line.contains("need to copy") || line.contains("LD_PRELOAD"))
                    .forEach(LOG::info);
            return new Outcome.Done();
        }
        var repeatable =
                !hasTouchedAnything(said) && SOURCE_UNREACHABLE.stream().anyMatch(said::contains);
        return repeatable ? new Outcome.TimedOut(lastLines(said)) : new Outcome.Failed(lastLines(said));
    }

    /** Before it says how much it has to copy, it only reads. Of a long run's output only the last progress lines are kept. */
    static boolean hasTouchedAnything(String said) {
        return said.contains("need to copy") || said.contains("%) copied");
    }

    private static String lastLines(String said) {
        var lines = said.lines()
                .filter(line -> line.matches("(pg_rewind|env): .*") && !line.contains(" kB ("))
                .toList();
        return String.join("; ", lines.subList(Math.max(0, lines.size() - 5), lines.size()));
    }
}
