package io.matriarch.agent.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.drain.DrainWorker;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.system.Waiting;
import io.matriarch.core.observation.Timings;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.drain.DrainOrder;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.member.AgentConfig;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class UnblockReplayIT {

    @Test
    void theOrderEndsOnlyTheReaderInTheWayAndHoldsNoClient() throws SQLException {
        try (var herd = LocalServers.streaming(2);
                var blocker = herd.member(2).superuser();
                var bystander = herd.member(2).superuser()) {
            var standby = herd.member(2);
            herd.member(1).execute("CREATE TABLE orders ()");
            Eventually.within(
                    LocalServers.LIMIT,
                    () -> standby.query("SELECT to_regclass('orders') IS NOT NULL")
                            .equals("t"));
            blocker.setAutoCommit(false);
            blocker.createStatement().execute("TABLE orders");
            bystander.setAutoCommit(false);
            bystander.createStatement().execute("SELECT 1");
            herd.member(1).execute("ALTER TABLE orders ADD remark text");
            Eventually.within(LocalServers.LIMIT, () -> standby.report().replayIsBlocked());
            var wasHeld = new AtomicBoolean();
            var poolers = new DrainWorker.Poolers(hold -> wasHeld.compareAndSet(false, hold), OptionalInt::empty);
            var waiting = new Waiting(Ticker.system(), Thread::sleep);

            new DrainWorker(standby.home(), configOf(standby), poolers, waiting, () -> {})
                    .receive(DrainOrder.unblockingReplay(new OperationId("switchover")));

            // PostgreSQL itself would end the reader only after 30 s.
            Eventually.within(
                    DrainOrder.VALID_FOR.multipliedBy(2),
                    () -> !standby.report().replayIsBlocked());
            assertThat(blocker.isValid(5)).isFalse();
            assertThat(bystander.isValid(5)).isTrue();
            assertThat(wasHeld).isFalse();
        }
    }

    private static AgentConfig configOf(LocalServers.Animal member) {
        var own = member.settings();
        return new AgentConfig(
                own.instance(),
                own.address(),
                "/",
                Optional.empty(),
                List.of(),
                Timings.of(own.cluster()).lease(),
                own.cluster(),
                own.members(),
                own.postgresPassword(),
                own.postgresPassword(),
                new TreeMap<>());
    }
}
