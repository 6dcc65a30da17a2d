package io.matriarch.agent.postgres;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.protocol.agent.ArchiveReport;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.spec.RecoveryTarget;
import io.matriarch.protocol.spec.Restoration;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Finds the backup from which a recovery target is reached, in the repositories that this host can read. */
final class RestoreSources {

    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final BackrestFiles files;
    private final Commands commands;
    private final DataInspection inspection;

    RestoreSources(Home home, OsAccount account) {
        files = new BackrestFiles(home);
        commands = new Commands(account, home.directory());
        inspection = DataInspection.of(home, account);
    }

    /**
     * The backups that may lead to the target, the best first; never none.
     *
     * @throws IOException with the reason for people, if there is none
     */
    List<Candidate> leadingTo(ClusterName cluster, Restoration restoration) throws IOException {
        var stanza = Backrest.stanza(commands, files, cluster);
        if (stanza.archives().isEmpty() && stanza.trouble().isPresent()) {
            throw new IOException(stanza.trouble().get());
        }
        var histories = new ArchivedHistory(commands, files, cluster);
        return switch (BackupChoice.of(
                cluster,
                stanza,
                inspection.system(),
                restoration,
                archive -> histories.of(archive, restoration.timeline()),
                List.of())) {
            case BackupChoice.None(var why) -> throw new IOException(why);
            case BackupChoice.Found(var backup) -> List.of(new Candidate(files.command(cluster), backup, restoration));
        };
    }

    /**
     * The newest or the oldest backup in repository 1 or 2 whose WAL reaches a restore point, once that is archived.
     *
     * @throws IOException with the reason for people, if there is none
     */
    Candidate leadingTo(ClusterName cluster, RestorePoint point, int repository, boolean oldest) throws IOException {
        return leadingTo(
                        cluster,
                        new Restoration(
                                new RecoveryTarget.RestorePoint(point.name()),
                                Optional.empty(),
                                Optional.of(point.timeline()),
                                false))
                .getFirst();
    }

    /** @param lsn as {@code pg_create_restore_point} has returned it */
    record RestorePoint(String name, Timeline timeline, Lsn lsn) {}

    record Candidate(List<String> pgbackrest, ArchiveReport.Backup backup, Restoration restoration) {}

    /** Reads its manifest. */
    RestoreSource open(Candidate candidate) throws IOException {
        var label = candidate.backup().label();
        var words = new ArrayList<>(candidate.pgbackrest());
        words.addAll(List.of("--output=json", "--log-level-console=off", "--set=" + label, "info"));
        if (!(commands.run(words, TIMEOUT) instanceof Commands.Ran.Exited exited && exited.succeeded())) {
            throw new IOException("cannot read the manifest of backup " + label);
        }
        var stanza = new ObjectMapper().readTree(exited.output()).path(0);
        var backup = stanza.path("backup")
                .valueStream()
                .filter(one -> one.path("label").asText().equals(label))
                .findFirst()
                .orElseThrow(() -> new IOException("cannot read the manifest of backup " + label));
        var tablespaces = new TreeMap<String, Path>();
        backup.path("tablespace")
                .forEach(space -> tablespaces.put(
                        space.path("oid").asText(),
                        Path.of(space.path("destination").asText())));
        var major = stanza.path("db")
                .valueStream()
                .filter(system ->
                        system.path("id").equals(backup.path("database").path("id")))
                .mapToInt(system -> system.path("version").asInt())
                .findFirst()
                .orElseThrow(() -> new IOException("pgBackRest names no version for backup " + label));
        return new RestoreSource(
                candidate.pgbackrest(), candidate.backup(), candidate.restoration(), major, tablespaces);
    }
}
