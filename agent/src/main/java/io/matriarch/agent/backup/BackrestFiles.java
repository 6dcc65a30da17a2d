package io.matriarch.agent.backup;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.state.SitePair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * pgBackRest's configuration files and commands for a server. Its directories are below the instance's, so that several
 * instances can share a machine.
 *
 * @see <a href="https://pgbackrest.org/configuration.html">pgBackRest's configuration reference</a>
 */
public record BackrestFiles(Home home) {

    public static final String PROGRAM = "pgbackrest";

    /** A backup, an expiry or a restore is ended when it has done nothing for this long. pgBackRest's own timeouts are shorter. */
    public static final Duration IDLE = Duration.ofHours(1);

    /**
     * The beginning of every restore_command. When a segment cannot be fetched, PostgreSQL asks for the same segment of the parent timeline
     * (XLogFileReadAnyTLI), which holds discarded commits after the fork. Its first request is always the right one, so each request is noted,
     * and the same process gets no earlier timeline of that segment. The note is overwritten in place, which also works on a full disk.
     */
    public static final String NO_PARENT_TIMELINE = String.join(
            "; ",
            "set -- %f",
            "read -r pid last 2>/dev/null <matriarch.wal-request",
            "case $1 in *.history) ;; *) [ \"$pid ${last#????????}\" = \"$PPID ${1#????????}\" ] && [ \"$last\" '>' \"$1\" ] && exit 1;; esac",
            "echo \"$PPID $1\" 1<>matriarch.wal-request || exit 1; ");

    public static final String PUSH_SCRIPT = "archive-push.sh";

    private static final String PUSH_SCRIPT_TEXT = ServerFiles.resource(BackrestFiles.class, PUSH_SCRIPT);

    public Path directory() {
        return home.directory().resolve(PROGRAM);
    }

    public Path configuration() {
        return directory().resolve("pgbackrest.conf");
    }

    /** While this file exists no WAL is archived, which leaves the remaining disk space to PostgreSQL. */
    public Path full() {
        return directory().resolve("full");
    }

    /** With two repositories each has a file of its own as well, so that a command does not wait for the other. */
    private Path configuration(int repository) {
        return directory().resolve("repo" + repository + ".conf");
    }

    /** Writes all files. They hold secrets, so only PostgreSQL's account can read them. */
    public void write(ServerFiles files, ServerSettings settings, BackupSpec backups, Path sockets) throws IOException {
        var text = text(settings, backups, sockets);
        files.directory(directory());
        new ArchiveGate(home, files).reconfigure(text.ofAll(), () -> write(files, text));
    }

    private void write(ServerFiles files, BackrestConfiguration text) throws IOException {
        var changes = Files.exists(configuration())
                && !Files.readString(configuration()).equals(text.ofAll());
        if (changes) {
            // The files that it marks as pushed later would count for the new repository.
            new AsyncArchiver(home).kill();
        }
        files.updateWithoutSync(configuration(), text.ofAll());
        // The script goes by whether repo2.conf exists.
        if (text.backups().repositories() == 2) {
            files.updateWithoutSync(configuration(1), text.of(1));
            files.updateWithoutSync(configuration(2), text.of(2));
        } else {
            Files.deleteIfExists(configuration(2));
            Files.deleteIfExists(configuration(1));
        }
        // The script locks these, and could not create them on a full disk.
        files.touch(directory().resolve("push-1.turn"));
        files.touch(directory().resolve("push-2.turn"));
        files.update(directory().resolve(PUSH_SCRIPT), PUSH_SCRIPT_TEXT);
    }

    /** The text of {@link #configuration()}. */
    public String render(ServerSettings settings, BackupSpec backups, Path sockets) {
        return text(settings, backups, sockets).ofAll();
    }

    private BackrestConfiguration text(ServerSettings settings, BackupSpec backups, Path sockets) {
        return new BackrestConfiguration(
                home,
                directory(),
                settings,
                backups,
                sockets,
                Runtime.getRuntime().availableProcessors());
    }

    /** A command that sees only repository 1 or 2, under that number. */
    public List<String> commandIn(int repository, ServerSettings settings, String... words) {
        var hasTwo = settings.cluster()
                .sidecars()
                .backups()
                .filter(backups -> backups.repositories() == 2)
                .isPresent();
        return command(
                hasTwo ? configuration(repository) : configuration(),
                settings.instance().cluster(),
                words);
    }

    /** A command of pgBackRest about the backups of that cluster. */
    public List<String> command(ClusterName cluster, String... words) {
        return command(configuration(), cluster, words);
    }

    private static List<String> command(Path configuration, ClusterName cluster, String... words) {
        var command = new ArrayList<String>();
        command.add(PROGRAM);
        command.add("--config=" + configuration);
        command.add("--stanza=" + cluster);
        command.addAll(List.of(words));
        return command;
    }

    /**
     * PostgreSQL's archive_command. Where pgBackRest or disk space is missing, or the repository is another cluster's ({@link ArchiveGate}), WAL
     * is dropped so that PostgreSQL keeps running, and the agent reports it.
     */
    public String archiveCommand(ServerSettings settings) {
        return "command -v %s >/dev/null || exit 0; exec sh %s %s \"%%p\""
                .formatted(PROGRAM, quoted(directory().resolve(PUSH_SCRIPT)), stanza(settings));
    }

    /**
     * PostgreSQL's restore_command. It fetches no history file: the archive may have timelines outside the primary's
     * history, and recovery would follow the newest. Every failure exits with 1, so that a standby tries again. The
     * other site's stanza is asked only if the first lacks the file (1) or cannot be opened (103), as before its site
     * has been primary.
     */
    public String restoreCommand(ServerSettings settings) {
        var get = stanzas(settings).stream()
                .map(stanza -> "%s --config=%s --stanza=%s archive-get %%f \"%%p\""
                        .formatted(PROGRAM, quoted(configuration()), stanza))
                .collect(Collectors.joining("; case $? in 0) exit 0;; 1|103) ;; *) exit 1;; esac; "));
        return "case %%f in *.history) exit 1;; esac; command -v %s >/dev/null || exit 1; %s%s || exit 1"
                .formatted(PROGRAM, NO_PARENT_TIMELINE, get);
    }

    /** Where WAL may be archived: two sites that share a repository each archive what they have written. */
    public static List<ClusterName> stanzas(ServerSettings settings) {
        var own = settings.instance().cluster();
        var both = Stream.of(
                        own, SitePair.of(settings.cluster()).map(SitePair::peer).orElse(own))
                .distinct()
                .toList();
        return settings.cluster().databaseSettings().upstream().isPresent() ? both.reversed() : both;
    }

    /** One word of an archive_command or a restore_command. */
    public static String quoted(Object word) {
        return "'" + word.toString().replace("'", "'\\''").replace("%", "%%") + "'";
    }

    private static String stanza(ServerSettings settings) {
        return settings.instance().cluster().value();
    }
}
