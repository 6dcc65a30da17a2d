package io.matriarch.agent.rejoin;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.system.Durations;
import io.matriarch.agent.system.ProgramRunner;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Clones a running server with pg_basebackup, including the WAL written meanwhile. */
public final class BaseBackup {

    /** How long it may go without using a processor or a disk, as it does while the source writes its checkpoint. */
    private static final Duration LONGEST_IDLE = Duration.ofMinutes(30);

    private static final Pattern PROGRESS = Pattern.compile("(\\d+)/(\\d+) kB");

    private final ProgramRunner commands;

    public BaseBackup(ProgramRunner commands) {
        this.commands = commands;
    }

    /**
     * Copies into {@code target}, which must not exist.
     *
     * @param connection in libpq's form, without a password
     * @param wal an empty directory for its WAL
     * @param tablespaces by location, where their files go
     */
    public Outcome into(
            Path target,
            Programs programs,
            String connection,
            @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<Path> wal,
            Map<Path, Path> tablespaces,
            Consumer<Progress> progress) {
        var words = new ArrayList<>(List.of(
                programs.of("pg_basebackup").toString(),
                "--pgdata=" + target,
                "--dbname=" + connection,
                "--wal-method=stream",
                "--checkpoint=fast",
                "--no-password",
                "--progress"));
        wal.ifPresent(directory -> words.add("--waldir=" + directory));
        tablespaces.forEach((from, to) -> words.add("--tablespace-mapping=" + escaped(from) + "=" + escaped(to)));
        return switch (commands.runWhileActive(words, LONGEST_IDLE, line -> report(line, progress))) {
            case ProgramRunner.Result.Exited exited when exited.succeeded() -> new Outcome.Done();
            case ProgramRunner.Result.Exited exited -> new Outcome.Failed(withoutProgress(exited.errors()));
            case ProgramRunner.Result.TimedOut(var program) ->
                new Outcome.TimedOut(program + " made no progress for " + Durations.text(LONGEST_IDLE));
            case ProgramRunner.Result.NotStarted(var why) -> new Outcome.Failed(why);
        };
    }

    private static String escaped(Path path) {
        return path.toString().replace("=", "\\=");
    }

    private static void report(String line, Consumer<Progress> progress) {
        parse(line).ifPresent(progress);
    }

    /** Reads a line such as {@code 23456/98765 kB (23%), 0/1 tablespace}. */
    public static Optional<Progress> parse(String line) {
        var match = PROGRESS.matcher(line);
        Progress last = null;
        while (match.find()) {
            last = new Progress(
                    Long.parseLong(match.group(1)) * 1024, Optional.of(Long.parseLong(match.group(2)) * 1024));
        }
        return Optional.ofNullable(last);
    }

    private static String withoutProgress(String errors) {
        return String.join(
                "; ",
                errors.lines().filter(line -> !PROGRESS.matcher(line).find()).toList());
    }
}
