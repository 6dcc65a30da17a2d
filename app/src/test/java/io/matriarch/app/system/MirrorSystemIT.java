package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.simulator.lab.LabHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The default repository on three hosts, through changes of primary, lost hosts and a full disk. Needs root. */
@Timeout(value = 25, unit = TimeUnit.MINUTES)
@SuppressWarnings("NullAway.Init") // made first in each test
final class MirrorSystemIT {

    private static final String NAME = "pg-live";
    private static final Pattern FULL = Pattern.compile("(?m)^\\d{8}-\\d{6}F(?= )");

    private UpgradeLab cluster;

    @AfterEach
    void close() throws Exception {
        try (var open = cluster) {
            open.matriarch("events", NAME);
            open.matriarch("backups", NAME);
            System.out.println("logs: " + open.lab.keepLogs());
        }
    }

    @Test
    void everyReignCanBeRestoredAfterTenChangesOfPrimaryAndTheLossOfAHost() throws Exception {
        start();
        awaitMirrors();
        var times = new ArrayList<>(List.of(step(0)));
        try (var _ = cluster.writer(cluster.primary(), "all along")) {
            for (var reign = 1; reign <= 10; reign++) {
                var former = cluster.primary();
                var hosts = cluster.lab.hosts();
                if (reign % 4 == 0) {
                    former.crash();
                    awaitSuccessorOf(former);
                    former.boot();
                } else {
                    whenIdle(
                            "switchover",
                            NAME,
                            "--candidate",
                            hosts.get((hosts.indexOf(former) + 1) % 3).toString());
                }
                cluster.awaitHealth();
                times.add(step(reign));
            }
            step(11);
            loseForGood(cluster.primary());
        }
        step(12);
        whenIdle("restore", NAME, "--latest", "--dry-run");

        var recovery = new ObjectMapper()
                .readTree(cluster.matriarch("backups", NAME, "--ranges", "--output", "json")
                        .output());
        var ranges = recovery.get("ranges").valueStream().toList();
        assertThat(ranges).hasSize(12);
        for (var i = 1; i < ranges.size(); i++) {
            assertThat(Instant.parse(ranges.get(i).get("from").asText()))
                    .isBeforeOrEqualTo(ranges.get(i - 1).get("until").asText());
        }
        assertThat(cluster.hasEvent(1, "archive-gap-found")).isFalse();
        for (var reign = 10; reign >= 0; reign--) {
            whenIdle("restore", NAME, "--time", times.get(reign), "--timeout", "3m");
            assertThat(cluster.sql(cluster.primary(), "select count(*) - 1, max(n) from steps"))
                    .isEqualTo(reign + "|" + reign);
        }
    }

    @Test
    void aMirrorStopsBeforeItsDiskIsFullAndSurvivesAHostThatIsLostDuringACopy() throws Exception {
        start();
        var small = cluster.standbys().getLast();
        var volume = cluster.home(small).resolve("backup");
        small.crash();
        Files.createDirectories(volume);
        run("mount", "-t", "tmpfs", "-o", "size=600m,uid=postgres,mode=700", "mirror", volume.toString());
        try {
            small.boot();
            cluster.awaitHealth();
            awaitMirrors();
            var early = step(1);
            aFullDiskStopsTheMirror(small, volume);
            onlyWhatHasExpiredIsDeleted(small);
            var beforeTheLoss = step(2);

            var primary = cluster.primary();
            cluster.sql(primary, "create table noise as select gen_random_uuid() from generate_series(1, 4000000)");
            whenIdle("backup", NAME, "--type", "full");
            cluster.await(
                    "a copy",
                    () -> cluster.standbys().stream()
                            .anyMatch(
                                    host -> Files.exists(stanza(host, "mirror").resolve("backup.partial"))));
            loseForGood(primary);

            assertThat(cluster.matriarch("restore", NAME, "--time", early, "--dry-run")
                            .output())
                    .contains("no backup from before");
            step(3);
            whenIdle("restore", NAME, "--time", beforeTheLoss, "--timeout", "3m");
            assertThat(cluster.sql(cluster.primary(), "select max(n) from steps"))
                    .isEqualTo("2");
            for (var host : cluster.lab.hosts()) {
                if (!host.equals(primary)) {
                    whenIdle("drill", NAME, "--instance", host.toString());
                }
            }
        } finally {
            run("umount", "--lazy", volume.toString());
        }
    }

    private void aFullDiskStopsTheMirror(LabHost small, Path volume) throws Exception {
        var ballast = volume.resolve("ballast");
        // A standby keeps 300 MiB of this disk free, and a backup is larger than what is left above that.
        run("fallocate", "-l", Long.toString(volume.toFile().getUsableSpace() - (302L << 20)), ballast.toString());
        whenIdle("backup", NAME, "--type", "full");
        cluster.await("the finding", () -> output("risk", NAME).contains("mirror-behind"));
        assertThat(output("risk", NAME)).contains("on %s is".formatted(small), " old (not enough disk space");
        assertThat(volume.toFile().getUsableSpace()).isGreaterThanOrEqualTo(300L << 20);
        assertThat(fullBackupsOn(small)).hasSize(1);
        Files.delete(ballast);
        awaitMirrors();
    }

    private void onlyWhatHasExpiredIsDeleted(LabHost mirror) throws Exception {
        var primary = cluster.primary();
        var both = fullBackupsOn(primary);
        run("rm", "-r", stanza(primary, "backup").resolve(both.getFirst()).toString());
        cluster.await(
                "the lost backup from a mirror",
                () -> !output("backups", NAME).isEmpty()
                        && fullBackupsOn(primary).equals(both));
        assertThat(fullBackupsOn(mirror)).hasSize(2).isEqualTo(both);

        whenIdle("backup", NAME, "--type", "full");
        var kept = fullBackupsOn(primary);
        assertThat(kept).hasSize(2).doesNotContain(both.getFirst());
        cluster.await(
                "the expiry",
                () -> FULL.matcher(output("backups", NAME))
                        .results()
                        .map(MatchResult::group)
                        .toList()
                        .equals(kept));
        awaitMirrors();
        assertThat(cluster.lab.hosts()).allMatch(host -> fullBackupsOn(host).equals(kept));
    }

    private void start() throws Exception {
        cluster = new UpgradeLab(15, List.of());
        cluster.fill(1);
        cluster.sql(cluster.primary(), "set role live; create table steps (n int)");
        cluster.declare("pgbackrest_enabled: false", "pgbackrest_enabled: true");
    }

    private void awaitMirrors() throws InterruptedException {
        cluster.await("the mirrors", () -> {
            var said = output("backups", NAME);
            return said.contains("the backups are on 3 hosts")
                    && said.split("is current", -1).length == 3
                    && cluster.lab.hosts().stream()
                                    .map(this::fullBackupsOn)
                                    .distinct()
                                    .count()
                            == 1;
        });
    }

    /** The lab's hosts share a file system. */
    private void loseForGood(LabHost host) throws Exception {
        host.crash();
        run("rm", "-r", cluster.home(host).resolve("backup").toString());
        awaitSuccessorOf(host);
    }

    private void awaitSuccessorOf(LabHost former) throws InterruptedException {
        cluster.await(
                "a successor",
                () -> cluster.lab.hosts().stream()
                        .anyMatch(host -> !host.equals(former)
                                && host.toString().equals(cluster.lab.holder())
                                && host.ask("select pg_is_in_recovery()").equals(Optional.of("f"))));
    }

    /** Waits for the backup that a new primary takes by itself. */
    private void whenIdle(String... command) throws Exception {
        var run = cluster.matriarch(command);
        for (var waits = 0;
                run.exitCode() != 0 && run.output().matches("(?s).*(busy with|in progress).*") && waits < 30;
                waits++) {
            cluster.lab.time().sleep(Duration.ofSeconds(1));
            run = cluster.matriarch(command);
        }
        assertThat(run.exitCode()).as(run.output()).isZero();
    }

    /** Returns a time after its commit. */
    private String step(int number) throws Exception {
        cluster.sql(cluster.primary(), "insert into steps values (%d)".formatted(number));
        return cluster.sql(cluster.primary(), "select clock_timestamp() from pg_sleep(1)");
    }

    private Path stanza(LabHost host, String part) {
        return cluster.home(host).resolve("backup").resolve(part).resolve(NAME);
    }

    private List<String> fullBackupsOn(LabHost host) {
        return Stream.ofNullable(stanza(host, "backup").toFile().list())
                .flatMap(Stream::of)
                .filter(name -> name.endsWith("F"))
                .sorted()
                .toList();
    }

    private String output(String... command) {
        try {
            return cluster.matriarch(command).output();
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void run(String... command) throws Exception {
        assertThat(new ProcessBuilder(command).inheritIO().start().waitFor())
                .as(String.join(" ", command))
                .isZero();
    }
}
