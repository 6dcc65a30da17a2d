package io.matriarch.agent.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TimelineCompatibilityTest {

    @Test
    void behindOnTheSameTimelineCanStream() {
        assertThat(TimelineCompatibility.of(past(100), past(200))).isEqualTo(new Fit.CanStream());
        assertThat(TimelineCompatibility.of(past(200), past(200))).isEqualTo(new Fit.CanStream());
    }

    @Test
    void aheadOfItsLeaderOnTheSameTimelineIsNothingForARewind() {
        assertThat(TimelineCompatibility.of(past(300), past(200))).isEqualTo(new Fit.OtherFork(lsn(0), lsn(300)));
        assertThat(TimelineCompatibility.of(past(300, 100), past(200, 100)))
                .isEqualTo(new Fit.OtherFork(lsn(100), lsn(300)));
    }

    @Test
    void whoEndsWhereTheLeaderForkedOffOrBeforeCanStream() {
        assertThat(TimelineCompatibility.of(past(100), past(200, 100))).isEqualTo(new Fit.CanStream());
        assertThat(TimelineCompatibility.of(past(90), past(200, 100))).isEqualTo(new Fit.CanStream());
    }

    @Test
    void whoWentOnBehindTheForkHasDiverged() {
        assertThat(TimelineCompatibility.of(past(101), past(200, 100))).isEqualTo(new Fit.Diverged(lsn(100), lsn(101)));
    }

    @Test
    void severalPromotionsBehindCanStream() {
        assertThat(TimelineCompatibility.of(past(90), past(500, 100, 200, 300))).isEqualTo(new Fit.CanStream());
        assertThat(TimelineCompatibility.of(past(150, 100), past(500, 100, 200, 300)))
                .isEqualTo(new Fit.CanStream());
    }

    @Test
    void anOtherForkOfTheSameNumberIsNothingForARewind() {
        // Both were promoted from timeline 1 to 2, at different positions.
        assertThat(TimelineCompatibility.of(past(150, 120), past(200, 100)))
                .isEqualTo(new Fit.OtherFork(lsn(100), lsn(150)));
        assertThat(TimelineCompatibility.of(past(150, 80), past(200, 100)))
                .isEqualTo(new Fit.OtherFork(lsn(80), lsn(150)));
    }

    @Test
    void forksThatBeginAtTheSamePlaceAreToldApartByTheirWalOnly() {
        var ours = past(150, 100);
        var leader = past(200, 100);
        var fit = TimelineCompatibility.of(ours, leader);
        assertThat(fit).isEqualTo(new Fit.CanStream());
        assertThat(TimelineCompatibility.sameUpTo(fit, ours)).contains(lsn(150));
        assertThat(TimelineCompatibility.forked(ours, leader)).isEqualTo(new Fit.OtherFork(lsn(100), lsn(150)));
    }

    @Test
    void aRewindNeedsTheSameWalUpToTheFork() {
        var ours = past(250, 100);
        var leader = past(300, 100, 200);
        var fit = TimelineCompatibility.of(ours, leader);
        assertThat(fit).isEqualTo(new Fit.Diverged(lsn(200), lsn(250)));
        assertThat(TimelineCompatibility.sameUpTo(fit, ours)).contains(lsn(200));
    }

    @Test
    void onALaterTimelineThanItsLeaderHasDiverged() {
        assertThat(TimelineCompatibility.of(past(150, 100), past(200))).isEqualTo(new Fit.Diverged(lsn(100), lsn(150)));
    }

    @Test
    void aStandbyThatHasLessMayStillGetTheRest() {
        assertThat(TimelineCompatibility.of(past(200), receiving(past(150))))
                .isEqualTo(new Fit.Ahead(lsn(150), lsn(200)));
        assertThat(TimelineCompatibility.of(past(250, 100), receiving(past(100))))
                .isEqualTo(new Fit.Ahead(lsn(100), lsn(250)));
        assertThat(TimelineCompatibility.of(past(150), receiving(past(200)))).isEqualTo(new Fit.CanStream());
        assertThat(TimelineCompatibility.of(past(150, 100), receiving(past(200))))
                .isEqualTo(new Fit.Diverged(lsn(100), lsn(150)));
    }

    private static TimelineCompatibility.WalHistory receiving(TimelineCompatibility.WalHistory standby) {
        return new TimelineCompatibility.WalHistory(standby.system(), standby.history(), standby.end(), true);
    }

    @Test
    void anotherSystemIsForeignWhateverItsWal() {
        var other = new SystemIdentifier("8");
        assertThat(TimelineCompatibility.of(
                        past(100), new TimelineCompatibility.WalHistory(other, TimelineHistory.first(), lsn(100))))
                .isEqualTo(new Fit.Foreign(other));
    }

    /** A past that ends at {@code end}, with promotions at {@code forks}. */
    private static TimelineCompatibility.WalHistory past(long end, long... forks) {
        List<TimelineHistory.Ancestor> ancestors = new ArrayList<>();
        for (var fork : forks) {
            ancestors.add(new TimelineHistory.Ancestor(new Timeline(ancestors.size() + 1), lsn(fork)));
        }
        return new TimelineCompatibility.WalHistory(
                new SystemIdentifier("7"),
                new TimelineHistory(ancestors, new Timeline(ancestors.size() + 1)),
                lsn(end));
    }

    private static Lsn lsn(long value) {
        return new Lsn(value);
    }
}
