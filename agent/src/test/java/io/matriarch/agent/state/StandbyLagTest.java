package io.matriarch.agent.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.report.PostgresReport.StandbyLink;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/** The primary writes one byte a millisecond, and is polled every 250 ms. The set follows what the agent reports. */
class StandbyLagTest {

    private static final InstanceId OTHER = InstanceId.parse("pg-test-2");
    private static final StandbySet ONE = StandbySet.of(List.of(OTHER));

    private StandbyLag lag = StandbyLag.NONE;
    private StandbySet assigned = ONE;
    private long millis;

    @Test
    void aHungStandbyIsDroppedAfterThreeAndAHalfSeconds() {
        runs(10_000, behindBy(0));

        assertThat(untilItChanges(hung())).isBetween(3_500L, 3_750L);
        assertThat(lag.holdsCommits(ONE)).isTrue();
    }

    @Test
    void aStandbyThatIsLessThanASecondBehindStays() {
        assertThat(runs(60_000, behindBy(900))).isZero();
    }

    @Test
    void aStandbyThatStaysTwoSecondsBehindIsDroppedAndNotAdmitted() {
        runs(10_000, behindBy(0));

        assertThat(runs(600_000, behindBy(2_000))).isEqualTo(1);
        assertThat(lag.lagging()).containsExactly(OTHER);
    }

    @Test
    void rareStallsOfThreeSecondsDropNothingAndFrequentOnesDo() {
        for (var round = 0; round < 5; round++) {
            assertThat(runs(30_000, behindBy(0)) + runs(3_000, hung())).isZero();
        }

        assertThat(runs(1_000, behindBy(0)) + runs(3_000, hung())).isEqualTo(1);
    }

    @Test
    void eachDropLengthensTheWaitUpToAMinuteUntilItIsForgotten() {
        var waits = new ArrayList<Long>();
        for (var steady : List.of(5_000, 5_000, 5_000, 5_000, 601_000)) {
            runs(steady, behindBy(0));
            untilItChanges(hung());
            waits.add(untilItChanges(behindBy(0)));
        }

        assertThat(waits).containsExactly(5_000L, 30_000L, 60_000L, 60_000L, 5_000L);
    }

    @Test
    void aDropByTheDeciderCountsToo() {
        runs(5_000, behindBy(0));
        runs(2_000, _ -> List.of());
        assigned = StandbySet.NONE;
        poll(List.of());

        assertThat(untilItChanges(behindBy(0))).isEqualTo(5_000);
    }

    @Test
    void aNewStandbyIsAdmittedASecondAfterItHasCaughtUp() {
        assigned = StandbySet.NONE;
        runs(10_000, now -> {
            var flushed = Optional.of(new Lsn(now));
            return List.of(new StandbyLink(OTHER + "@2", "catchup", flushed, flushed, flushed));
        });

        assertThat(untilItChanges(behindBy(0))).isEqualTo(1_000);
    }

    @Test
    void aStandbyThatWaitsForItsAdmissionReplacesOneThatHangs() {
        for (var drop = 0; drop < 3; drop++) {
            runs(61_000, behindBy(0));
            untilItChanges(hung());
        }
        var third = InstanceId.parse("pg-test-3");
        var lastConfirmed = millis + 10_000;
        do {
            millis += 250;
            var links = List.of(link(OTHER, 2, millis), link(third, 2, Math.min(millis, lastConfirmed)));
            lag = lag.polled(
                    new Epoch(2),
                    List.of(OTHER, third),
                    StandbySet.of(List.of(third)),
                    links,
                    new Lsn(millis),
                    millis * 1_000_000);
        } while (lag.lagging().contains(OTHER));

        assertThat(millis - lastConfirmed).isBetween(1_000L, 1_250L);
    }

    @Test
    void timeInWhichThePrimaryStoodStillIsNoLag() {
        runs(5_000, behindBy(0));
        var before = List.of(link(OTHER, 2, millis - 100));
        millis += 20_000;
        poll(before);
        poll(before);

        assertThat(lag.lagging()).isEmpty();
    }

    private static StandbyLink link(InstanceId standby, long epoch, long flushed) {
        var position = Optional.of(new Lsn(flushed));
        return new StandbyLink(standby + "@" + epoch, "streaming", position, position, position);
    }

    private static LongFunction<List<StandbyLink>> behindBy(long lagMillis) {
        return now -> List.of(link(OTHER, 2, Math.max(0, now - lagMillis)));
    }

    private LongFunction<List<StandbyLink>> hung() {
        var links = List.of(link(OTHER, 2, millis));
        return _ -> links;
    }

    /** Returns how often the set has changed. */
    private int runs(long forMillis, LongFunction<List<StandbyLink>> links) {
        var changes = 0;
        for (var end = millis + forMillis; millis < end; ) {
            var before = assigned;
            poll(links.apply(millis + 250));
            changes += before.equals(assigned) ? 0 : 1;
        }
        return changes;
    }

    private long untilItChanges(LongFunction<List<StandbyLink>> links) {
        var began = millis;
        while (runs(250, links) == 0) {
            assertThat(millis - began).isLessThan(120_000);
        }
        return millis - began;
    }

    private void poll(List<StandbyLink> links) {
        millis += 250;
        lag = lag.polled(new Epoch(2), List.of(OTHER), assigned, links, new Lsn(millis), millis * 1_000_000);
        assigned = lag.lagging().isEmpty() ? ONE : StandbySet.NONE;
    }
}
