package io.matriarch.agent.slot;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.ClusterSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConsumerHoldTest {

    private static final ClusterSettings WAITING =
            ClusterSettings.defaults().withNamed(new TreeMap<>(Map.of("pg_consumers_wait", "true")));
    private static final String EMPTY = ConsumerHold.addTo("", WAITING, 17);
    private static final InstanceId ONE = InstanceId.parse("pg-test-1");
    private static final InstanceId TWO = InstanceId.parse("pg-test-2");
    private static final InstanceId THREE = InstanceId.parse("pg-test-3");

    @Test
    void followsTheSynchronousSet() {
        var text = ConsumerHold.addTo("port = '5432'\n", WAITING, 17);

        text = ConsumerHold.NONE.filledIn(waitingFor(text, TWO, THREE));
        assertThat(text).contains("synchronized_standby_slots = 'pg_test_2,pg_test_3'");
        text = ConsumerHold.NONE.filledIn(waitingFor(text, THREE));
        assertThat(text).contains("synchronized_standby_slots = 'pg_test_3'");
        assertThat(ConsumerHold.NONE.filledIn(waitingFor(text))).contains("synchronized_standby_slots = ''");
    }

    @Test
    void leavesOutALaggingStandbyOnlyWhileEnoughRemain() {
        var text = waitingFor(EMPTY, TWO, THREE);

        assertThat(new ConsumerHold(List.of(), List.of(TWO)).filledIn(text)).contains("= 'pg_test_3'");
        assertThat(new ConsumerHold(List.of(), List.of(TWO, THREE)).filledIn(text))
                .contains("= 'pg_test_2,pg_test_3'");
        assertThat(new ConsumerHold(List.of(), List.of(TWO)).filledIn(text.replace("ANY 1", "ANY 2")))
                .contains("= 'pg_test_2,pg_test_3'");
    }

    @Test
    void leavesOtherServersAndADeclaredListAlone() {
        var declared = "synchronized_standby_slots = 'mine'\n";

        assertThat(ConsumerHold.addTo("", WAITING, 16)).isEmpty();
        assertThat(ConsumerHold.addTo("", ClusterSettings.defaults(), 18)).isEmpty();
        assertThat(new ConsumerHold(List.of(TWO), List.of()).filledIn(ConsumerHold.addTo(declared, WAITING, 18)))
                .isEqualTo(declared);
    }

    @Test
    void inAsyncModeAStandbyIsAwaitedForAsLongAsALeaseLasts() {
        var members = Stream.of(ONE, TWO, THREE)
                .map(id -> new Member(id, new NodeAddress("10.10.10.1" + id.seq())))
                .toList();
        var settings = new ServerSettings(
                ONE, members.getFirst().address(), WAITING, members, new Secret("s"), new Secret("s"), new TreeMap<>());
        var ttl = Timings.of(WAITING).lease().ttl().toNanos();

        var awaited =
                AwaitedStandbys.NONE.after(poll(100, 100, 100), settings, 0).after(poll(200, 200, 100), settings, 1);
        awaited = awaited.after(poll(300, 200, 100), settings, 2).after(poll(400, 300, 100), settings, ttl + 1);
        assertThat(awaited.hold().filledIn(EMPTY)).contains("'pg_test_2,pg_test_3'");
        awaited = awaited.after(poll(500, 400, 100), settings, ttl + 2);
        assertThat(awaited.hold().filledIn(EMPTY)).contains("'pg_test_2'");
        assertThat(awaited.after(poll(600, 500, 500), settings, ttl + 3).hold().filledIn(EMPTY))
                .contains("'pg_test_2,pg_test_3'");
    }

    private static SlotPoll poll(long end, long second, long third) {
        var streams = Optional.of(new SlotPoll.Session(7, Optional.empty()));
        return Polls.primary(
                0,
                end,
                Polls.slot("feed", "shop", 1, 0, Optional.empty()),
                Polls.slot("pg_test_2", "", second, 0, streams),
                Polls.slot("pg_test_3", "", third, 0, streams));
    }

    private static String waitingFor(String text, InstanceId... standbys) {
        return Configuration.withStandbyNames(
                text, Configuration.standbyNamesFor(new Epoch(4), StandbySet.of(List.of(standbys))));
    }
}
