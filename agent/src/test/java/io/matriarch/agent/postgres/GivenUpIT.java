package io.matriarch.agent.postgres;

import static io.matriarch.agent.server.LocalServers.assertDone;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.server.LocalServers;
import io.matriarch.core.testing.Eventually;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.wal.DiscardableWal;
import io.matriarch.protocol.wal.DiscardedWal;
import io.matriarch.protocol.wal.RecordedHistory;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A member of a standby cluster has replayed a commit that its upstream, on a new timeline, lacks. */
class GivenUpIT {

    private static final Timeline FIRST = new Timeline(1);
    private static final Timeline SECOND = new Timeline(2);

    @Test
    void theUpstreamsDecisionsReachItOverTheReplicationConnection() throws IOException {
        try (var herd = LocalServers.streaming(3)) {
            var upstream = herd.member(2);
            var member = herd.member(3);
            var nothing = DiscardableWal.nothing(upstream.report().system().orElseThrow());
            assertDone(upstream.server().detach());
            var fork = upstream.report().position().orElseThrow();
            herd.member(1).execute("CREATE TABLE orders AS SELECT 1");
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(member.query("SELECT to_regclass('orders') IS NOT NULL"))
                            .isEqualTo("t"));
            assertDone(member.server().stop(LocalServers.LIMIT));
            assertDone(upstream.server().promote(LocalServers.LIMIT));
            assertDone(upstream.server().converge());

            assertThat(assess(member, upstream))
                    .as("before it has published")
                    .isInstanceOf(WalStorage.Discard.Unpublished.class);

            publish(upstream, nothing);
            var kept = wal(assess(member, upstream));
            assertThat(kept.beyondDecision()).as("rebuilt from backups").isTrue();
            assertThat(kept.commits()).contains(1L);

            var tail = nothing.withTail(FIRST, fork);
            publish(upstream, tail);
            assertThat(wal(assess(member, upstream)).beyondDecision())
                    .as("failed over")
                    .isFalse();

            assertDone(member.server().storage().quarantine(kept));
            try (var files = Files.walk(member.home().quarantine())) {
                assertThat(files).anyMatch(file -> file.getFileName().toString().matches("00000001[0-9A-F]{16}"));
            }

            assertDone(member.server().rewindTo(upstream.asUpstream()));
            assertDone(member.server().startStandby(upstream.asUpstream()));
            herd.awaitStreaming(3, 2);
            assertThat(member.query("SHOW " + DiscardedWalParameter.NAME))
                    .as("a rewind does not copy it")
                    .isEqualTo(DiscardedWalParameter.PENDING);
            assertThat(member.server().storage().relay(FIRST, upstream.asUpstream()))
                    .isInstanceOf(PostgresServer.Outcome.Failed.class);
            assertDone(member.server().storage().relay(SECOND, upstream.asUpstream()));
            awaitPublished(member, tail);
        }
    }

    @Test
    void aPreparedTransactionIsNotDiscardedWithoutADecision() {
        var declared =
                ClusterSettings.defaults().withParameters(new TreeMap<>(Map.of("max_prepared_transactions", "2")));
        try (var herd = LocalServers.of(2, "", declared, new TreeMap<>())) {
            herd.bootstrap(1);
            herd.join(2, 1);
            var primary = herd.member(1);
            var standby = herd.member(2);
            assertDone(primary.server().stop(LocalServers.LIMIT));
            assertDone(standby.server().promote(LocalServers.LIMIT));
            assertDone(primary.server().startPrimary());
            LocalServers.awaitState(primary, ServerState.RUNNING);
            assertDone(primary.server().stop(LocalServers.LIMIT));
            assertThat(wal(assess(primary, standby)).beyondDecision()).isFalse();

            assertDone(primary.server().startPrimary());
            LocalServers.awaitState(primary, ServerState.RUNNING);
            primary.execute("BEGIN; CREATE TABLE orders (); PREPARE TRANSACTION 'xa'");
            assertDone(primary.server().stop(LocalServers.LIMIT));

            assertThat(wal(assess(primary, standby)).beyondDecision()).isTrue();
        }
    }

    private static void publish(LocalServers.Animal server, DiscardableWal givenUp) {
        assertDone(server.server().storage().publish(SECOND, givenUp));
        awaitPublished(server, givenUp);
    }

    private static void awaitPublished(LocalServers.Animal server, DiscardableWal givenUp) {
        Eventually.asserting(
                LocalServers.LIMIT,
                () -> assertThat(server.query("SHOW " + DiscardedWalParameter.NAME))
                        .isEqualTo(DiscardedWalParameter.value(SECOND, givenUp)));
    }

    private static WalStorage.Discard assess(LocalServers.Animal member, LocalServers.Animal upstream) {
        var history = RecordedHistory.ofStandbyCluster(Optional.empty());
        return member.server()
                .storage()
                .assess(upstream.asUpstream(), new DiscardRule.Grounds(Optional.of(history), Optional.empty(), false));
    }

    private static DiscardedWal wal(WalStorage.Discard discard) {
        return ((WalStorage.Discard.Known) discard).wal().orElseThrow();
    }
}
