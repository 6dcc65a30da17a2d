package io.matriarch.agent.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.JobFixture;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.RecoveryProgress;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.job.JobResult;
import io.matriarch.protocol.job.SideJob;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Recoveries to just before the commit of a DROP DATABASE. */
final class InvalidDatabaseIT {

    @Test
    void theRecoveryFailsAndNamesATargetAtWhichTheDatabaseIsWhole() throws IOException {
        try (var cluster = new JobFixture()) {
            var primary = cluster.primary;
            primary.execute("CREATE DATABASE shop");
            LocalServers.assertDone(cluster.backUp(BackupType.FULL));
            primary.execute("SELECT pg_sleep(1.1)", "INSERT INTO ledger VALUES (0)", "INSERT INTO ledger VALUES (0)");
            cluster.archiveSegment();
            var before = Instant.parse(primary.query("SELECT to_json(now() AT TIME ZONE 'UTC') #>> '{}' || 'Z'"));
            primary.execute("DROP DATABASE shop");
            cluster.archiveSegment();
            var asked = RestoreSpec.to(new RecoveryTarget.Moment(before));

            var refused = cluster.backups
                    .restore(primary.settings(), new OperationId("first-try"), asked, _ -> {})
                    .toString();
            assertThat(refused)
                    .contains("the database shop is invalid", "--exclusive --timeline 1", "--accept-invalid-databases");
            assertThat(cluster.leftovers()).isEmpty();

            var time = found("use --time (\\S+)\\.", branch(cluster, asked).problem());
            assertThat(branch(cluster, RestoreSpec.to(RecoveryTarget.parse("time", Optional.of(time))))
                            .problem())
                    .isEmpty();
            LocalServers.assertDone(cluster.backups.restore(
                    primary.settings(), new OperationId("accepted"), asked.acceptingInvalid(true), _ -> {}));

            var earlier = new RestoreSpec(
                    RecoveryTarget.parse("lsn", Optional.of(found("--lsn (\\S+)", refused))),
                    Optional.empty(),
                    Optional.empty(),
                    true);
            var last = new AtomicReference<Progress>();
            var restore = new OperationId("earlier");
            LocalServers.assertDone(cluster.backups.restore(primary.settings(), restore, earlier, last::set));
            assertThat(Objects.requireNonNull(last.get())
                            .recovered()
                            .flatMap(RecoveryProgress::reached)
                            .orElseThrow())
                    .isBetween(before.minusSeconds(10), before);
            LocalServers.assertDone(primary.server().stop(LocalServers.LIMIT));
            LocalServers.assertDone(primary.server().takeRestored(restore));
            LocalServers.assertDone(primary.server().startPrimary());
            LocalServers.awaitState(primary, ServerState.RUNNING);
            assertThat(
                            primary.query(
                                    "SELECT datconnlimit || ' ' || (SELECT count(*) FROM ledger WHERE id = 0) FROM pg_database WHERE datname = 'shop'"))
                    .isEqualTo("-1 3");
        }
    }

    private static JobResult branch(JobFixture cluster, RestoreSpec to) {
        var result = cluster.until(
                        new SideJob.Branch(Optional.of(to), Duration.ofMinutes(5), Optional.empty()), _ -> false)
                .result()
                .orElseThrow();
        cluster.dropAll();
        return result;
    }

    private static String found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError(text))
                .group(1);
    }
}
