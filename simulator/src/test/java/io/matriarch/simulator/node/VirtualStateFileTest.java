package io.matriarch.simulator.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.state.PersistedState;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.calibration.Delay;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.time.RandomSource;
import io.matriarch.simulator.time.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class VirtualStateFileTest {

    private static final PersistedState FIRST = pledge(1);
    private static final PersistedState SECOND = pledge(2);
    private static final Executor ALIVE = Runnable::run;

    private final VirtualTime time = new VirtualTime();
    private final History history = new History(time, History.Precision.MOMENTS);
    private final NodeClock clock = new NodeClock(time, 0);
    private final VirtualStateFile file = new VirtualStateFile(
            InstanceId.parse("pg-test-1"), clock, new RandomSource(1).of("disk"), Delay.ofMillis(10, 10), history);
    private final List<PersistedState> saved = new ArrayList<>();
    private final List<Boolean> answers = new ArrayList<>();

    VirtualStateFileTest() {
        history.listen((_, traceEvent) -> {
            if (traceEvent instanceof TraceEvent.PledgeSaved(var _, var pledge)) {
                saved.add(pledge);
            }
        });
    }

    private static PersistedState pledge(long epoch) {
        return PersistedState.NONE.withAccepted(new Epoch(epoch));
    }

    @Test
    void isOnDiskOnceItIsForcedThere() {
        file.write(FIRST, ALIVE, answers::add);
        assertThat(file.onDisk()).isEqualTo(PersistedState.NONE);
        end();

        assertThat(answers).containsExactly(true);
        assertThat(file.onDisk()).isEqualTo(FIRST);
        assertThat(saved).containsExactly(FIRST);
    }

    @Test
    void aPowerFailureBeforeThatKeepsTheOldOne() {
        file.write(FIRST, ALIVE, answers::add);
        end();
        file.write(SECOND, ALIVE, answers::add);
        time.advance();
        clock.restart(0);
        file.crash(true);
        end();

        assertThat(read()).containsExactly(FIRST);
    }

    @Test
    void aCrashAfterItIsInPlaceKeepsTheNewOne() {
        file.write(FIRST, ALIVE, answers::add);
        time.advance();
        clock.restart(0);
        file.crash(false);
        end();

        assertThat(read()).containsExactly(FIRST);
        assertThat(saved).containsExactly(FIRST);
    }

    @Test
    void whatAKilledProcessHasNotPutInPlaceIsNotThere() {
        file.write(FIRST, _ -> {}, answers::add);
        end();

        assertThat(answers).isEmpty();
        assertThat(read()).containsExactly(PersistedState.NONE);
    }

    @Test
    void whoStartsBringsToDiskWhatItReads() {
        file.write(FIRST, ALIVE, answers::add);
        time.advance();
        assertThat(read()).containsExactly(FIRST);
        file.crash(true);

        assertThat(read()).containsExactly(FIRST);
    }

    @Test
    void waitsForAStalledDisk() {
        file.stall(true);
        file.write(FIRST, ALIVE, answers::add);
        end();
        assertThat(answers).isEmpty();

        file.stall(false);
        end();
        assertThat(answers).containsExactly(true);
    }

    @Test
    void aFullDiskTakesWhatFindsItsRoom() {
        file.fill(true);
        file.write(FIRST, ALIVE, answers::add);
        end();
        assertThat(answers).as("no room was kept yet").containsExactly(false);

        file.fill(false);
        file.write(FIRST, ALIVE, answers::add);
        end();
        file.fill(true);
        for (var i = 0; i < 100; i++) {
            file.write(FIRST, ALIVE, answers::add);
            end();
        }
        assertThat(answers).contains(true, false);
        assertThat(file.onDisk()).isEqualTo(FIRST);
    }

    private List<PersistedState> read() {
        var read = new ArrayList<PersistedState>();
        file.read(read::add);
        return read;
    }

    private void end() {
        while (time.advance()) {
            // Until nothing is left to happen.
        }
    }
}
