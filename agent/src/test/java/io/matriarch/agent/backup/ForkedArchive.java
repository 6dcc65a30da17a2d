package io.matriarch.agent.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.directory.RestoredData;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.recovery.BackrestRestore;
import io.matriarch.agent.recovery.RestoreSources;
import io.matriarch.agent.server.Backrest;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.wal.DataInspection;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The shared repository of a real cluster after a failover. The old primary has archived discarded commits in the segment of the fork and in
 * the next. Member 2 is the new primary, and member 3 has been stopped since before the fork. Member 4 has no data.
 */
final class ForkedArchive implements AutoCloseable {

    enum Kind {
        WAL_OF_BACKUP,
        WAL_BEFORE_FORK,
        PARENT_AT_FORK,
        CHILD_AT_FORK,
        WAL_AFTER_FORK,
        LAST_WAL,
        HISTORY,
        TABLE_IN_BACKUP,
        MANIFEST,
        BACKUP_INFO,
        ARCHIVE_INFO
    }

    enum Damage {
        TRUNCATED,
        REMOVED
    }

    enum Target {
        IMMEDIATE("backup"),
        LSN("acknowledged backup before"),
        XID("acknowledged backup before"),
        NAME("acknowledged backup before"),
        TIME("acknowledged backup before"),
        LATEST("acknowledged backup before later");

        final String rows;

        Target(String rows) {
            this.rows = rows;
        }
    }

    static final String ROWS = "SELECT string_agg(DISTINCT what, ' ' ORDER BY what) FROM orders";
    static final String REFUSED = "refused: ";

    private final ServerFiles files = new ServerFiles(LocalServers.account());
    private final Path repository = Files.createTempDirectory("repository-");
    private final Map<Kind, String> names = new EnumMap<>(Kind.class);
    private final Map<Target, RecoveryTarget> targets = new EnumMap<>(Target.class);
    private final Map<Path, byte[]> originals = new HashMap<>();
    final LocalServers herd;
    final LocalServers.Animal primary;

    ForkedArchive() throws IOException {
        LocalServers.account().own(repository);
        var shared = Optional.of(new BackupSpec(Optional.of(repository.toString()), 2, false));
        herd = LocalServers.of(
                4,
                "",
                ClusterSettings.defaults().withPeriphery(SidecarSettings.NONE.withBackups(shared)),
                new TreeMap<>());
        primary = herd.member(2);
    }

    void failOver() {
        var old = herd.member(1);
        herd.bootstrap(1);
        herd.join(2, 1);
        herd.join(3, 1);
        old.execute("CREATE TABLE orders AS SELECT 'backup' AS what");
        var backups = new Backrest(old.home(), LocalServers.account(), Ticker.system());
        LocalServers.assertDone(backups.take(old.settings(), BackupType.FULL, _ -> {}));
        var start = backups.inspect(old.settings(), true).backups().getFirst().from();
        names.put(Kind.WAL_OF_BACKUP, old.query("SELECT pg_walfile_name('%s')".formatted(start)) + "-.*");
        names.put(Kind.TABLE_IN_BACKUP, old.query("SELECT pg_relation_filenode('orders')") + "\\.lz4");
        LocalServers.assertDone(herd.member(3).server().stop(LocalServers.LIMIT));
        names.put(Kind.WAL_BEFORE_FORK, archive(old, "before"));
        insert(old, "before");
        herd.awaitStreaming(2, 1);
        LocalServers.assertDone(primary.server().promote(LocalServers.LIMIT));
        LocalServers.assertDone(primary.server().converge());

        var xid = primary.query("INSERT INTO orders VALUES ('acknowledged') RETURNING txid_current()");
        targets.put(Target.XID, new RecoveryTarget.Transaction(Long.parseLong(xid)));
        targets.put(
                Target.LSN,
                new RecoveryTarget.Position(Lsn.parse(primary.query("SELECT pg_current_wal_insert_lsn()"))));
        primary.execute("SELECT pg_create_restore_point('point')", "SELECT pg_sleep(1)");
        targets.put(Target.NAME, new RecoveryTarget.RestorePoint("point"));
        targets.put(Target.TIME, new RecoveryTarget.Moment(Instant.now().truncatedTo(ChronoUnit.MILLIS)));
        targets.put(Target.IMMEDIATE, new RecoveryTarget.EndOfBackup());
        targets.put(Target.LATEST, new RecoveryTarget.EndOfWal());

        // The abandoned timeline has every one of those targets too.
        for (var i = 0; i < 20; i++) {
            old.execute("INSERT INTO orders SELECT 'discarded' FROM generate_series(1, 1000)");
        }
        old.execute("SELECT pg_create_restore_point('point')");
        names.put(Kind.PARENT_AT_FORK, archive(old, "discarded"));
        archive(old, "discarded");
        LocalServers.assertDone(old.server().kill());

        new Backrest(primary.home(), LocalServers.account(), Ticker.system()).inspect(primary.settings(), true);
        names.put(Kind.CHILD_AT_FORK, archive(primary, "acknowledged"));
        names.put(Kind.WAL_AFTER_FORK, archive(primary, "later"));
        names.put(Kind.LAST_WAL, archive(primary, "later"));
        names.put(Kind.HISTORY, "00000002.history");
        names.put(Kind.MANIFEST, "backup.manifest");
        names.put(Kind.BACKUP_INFO, "backup.info");
        names.put(Kind.ARCHIVE_INFO, "archive.info");
        assertThat(segment(Kind.CHILD_AT_FORK))
                .endsWith(segment(Kind.PARENT_AT_FORK).substring(8));
    }

    private static void insert(LocalServers.Animal server, String what) {
        server.execute("INSERT INTO orders VALUES ('%s')".formatted(what));
    }

    /** Returns the pattern of the file's name in the repository. */
    private static String archive(LocalServers.Animal server, String what) {
        insert(server, what);
        var name = server.query("SELECT pg_walfile_name(pg_switch_wal())");
        Eventually.asserting(
                LocalServers.LIMIT,
                () -> assertThat(server.home().data().resolve("pg_wal/archive_status/" + name + ".done"))
                        .exists());
        return name + "-.*";
    }

    String segment(Kind kind) {
        return Objects.requireNonNull(names.get(kind)).substring(0, 24);
    }

    /** Returns where the file is, or was. */
    Path damage(Kind kind, Damage damage) throws IOException {
        var name = Objects.requireNonNull(names.get(kind));
        try (var tree = Files.walk(repository)) {
            var file = tree.filter(one -> one.getFileName().toString().matches(name))
                    .findFirst()
                    .orElseThrow();
            var bytes = Files.readAllBytes(file);
            originals.put(file, bytes);
            switch (damage) {
                case TRUNCATED -> Files.write(file, Arrays.copyOf(bytes, bytes.length / 5));
                case REMOVED -> Files.delete(file);
            }
            return file;
        }
    }

    void repair() throws IOException {
        for (var original : originals.entrySet()) {
            LocalServers.account().own(Files.write(original.getKey(), original.getValue()));
        }
        originals.clear();
    }

    /** The rows of the restored data, or {@link #REFUSED} and the reason. Either way the primary has to be as it was. */
    String restore(Target target) throws IOException {
        var home = primary.home();
        var operation = new OperationId("restore");
        var restore = new BackrestRestore(
                home,
                LocalServers.account(),
                new RestoreSources(
                        new Repositories(home, LocalServers.account(), Ticker.system()),
                        DataInspection.of(home, LocalServers.account())));
        // For a time, an orchestrator takes the timeline from the journal.
        var timeline = Optional.of(new Timeline(2)).filter(_ -> target == Target.TIME);
        var restoration =
                new RestoreSpec(Objects.requireNonNull(targets.get(target)), Optional.empty(), timeline, false);

        var outcome = restore.make(
                primary.settings(), primary.settings().instance().cluster(), operation, restoration, _ -> {});

        assertThat(primary.query(ROWS)).isEqualTo(Target.LATEST.rows);
        if (outcome instanceof Outcome.Failed(var why)) {
            assertThat(ServerFiles.siblings(home.data(), ".")).isEmpty();
            return REFUSED + why;
        }
        var rows = rowsIn(RestoredData.of(home.data(), operation));
        restore.discard(operation);
        return rows;
    }

    /** What a new cluster, which has no data directory to tell it the timeline, would follow to the end of the archive. */
    Timeline latestWithoutData() throws IOException {
        var home = primary.home();
        var repositories = new Repositories(home, LocalServers.account(), Ticker.system());
        var self = primary.settings().instance();
        return new RestoreSources(repositories, DataInspection.of(herd.member(4).home(), LocalServers.account()))
                .leadingTo(self, repositories.all(self.cluster()), RestoreSpec.to(new RecoveryTarget.EndOfWal()))
                .getFirst()
                .plan()
                .path()
                .timeline();
    }

    private String rowsIn(Path data) throws IOException {
        var major =
                Integer.parseInt(Files.readString(data.resolve("PG_VERSION")).strip());
        var program = Programs.require(primary.home(), major).of("postgres");
        files.write(data.resolve("query"), "COPY (%s) TO '%s'\n".formatted(ROWS, data.resolve("rows")));
        BackrestRepository.outputOf(new ProgramRunner(LocalServers.account(), data)
                .runWhileActive(
                        List.of(program.toString(), "--single", "-F", "-D", data.toString(), "postgres"),
                        data.resolve("query"),
                        LocalServers.LIMIT));
        return Files.readString(data.resolve("rows")).strip();
    }

    @Override
    public void close() throws IOException {
        herd.close();
        files.deleteTree(repository);
    }
}
