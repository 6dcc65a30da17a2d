package io.matriarch.agent.sidecar;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.sidecar.Sidecar.Reload;
import io.matriarch.agent.sidecar.SidecarState.Move;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SidecarStateTest {

    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final Sidecar first = sidecar("first", new Reload.Signal("HUP"));
    private final Sidecar second = sidecar("second", new Reload.Signal("HUP"));

    private static Sidecar sidecar(String text, Reload reload) {
        return new Sidecar(
                "tool",
                "tool",
                List.of("tool"),
                new TreeMap<>(Map.of("tool.conf", text)),
                List.of(),
                reload,
                Optional.empty(),
                List.of());
    }

    @Test
    void startsWhatIsWantedAndStopsWhatIsNot() {
        var upkeep = SidecarState.begun(0);
        assertThat(upkeep.next(Optional.of(first), false, 0)).isEqualTo(Move.START);
        assertThat(upkeep.running(first, 0).next(Optional.of(first), true, 0)).isEqualTo(Move.NOTHING);
        assertThat(upkeep.running(first, 0).next(Optional.empty(), true, 0)).isEqualTo(Move.STOP);
        assertThat(upkeep.next(Optional.empty(), false, 0)).isEqualTo(Move.NOTHING);
    }

    @Test
    void aClosedPortCountsAsSilenceOnlyOnceTheProcessHasHadTimeToStart() {
        var started = SidecarState.begun(0).running(first, 0);
        assertThat(started.notListening(first, 29 * SECOND)).isEqualTo(started);
        assertThat(started.notListening(first, 30 * SECOND)).isEqualTo(started.silent(first, 30 * SECOND));
    }

    @Test
    void letsARunningProgramTakeOverChangesWhereItCan() {
        var running = SidecarState.begun(0).running(first, 0);
        assertThat(running.next(Optional.of(second), true, 0)).isEqualTo(Move.RELOAD);
        var stubborn = sidecar("second", new Reload.Restart());
        assertThat(running.next(Optional.of(stubborn), true, 0)).isEqualTo(Move.STOP);
    }

    @Test
    void waitsTwiceAsLongAfterEachFailureAndForgetsThemAfterAWhile() {
        var upkeep = SidecarState.begun(0).failed("it fell", 0);
        assertThat(upkeep.next(Optional.of(first), false, SECOND - 1)).isEqualTo(Move.NOTHING);
        assertThat(upkeep.next(Optional.of(first), false, SECOND)).isEqualTo(Move.START);
        var again = upkeep.running(first, SECOND).failed("it fell again", SECOND);
        assertThat(again.next(Optional.of(first), false, 3 * SECOND - 1)).isEqualTo(Move.NOTHING);
        assertThat(again.next(Optional.of(first), false, 3 * SECOND)).isEqualTo(Move.START);
        var well = again.running(first, 3 * SECOND).healthy(Optional.of(first), 64 * SECOND);
        assertThat(well.failures()).isZero();
        assertThat(well.problem()).isEmpty();
    }

    @Test
    void goesOnWithTheFormerConfigurationWhenANewOneIsRefused() {
        var refusing = SidecarState.begun(0).running(first, 0).refusing(second, "line 3", SECOND);
        assertThat(refusing.next(Optional.of(second), true, SECOND)).isEqualTo(Move.NOTHING);
        assertThat(refusing.healthy(Optional.of(second), SECOND).problem())
                .contains("tool rejects its configuration: line 3");
        assertThat(refusing.healthy(Optional.of(first), SECOND).problem()).isEmpty();
        // What was refused may be taken later: a name resolves again, a file is back.
        assertThat(refusing.next(Optional.of(second), true, 2 * SECOND)).isEqualTo(Move.RELOAD);
        assertThat(refusing.next(Optional.of(first), true, SECOND)).isEqualTo(Move.NOTHING);
    }

    @Test
    void triesEverMoreRarelyToHaveAConfigurationTakenOver() {
        var hour = Duration.ofHours(1).toNanos();
        var upkeep = SidecarState.begun(0).running(first, 0);
        for (var seconds : List.of(1, 2, 4)) {
            upkeep = upkeep.notReloaded(second, "no port", hour).healthy(Optional.of(second), hour);
            assertThat(upkeep.problem()).contains("tool keeps its previous configuration: no port");
            assertThat(upkeep.next(Optional.of(second), true, hour + seconds * SECOND - 1))
                    .isEqualTo(Move.NOTHING);
            assertThat(upkeep.next(Optional.of(second), true, hour + seconds * SECOND))
                    .isEqualTo(Move.RELOAD);
        }
        assertThat(upkeep.reloaded(second).problem()).isEmpty();
    }

    @Test
    void replacesAProgramThatAnswersNothingForAMinute() {
        var silent = SidecarState.begun(0).running(first, 0).silent(first, 0).silent(first, 0);
        var slow = silent.silent(first, 30 * SECOND).silent(first, 59 * SECOND);
        assertThat(slow.next(Optional.of(first), true, 60 * SECOND)).isEqualTo(Move.NOTHING);
        assertThat(slow.silent(first, 60 * SECOND).next(Optional.of(first), true, 60 * SECOND))
                .isEqualTo(Move.STOP);
    }

    @Test
    void waitsLongerEachTimeThatAProgramFallsSilent() {
        var once = silent(SidecarState.begun(0)).stopped(0);
        assertThat(once.next(Optional.of(first), false, SECOND)).isEqualTo(Move.START);
        assertThat(once.problem()).contains(first + " does not respond");
        var again = silent(once).stopped(0);
        assertThat(again.next(Optional.of(first), false, SECOND)).isEqualTo(Move.NOTHING);
        assertThat(again.next(Optional.of(first), false, 2 * SECOND)).isEqualTo(Move.START);
    }

    private SidecarState silent(SidecarState upkeep) {
        return upkeep.running(first, 0).silent(first, 0).silent(first, 0).silent(first, 60 * SECOND);
    }

    @Test
    void saysThatAProgramIsSilentWhenItIsSoTwice() {
        var silent = SidecarState.begun(0).running(first, 0).silent(first, 0);
        assertThat(silent.problem()).isEmpty();
        assertThat(silent.silent(first, 0).problem()).contains(first + " does not respond");
    }

    @Test
    void isSettledOnlyWhileTheWantedConfigurationRunsAndAnswers() {
        var running = SidecarState.begun(0).running(first, 0);
        assertThat(running.isSettled(Optional.of(first))).isTrue();
        assertThat(running.isSettled(Optional.of(second))).isFalse();
        assertThat(running.isSettled(Optional.empty())).isFalse();
        assertThat(running.silent(first, 0).isSettled(Optional.of(first))).isFalse();
        assertThat(running.failed("exited", 0).running(first, 0).isSettled(Optional.of(first)))
                .isFalse();
    }

    @Test
    void sharesProbeTimesAlsoOnANegativeClock() {
        assertThat(SidecarState.probeTime(3 * SECOND)).isEqualTo(3 * SECOND);
        assertThat(SidecarState.probeTime(6 * SECOND - 1)).isEqualTo(3 * SECOND);
        assertThat(SidecarState.probeTime(-1)).isEqualTo(-3 * SECOND);
    }

    @Test
    void repeatsAFailedProbeWithoutWaitingForTheNext() {
        var running = SidecarState.begun(0).running(first, 0);
        assertThat(running.isProbeDue(2 * SECOND)).isFalse();
        assertThat(running.isProbeDue(3 * SECOND)).isTrue();
        assertThat(running.silent(first, 0).isProbeDue(0)).isTrue();
    }
}
