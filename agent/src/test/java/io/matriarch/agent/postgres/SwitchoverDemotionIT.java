package io.matriarch.agent.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.system.ShutdownIT;
import io.matriarch.core.testing.Eventually;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A real leader makes room for a standby. */
class SwitchoverDemotionIT {

    private static final int CLIENTS = 8;

    @Test
    void theSuccessorHasAllThatWasCommittedAndTheOldLeaderStreamsFromItAsItIs() throws Exception {
        try (var herd = LocalServers.streaming(3)) {
            var old = herd.member(1);
            var next = herd.member(2);
            old.execute("CREATE TABLE t (i int)");
            herd.awaitStreaming(3, 1);
            ShutdownIT.standStill(herd.member(3));
            var acknowledged = new ConcurrentSkipListSet<Integer>();
            var over = new AtomicBoolean();
            var clients = IntStream.range(0, CLIENTS)
                    .mapToObj(client -> Thread.ofVirtual().start(() -> write(old, client, acknowledged, over::get)))
                    .toList();
            Eventually.asserting(
                    LocalServers.LIMIT, () -> assertThat(acknowledged).hasSizeGreaterThan(1_000));

            LocalServers.assertDone(old.server()
                    .stop(LocalServers.LIMIT, Optional.of(next.settings().instance())));
            over.set(true);
            for (var client : clients) {
                client.join();
            }
            assertThat(isCleanlyShutDown(old))
                    .as("it did not wait for the one that stands still")
                    .isFalse();
            assertThat(old.server().endOfWal()).isPresent();
            LocalServers.assertDone(next.server().promote(Duration.ofSeconds(10)));
            LocalServers.assertDone(next.server().converge());
            var written = Stream.of(
                            next.query("SELECT string_agg(i::text, ',') FROM t").split(",", -1))
                    .map(Integer::valueOf)
                    .toList();
            assertThat(written).containsAll(acknowledged);

            assertThat(old.server().compareWith(next.asUpstream())).isEqualTo(new Fit.CanStream());
            LocalServers.assertDone(old.server().startStandby(next.asUpstream()));
            herd.awaitStreaming(1, 2);
        }
    }

    /** Without waiting for the disk; whoever is thrown out comes back at once. */
    private static void write(LocalServers.Animal leader, int client, Set<Integer> acknowledged, BooleanSupplier over) {
        var next = client;
        while (!over.getAsBoolean()) {
            try (var connection = leader.superuser();
                    var statement = connection.createStatement()) {
                statement.execute("SET synchronous_commit = off");
                while (true) {
                    statement.execute("INSERT INTO t VALUES (" + next + ")");
                    acknowledged.add(next);
                    next += CLIENTS;
                }
            } catch (SQLException thrownOut) {
                next += CLIENTS;
            }
        }
    }

    @Test
    void whereTheSuccessorDoesNotStreamTheServerIsShutDown() {
        try (var herd = LocalServers.streaming(2)) {
            var old = herd.member(1);
            LocalServers.assertDone(herd.member(2).server().stop(LocalServers.LIMIT));
            LocalServers.assertDone(old.server()
                    .stop(
                            LocalServers.LIMIT,
                            Optional.of(herd.member(2).settings().instance())));
            assertThat(isCleanlyShutDown(old)).isTrue();
        }
    }

    private static boolean isCleanlyShutDown(LocalServers.Animal animal) {
        return animal.server().inspect() instanceof DataDirectory.Present present && present.cleanlyShutDown();
    }
}
