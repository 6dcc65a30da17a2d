package io.matriarch.simulator.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.simulator.time.RandomSource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Works and faults in any order: nothing may break, and the same seed does the same. */
class AnythingGoesTest {

    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private static long run(long seed) {
        var cluster = new TestServers(3, seed);
        cluster.bootstrap();
        cluster.join(2, 1);
        cluster.join(3, 1);
        var random = new RandomSource(seed).of("anything");
        for (var step = 0; step < 120; step++) {
            disturb(cluster, 1 + random.nextInt(3), random);
            if (random.nextInt(4) == 0) {
                order(cluster, 1 + random.nextInt(3), 1 + random.nextInt(3), random);
            }
            for (var write = 0; write < 10; write++) {
                cluster.beginWrite(1 + write % 3);
                cluster.pass(Duration.ofMillis(random.nextInt(100)));
            }
            for (var server : cluster.servers) {
                server.checkHealth(server.drawHealthCheckNanos(), 0, _ -> {});
                assertThat(server.position().value()).isNotNegative();
            }
        }
        return cluster.history.digest();
    }

    private static void disturb(TestServers cluster, int seq, RandomGenerator random) {
        var server = cluster.server(seq);
        var on = random.nextBoolean();
        switch (random.nextInt(14)) {
            case 0 -> server.killPostmaster();
            case 1 -> server.hang(on);
            case 2 -> server.fillDisk(on);
            case 3 -> server.stallFsync(on);
            case 4 -> server.exhaustConnections(on);
            case 5 -> server.breakReplication(on);
            case 6 -> server.pauseReplay(on);
            case 7 -> server.failRewinds(on);
            case 8 -> server.hostCrashed(on);
            case 9, 10 -> server.hostBooted();
            case 11 -> server.stall(on);
            case 12 -> cluster.cutOff(seq);
            default -> cluster.network.heal();
        }
    }

    private static void order(TestServers cluster, int seq, int other, RandomGenerator random) {
        var leader = TestServers.upstream(other);
        var works = List.of(
                new ServerWork.StartPrimary(),
                new ServerWork.StartStandby(leader),
                new ServerWork.StartStandby(leader),
                new ServerWork.StartAlone(),
                new ServerWork.Promote(PATIENCE, Optional.empty()),
                new ServerWork.Follow(leader),
                new ServerWork.Stop(PATIENCE),
                new ServerWork.Stop(PATIENCE, Optional.of(TestServers.instance(other))),
                new ServerWork.Clone(leader),
                new ServerWork.Rewind(leader),
                new ServerWork.CheckFit(leader),
                new ServerWork.Converge(),
                new ServerWork.Checkpoint(),
                new ServerWork.FindEndOfWal(),
                new ServerWork.Inspect(),
                new ServerWork.DiscardReplaced(),
                new ServerWork.Adopt());
        cluster.begin(seq, works.get(random.nextInt(works.size())), _ -> {});
        if (random.nextInt(8) == 0) {
            cluster.server(seq).kill(VirtualPostgres.WATCH, _ -> {});
        }
    }

    @Test
    void nothingBreaksAndTheSameSeedDoesTheSame() {
        for (var seed = 1; seed <= 60; seed++) {
            assertThat(run(seed)).as("seed %s", seed).isEqualTo(run(seed));
        }
    }

    @Test
    void afterwardsEverythingComesRightAgain() {
        for (var seed = 1; seed <= 30; seed++) {
            var cluster = new TestServers(3, seed);
            cluster.bootstrap();
            cluster.join(2, 1);
            cluster.join(3, 1);
            var random = new RandomSource(seed).of("anything");
            for (var step = 0; step < 60; step++) {
                disturb(cluster, 2 + random.nextInt(2), random);
                cluster.beginWrite(1);
                cluster.pass(Duration.ofMillis(random.nextInt(2_000)));
            }
            heal(cluster);
            for (var seq = 2; seq <= 3; seq++) {
                if (cluster.look(seq).state() != ServerState.RUNNING) {
                    cluster.done(seq, new ServerWork.StartStandby(TestServers.upstream(1)));
                }
            }
            cluster.pass(Duration.ofSeconds(25));
            cluster.write(1);
            cluster.pass(Duration.ofSeconds(1));

            for (var seq = 2; seq <= 3; seq++) {
                assertThat(cluster.server(seq).position())
                        .as(
                                "seed %s, server %s: %s",
                                seed, seq, cluster.server(seq).obstacle())
                        .isEqualTo(cluster.server(1).position());
            }
        }
    }

    private static void heal(TestServers cluster) {
        cluster.network.heal();
        for (var server : cluster.servers) {
            server.hang(false);
            server.stall(false);
            server.fillDisk(false);
            server.stallFsync(false);
            server.exhaustConnections(false);
            server.breakReplication(false);
            server.pauseReplay(false);
            server.failRewinds(false);
            server.hostBooted();
        }
        cluster.pass(Duration.ofSeconds(15));
    }
}
