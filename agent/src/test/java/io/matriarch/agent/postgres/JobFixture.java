package io.matriarch.agent.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.server.Backrest;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.BackupSecrets;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.BundleSpec;
import io.matriarch.protocol.backup.DrillSpec;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.job.JobOrders;
import io.matriarch.protocol.job.JobResult;
import io.matriarch.protocol.job.JobStatus;
import io.matriarch.protocol.job.SideJob;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.report.IntegrityReport;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One real primary with an encrypted repository, and an orchestrator's part in its jobs. */
public final class JobFixture implements AutoCloseable {

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final BackupSpec ENCRYPTED = new BackupSpec(Optional.empty(), 2, false)
            .with()
            .bundles(Optional.of(new BundleSpec(Optional.of(65_536L), Optional.empty())))
            .cipherRevision(Optional.of(1))
            .build();

    final LocalServers herd = LocalServers.of(
            1,
            "",
            ClusterSettings.defaults()
                    .withParameters(new TreeMap<>(Map.of("max_prepared_transactions", "2")))
                    .withPeriphery(SidecarSettings.NONE.withBackups(Optional.of(ENCRYPTED))),
            new TreeMap<>(),
            new BackupSecrets(Optional.empty(), Optional.of(new Secret("right-key"))));
    public final LocalServers.Animal primary = herd.member(1);
    public final Backrest backups = new Backrest(primary.home(), LocalServers.account(), Ticker.system());
    public final IntegrityWork work = backups.integrity().orElseThrow();
    public volatile IntegrityReport report = IntegrityReport.NONE;
    private int jobs;

    public JobFixture() {
        herd.bootstrap(1);
        work.start(primary::settings, () -> true, told -> report = told);
        primary.execute(
                "CREATE TABLE ledger AS SELECT g AS id, md5(g::text) AS note FROM generate_series(1, 5000) g",
                "CREATE INDEX ledger_id ON ledger (id)",
                "VACUUM FREEZE ledger");
    }

    public Outcome backUp(BackupType type) {
        return backups.take(primary.settings(), type, _ -> {});
    }

    public ArchiveReport look() {
        return backups.inspect(primary.settings(), true);
    }

    public JobResult drill(boolean oldest, String... assertions) {
        return run(new SideJob.Drill(
                oldest,
                1,
                Stream.of(assertions)
                        .map(sql -> new DrillSpec.Assertion(new DatabaseName("postgres"), sql))
                        .toList()));
    }

    /** To its end; nothing of it may be left. */
    JobResult run(SideJob.Work what) {
        var result = until(what, status -> status.result().isPresent()).result().orElseThrow();
        assertThat(leftovers()).isEmpty();
        dropAll();
        return result;
    }

    public JobStatus until(SideJob.Work what, Predicate<JobStatus> reached) {
        var job = new SideJob(new OperationId("job-" + ++jobs), what, Instant.EPOCH);
        Eventually.asserting(LIMIT, () -> {
            work.order(new JobOrders(List.of(job), report.prepared(), List.of(job), true, List.of()));
            assertThat(report.job(job.id())
                            .filter(reached.or(status -> status.result().isPresent())))
                    .as("%s", report)
                    .isPresent();
        });
        return report.job(job.id()).orElseThrow();
    }

    public void dropAll() {
        Eventually.asserting(LIMIT, () -> {
            work.order(JobOrders.NONE);
            assertThat(report.jobs()).isEmpty();
        });
    }

    public List<Path> leftovers() {
        try {
            return ServerFiles.siblings(primary.home().data(), ".");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the name of the segment. */
    public String archiveSegment() {
        primary.execute("INSERT INTO ledger VALUES (0)");
        var name = primary.query("SELECT pg_walfile_name(pg_switch_wal())");
        Eventually.asserting(
                LIMIT,
                () -> assertThat(primary.home().data().resolve("pg_wal/archive_status/" + name + ".done"))
                        .exists());
        return name;
    }

    /** The last file of the repository whose path has that part. */
    public Path stored(String part) throws IOException {
        return repository().stream()
                .filter(file -> file.toString().contains(part))
                .toList()
                .getLast();
    }

    public List<Path> repository() throws IOException {
        try (var tree = Files.walk(primary.home().directory().resolve("backup"))) {
            return tree.filter(Files::isRegularFile).sorted().toList();
        }
    }

    public String fileOf(String relation) {
        return primary.query("SELECT pg_relation_filepath('%s')".formatted(relation));
    }

    /** A second call repairs the file. */
    public static void flipByte(Path file) throws IOException {
        var bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2 + 3000] ^= 1;
        Files.write(file, bytes);
    }

    @Override
    public void close() {
        work.dropAll();
        work.stop();
        herd.close();
    }
}
