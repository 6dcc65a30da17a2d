package io.matriarch.agent.upgrade;

import io.matriarch.agent.backup.BackrestFiles;
import io.matriarch.agent.backup.UnarchivedWal;
import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.config.InheritedConfiguration;
import io.matriarch.agent.postgres.PostgresServer;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.system.Durations;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.system.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * WAL archiving across a major upgrade. The new version is another system that starts on timeline 1 again, so it must not share an archive with
 * the old one, and it archives none of the old one's WAL. No message quotes a command, which may contain a password.
 */
record UpgradeWalArchiving(PostgresServer.Home home, ServerSettings settings, OsAccount account, Waiting waiting) {

    /** Clients wait meanwhile. */
    static final Duration LAST_WAL_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration BACKLOG_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration STATISTICS_INTERVAL = Duration.ofSeconds(1);

    /** After as many failures PostgreSQL's archiver pauses for a minute. */
    private static final int ARCHIVER_ATTEMPTS = 3;

    /** These commands run in the data directory, so with this in its path each version has an archive of its own. */
    private static final String BY_VERSION = "$(cat PG_VERSION)";

    private static final Pattern PLACEHOLDER = Pattern.compile("%[pfr%]");
    private static final Pattern OFF = Pattern.compile("(?i)off|false|no|0");

    /** Why this member would use the old version's archive on the new version. */
    List<String> problems(Map<String, String> configured) throws IOException {
        var problems = new ArrayList<String>();
        if (!OFF.matcher(configured.getOrDefault("archive_mode", "off")).matches()) {
            if (!configured.getOrDefault("archive_library", "").isEmpty()) {
                problems.add(
                        "archive_library would mix the WAL of both versions in one archive: set it to '' in pg_parameters until the upgrade is over");
            }
            if (!hasBackups() && sharesArchive(configured.getOrDefault("archive_command", ""))) {
                problems.add(
                        "archive_command would mix the WAL of both versions in one archive: in pg_parameters, put %s into its path, or set it to /bin/true until the upgrade is over"
                                .formatted(BY_VERSION));
            }
        }
        for (var file : InheritedConfiguration.parameterFiles(home)) {
            var inherited = Configuration.valuesIn(ServerFiles.text(file));
            for (var name : List.of("restore_command", "archive_cleanup_command")) {
                if (sharesArchive(inherited.getOrDefault(name, ""))) {
                    problems.add(
                            "%s would use the old version's archive: delete its line from %s".formatted(name, file));
                }
            }
        }
        return problems;
    }

    /** A command that is given no file name, such as /bin/true, has no archive. */
    private static boolean sharesArchive(String command) {
        return PLACEHOLDER.matcher(command.replace("%%", "")).find() && !command.contains(BY_VERSION);
    }

    private boolean hasBackups() {
        return settings.cluster().sidecars().backups().isPresent();
    }

    /** On the running primary: closes the current WAL segment, and waits until it is archived with all before it. */
    void requireWorking(UpgradeQueries queries, Map<String, String> running) throws IOException {
        if ("off".equals(running.get("archive_mode"))
                || running.getOrDefault("archive_command", "").isEmpty()) {
            return;
        }
        if (hasBackups() && Files.exists(new BackrestFiles(home).full())) {
            throw new IOException(
                    "WAL is not archived, because the backup repository's disk is full; free space there");
        }
        var failures = "SELECT failed_count FROM pg_catalog.pg_stat_archiver";
        var before = queries.number(failures);
        queries.execute(Configuration.SUPERUSER, "SELECT pg_catalog.pg_switch_wal()");
        var deadline = waiting.deadline(BACKLOG_TIMEOUT);
        for (var file : UnarchivedWal.pending(home.data())) {
            var ready = file.resolveSibling("archive_status").resolve(file.getFileName() + ".ready");
            while (!waiting.until(waiting.deadline(STATISTICS_INTERVAL), POLL_INTERVAL, () -> Files.notExists(ready))
                    || deadline.hasPassed()) {
                if (queries.number(failures) >= before + ARCHIVER_ATTEMPTS) {
                    throw new IOException("archive_command fails for %s; fix the error in PostgreSQL's log first"
                            .formatted(file.getFileName()));
                }
                if (deadline.hasPassed()) {
                    throw new IOException(
                            "archive_command has not caught up within %s, and is at %s; upgrade again when it has"
                                    .formatted(Durations.text(BACKLOG_TIMEOUT), file.getFileName()));
                }
            }
        }
    }

    /**
     * On the stopped primary: archives what its shutdown has not waited for. PostgreSQL closes the last segment before the shutdown checkpoint, so
     * the archive then has every commit.
     *
     * @param script where a command can be kept out of the process list
     */
    void archiveRest(String command, Path script, Duration timeout) throws IOException {
        var deadline = waiting.deadline(timeout);
        var commands = new ProgramRunner(account, home.data()).withShortOutput();
        for (var file : UnarchivedWal.pending(home.data())) {
            if (Files.notExists(file)) {
                continue;
            }
            var name = file.getFileName().toString();
            new ServerFiles(account).updateWithoutSync(script, expand(command, name));
            var ran = commands.run(List.of("sh", script.toString()), deadline.leftOrAtLeast(Duration.ZERO));
            var failure = "the old version's last WAL is not archived: archive_command for " + name;
            switch (ran) {
                case ProgramRunner.Result.Exited exited when exited.succeeded() -> UnarchivedWal.markArchived(file);
                case ProgramRunner.Result.Exited exited ->
                    throw new IOException(failure + " exited with code " + exited.code()
                            + "; check the archive for a partial copy of that file");
                case ProgramRunner.Result.TimedOut _ ->
                    throw new IOException(failure + " did not end within " + Durations.text(timeout));
                case ProgramRunner.Result.NotStarted(var why) ->
                    throw new IOException(failure + " did not start: " + why);
            }
        }
    }

    private static String expand(String command, String name) {
        return PLACEHOLDER
                .matcher(command)
                .replaceAll(found -> Matcher.quoteReplacement(
                        switch (found.group()) {
                            case "%p" -> "pg_wal/" + name;
                            case "%f" -> name;
                            case "%%" -> "%";
                            default -> found.group();
                        }));
    }
}
