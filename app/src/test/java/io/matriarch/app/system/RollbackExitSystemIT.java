package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A rollback whose fallback is lost before any member is cloned. Needs root. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class RollbackExitSystemIT {
    @Test
    void aForcedAbortReturnsToTheUpgradedData() throws Exception {
        try (var cluster = new UpgradeLab(15, List.of())) {
            var name = cluster.lab.cluster().value();
            cluster.fill(2);
            cluster.awaitHealth();
            var fallback = cluster.standbys().getLast();
            var others = List.of(cluster.primary(), cluster.standbys().getFirst());
            cluster.succeeds("upgrade", name, "--to", "18");
            cluster.sql(cluster.primary(), "insert into written (writer) values ('upgraded')");
            // pg_basebackup fails on a file that the server cannot read.
            var unreadable = Files.createFile(
                    cluster.home(fallback).resolve("data/unreadable"), PosixFilePermissions.asFileAttribute(Set.of()));
            var from = cluster.nextEvent();
            try {
                cluster.succeeds("upgrade", name, "--rollback", "--yes", "--no-wait");
                for (var host : others) {
                    cluster.await("the cleanup on " + host, () -> cluster.hasEvent(from, host + " rejoins"));
                }

                fallback.crash();
                cluster.await("a forced exit", () -> operations(cluster).contains("returns to PostgreSQL 18"));
                cluster.succeeds("abort", name, "upgrade", "--force");

                cluster.await("the return", () -> cluster.hasEvent(from, "is upgraded to PostgreSQL 18"));
                cluster.assertIntact(others, 18);
                assertThat(cluster.rowsOf("upgraded", cluster.primary())).isOne();
                Files.delete(unreadable);
                fallback.boot();
                cluster.succeeds("upgrade", name, "--confirm");
                cluster.awaitHealth();
                cluster.assertIntact(cluster.lab.hosts(), 18);
                cluster.succeeds("replay", name, "--verify");
            } finally {
                System.out.println(cluster.matriarch("events", name).output()
                        + cluster.matriarch("sla", name).output());
            }
        }
    }

    private static String operations(UpgradeLab cluster) {
        try {
            return cluster.succeeds("operations");
        } catch (IOException | InterruptedException failure) {
            throw new AssertionError(failure);
        }
    }
}
