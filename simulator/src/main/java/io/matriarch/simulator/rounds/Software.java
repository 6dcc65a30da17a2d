package io.matriarch.simulator.rounds;

import io.matriarch.simulator.installation.InstallationFailure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What is installed, and so which rounds can run. A lab starts on the oldest version and is upgraded to the next one.
 *
 * @param homes for each major version, the directory that has its {@code bin}
 */
record Software(SortedMap<Integer, Path> homes, boolean hasPgBackRest) {

    private static final int OLDEST = 14;
    private static final int NEWEST = 18;

    /** The newest version that Debian 12's pgBackRest knows. */
    private static final int NEWEST_WITH_BACKUPS = 15;

    /** @param more directories with {@code MAJOR/bin}, besides the distribution's */
    static Software find(List<Path> more) {
        var homes = new TreeMap<Integer, Path>();
        IntStream.rangeClosed(OLDEST, NEWEST)
                .forEach(major -> Stream.concat(
                                Stream.of("/usr/lib/postgresql/", "/usr/pgsql-"),
                                more.stream().map(directory -> directory.toAbsolutePath() + "/"))
                        .map(prefix -> Path.of(prefix + major))
                        .filter(home -> Files.isExecutable(home.resolve("bin/postgres"))
                                && Files.isExecutable(home.resolve("bin/pg_amcheck")))
                        .findFirst()
                        .ifPresent(home -> homes.put(major, home)));
        if (homes.isEmpty()) {
            throw new InstallationFailure(
                    "PostgreSQL %d to %d with pg_amcheck is not installed; install it, or name its directory with --postgresql"
                            .formatted(OLDEST, NEWEST));
        }
        return new Software(
                homes,
                Stream.of("/usr/bin", "/usr/local/bin")
                        .anyMatch(bin -> Files.isExecutable(Path.of(bin, "pgbackrest"))));
    }

    int oldMajor() {
        return homes.firstKey();
    }

    int newMajor() {
        return homes.keySet().stream().skip(1).findFirst().orElse(oldMajor());
    }

    boolean canRun(Scenario scenario) {
        return (hasPgBackRest || !scenario.needsBackups()) && (homes.size() > 1 || !scenario.upgrades());
    }

    /** Whether a lab that is built for that scenario takes backups. */
    boolean hasBackups(Scenario scenario) {
        return hasPgBackRest && (!scenario.upgrades() || newMajor() <= NEWEST_WITH_BACKUPS);
    }

    List<String> leftOut() {
        var lines = new ArrayList<>(List.of(
                "async mode: the cluster has pg_rpo 0, so that no lost write has an excuse",
                "Patroni: the cluster is released to plain replication, and adopted from it"));
        if (!hasPgBackRest) {
            lines.add("the rounds with a backup or restore: pgBackRest is not installed");
        }
        if (homes.size() == 1) {
            lines.add("the rounds with a major upgrade: only PostgreSQL %d was found; see --postgresql"
                    .formatted(oldMajor()));
        } else if (hasPgBackRest && !hasBackups(Scenario.UPGRADE)) {
            lines.add("backups during major upgrades: not every pgBackRest knows PostgreSQL " + newMajor());
        }
        return lines;
    }
}
