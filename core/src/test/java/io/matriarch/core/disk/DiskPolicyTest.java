package io.matriarch.core.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.disk.DiskPolicy.Action;
import io.matriarch.core.disk.DiskPolicy.Reserve;
import io.matriarch.core.disk.DiskPolicy.Role;
import io.matriarch.core.disk.WalRetention.Slot;
import io.matriarch.protocol.disk.DiskLimits;
import io.matriarch.protocol.disk.DiskStep;
import io.matriarch.protocol.disk.DiskStep.Stage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class DiskPolicyTest {

    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;

    private DiskState state = DiskState.NONE;
    private DiskLimits limits = new DiskLimits(300 * MIB);
    private Instant now = Instant.EPOCH;
    private Role role = Role.PRIMARY;
    private Reserve reserve = Reserve.PRESENT;
    private boolean mayRefuse = true;
    private long unarchived;
    private DiskCause cause = DiskCause.WAL;
    private List<Slot> slots = List.of();

    private List<Action> free(long bytes) {
        var volume = new DiskPolicy.Volume("data", bytes, limits, true, reserve, Optional.empty(), Optional.of(cause));
        var wal = new WalRetention(200 * MIB, 16 * MIB, 16 * MIB, unarchived, slots, false);
        var plan =
                DiskPolicy.decide(state, new DiskPolicy.Input(List.of(volume), role, mayRefuse, Optional.of(wal)), now);
        state = plan.state();
        return plan.actions();
    }

    @Test
    void theStagesComeInOrderAndOnceOnASmallDiskAndOnAHugeOne() {
        for (var size : List.of(300 * MIB, 20 * GIB, 10_240 * GIB)) {
            state = DiskState.NONE;
            limits = new DiskLimits(size);
            slots = List.of(new Slot("forgotten", size / 2, false, false));
            for (var left = size; left > limits.reserve() / 2; left -= left / 50) {
                free(left);
            }
            free(0);
            free(size / 2);
            now = now.plusSeconds(300);
            free(size / 2);

            assertThat(state.steps()).extracting(DiskStep::stage).containsExactly(Stage.values());
            assertThat(state.steps()).extracting(DiskStep::at).isSorted().doesNotHaveDuplicates();
            assertThat(state.parameters()).isEmpty();
        }
    }

    @Test
    void aLargeDiskThatIsNineTenthsFullIsLeftAlone() {
        for (var size : List.of(60 * GIB, 250 * GIB, 10_240 * GIB)) {
            limits = new DiskLimits(size);
            assertThat(free(size / 10)).isEmpty();
            assertThat(state).isEqualTo(DiskState.NONE);
        }
    }

    @Test
    void aRunawayQueryIsCanceledBeforeItCostsASlotOrAWrite() {
        cause = DiskCause.TEMPORARY;
        slots = List.of(new Slot("nightly", 150 * MIB, false, false));
        assertThat(free(70 * MIB)).hasAtLeastOneElementOfType(Action.CancelTemporaryFiles.class);
        assertThat(state.releasing()).isEmpty();
        assertThat(state.refusesWrites()).isFalse();
    }

    @Test
    void temporaryFilesThatStayProtectASlotForAMinute() {
        cause = DiskCause.TEMPORARY;
        slots = List.of(new Slot("nightly", 150 * MIB, false, false));
        free(40 * MIB);
        now = now.plusSeconds(59);
        free(40 * MIB);
        assertThat(state.releasing()).isEmpty();
        now = now.plusSeconds(1);
        free(40 * MIB);
        assertThat(state.releasing()).containsExactly("nightly");
    }

    @Test
    void whileWritesGoOnTemporaryFilesProtectASlotDownToHalfAMargin() {
        mayRefuse = false;
        cause = DiskCause.TEMPORARY;
        slots = List.of(new Slot("nightly", 150 * MIB, false, false));
        free(25 * MIB);
        assertThat(state.releasing()).isEmpty();
        free(24 * MIB);
        assertThat(state.releasing()).containsExactly("nightly");
    }

    @Test
    void noSegmentIsSwitchedForAnArchiveThatTakesNone() {
        unarchived = 160 * MIB;
        free(40 * MIB);
        assertThat(state.parameters()).containsEntry("archive_timeout", "0");
        free(200 * MIB);
        assertThat(state.parameters()).doesNotContainKey("archive_timeout");
    }

    @Test
    void writesResumeOnlyWithSpaceForTheReserveToo() {
        assertThat(free(0)).contains(new Action.DeleteReserve("data"));
        reserve = Reserve.MISSING;
        free(110 * MIB);
        assertThat(state.refusesWrites()).isTrue();
        assertThat(free(115 * MIB)).contains(new Action.CreateReserve("data"));
        assertThat(state.refusesWrites()).isFalse();
    }

    @Test
    void withoutTheKeyWritesGoOnAndTheReserveWaitsForTheCrash() {
        mayRefuse = false;
        assertThat(free(0)).doesNotContain(new Action.DeleteReserve("data"));
        assertThat(state.parameters()).doesNotContainKey("default_transaction_read_only");
        role = Role.STOPPED;
        assertThat(free(0)).contains(new Action.DeleteReserve("data"));
    }

    @Test
    void aFullStandbyIsReadOnlyBeforeItIsPromoted() {
        role = Role.STANDBY;
        free(40 * MIB);
        assertThat(state.parameters()).containsEntry("default_transaction_read_only", "on");
        assertThat(state.refusesWrites()).isFalse();
    }

    @Test
    void aSynchronousStandbysSlotIsReleasedLast() {
        slots = List.of(
                new Slot("idle", 190 * MIB, false, false),
                new Slot("slow", 140 * MIB, true, false),
                new Slot("sync", 90 * MIB, false, true));
        for (var name : List.of("idle", "slow", "sync")) {
            free(40 * MIB);
            assertThat(state.releasing()).containsExactly(name);
            slots = slots.subList(1, slots.size());
            free(40 * MIB);
            assertThat(state.parameters()).doesNotContainKey("max_slot_wal_keep_size");
            now = now.plusSeconds(30);
        }
    }

    @Test
    void noSlotIsReleasedForWalThatTheArchiveStillNeeds() {
        slots = List.of(new Slot("idle", 180 * MIB, false, false));
        unarchived = 192 * MIB;
        assertThat(free(40 * MIB)).doesNotContain(new Action.Checkpoint());
        assertThat(state.releasing()).isEmpty();
        assertThat(state.steps().getLast().message()).contains("WAL that is not archived yet");
    }

    @Test
    void theCauseIsWhatGrewAndElseTheLargest() {
        var sizes = Map.of(DiskCause.DATA, 200 * MIB, DiskCause.LOGS, 50 * MIB);
        assertThat(DiskCause.of(List.of(sizes, Map.of(DiskCause.DATA, 199 * MIB)), sizes, limits))
                .contains(DiskCause.LOGS);
        assertThat(DiskCause.of(List.of(sizes), sizes, limits)).contains(DiskCause.DATA);
    }

    @Test
    void onlySteadyGrowthMakesAForecast() {
        var slow = trend(50_000, second -> (122_000 - second) * MIB);
        assertThat(slow.untilFull(false)).contains(Duration.ofHours(20));
        assertThat(slow.samples()).hasSizeLessThan(200);
        assertThat(trend(60, second -> 50 * GIB - second * 100 * MIB).untilFull(false))
                .as("a short load")
                .isEmpty();
        assertThat(trend(60, second -> second < 58 ? GIB : MIB).untilFull(true))
                .as("one file")
                .isEmpty();
    }

    private static DiskTrend trend(long seconds, LongUnaryOperator free) {
        var trend = DiskTrend.NONE;
        for (var second = 0L; second <= seconds; second++) {
            trend = trend.after(Duration.ofSeconds(second), free.applyAsLong(second));
        }
        return trend;
    }
}
