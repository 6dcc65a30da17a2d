package io.matriarch.simulator.invariant;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.SiteEvents.SiteRoleChanged;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteRequest;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.simulator.durability.NoLossWithoutConsent;
import io.matriarch.simulator.fencing.OnePrimaryAtATime;
import io.matriarch.simulator.history.TraceEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OperationCheckersTest {
    private static final InstanceId ONE = InstanceId.parse("pg-sim-1");
    private static final InstanceId TWO = InstanceId.parse("pg-sim-2");
    private static final Timeline FIRST = new Timeline(1);
    private static final RestoreSpec RESTORED =
            new RestoreSpec(new RecoveryTarget.EndOfWal(), Optional.empty(), Optional.empty(), false);

    private final List<Violation> violations = new ArrayList<>();
    private final Findings verdicts = new Findings(violations::add);
    private final ObservedState scene = new ObservedState();
    private final NoLossWithoutConsent commits =
            new NoLossWithoutConsent(scene, new Unreplicated(), new Rpo(1 << 20), verdicts);

    @Test
    void withoutAFailoverEvenAsyncModeMayLoseNothing() {
        leads(ONE);
        leads(ONE);
        assertThat(violations).isEmpty();
        aborts(false);
        leads(TWO);
        assertThat(violations).extracting(Violation::invariant).containsExactly(Invariant.LOSS_WITHIN_RPO);
    }

    @Test
    void aForcedAbortAloneExcusesNoLoss() {
        leads(ONE);
        aborts(true);
        leads(TWO);
        assertThat(violations).hasSize(1);
    }

    @Test
    void aForcedPromotionCoversOneChangeOfPrimary() {
        leads(ONE);
        var now = Instant.EPOCH;
        var forced = new FailoverStarted(
                new OperationId("op"),
                new Epoch(2),
                Optional.of(ONE),
                TWO,
                "forced",
                now,
                now,
                List.of(new Evidence.OrderedByOperator(true, now)),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                now);
        commits.on(1, new TraceEvent.EventPersisted("cluster|pg-sim", 1, "writer", forced));
        leads(TWO);
        assertThat(violations).isEmpty();
        assertThat(commits.losses()).hasSize(1);
        leads(ONE);
        assertThat(violations).hasSize(1);
    }

    @Test
    void aRestoreCoversTheRestoredPrimaryAndNoOther() {
        commits.on(1, writable(ONE));
        startsFailover(Optional.of(RESTORED));
        commits.on(1, new TraceEvent.WriteAcknowledged(1, ONE, FIRST, new Lsn(100), 0));
        losesAll(true);

        leads(ONE);
        assertThat(violations).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRemovalGivesUpCommitsOnlyIfItDeletesData(boolean deleteData) {
        leads(ONE);
        follows(HistoryBuilder.ofAWholeCluster()
                .persists(new ClusterRemovalStarted(new OperationId("op"), deleteData, Instant.EPOCH)));
        commits.on(1, new TraceEvent.DataReplaced(ONE, "deleted", false));

        losesAll(deleteData);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anAdoptionGivesUpCommitsOnlyByForce(boolean forced) {
        leads(ONE);
        follows(HistoryBuilder.ofAWholeCluster()
                .adopts(HistoryBuilder.B, false, new Evidence.OrderedByOperator(forced, Instant.EPOCH)));

        losesAll(forced);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReinitOfTheLeaderGivesUpCommitsOnlyInAStandbyCluster(boolean standby) {
        leads(ONE);
        follows(HistoryBuilder.ofAWholeCluster().adopts(HistoryBuilder.A, standby));
        commits.on(1, new TraceEvent.CommandGiven(new ClusterCommand.Reinit(HistoryBuilder.A)));

        losesAll(standby);
    }

    @ParameterizedTest
    @CsvSource({"FENCED, false, true", "FENCED, true, false", "WRITABLE, false, false"})
    void aRejoinGivesUpOnlyEarlierCommitsOfAReplacedSite(SiteRole role, boolean writesLater, boolean consented) {
        leads(ONE);
        follows(HistoryBuilder.ofAWholeCluster()
                .persists(new SiteRoleChanged(SiteRecord.of(1, role), Optional.empty(), "", Instant.EPOCH)));
        commits.on(1, new TraceEvent.CommandGiven(new ClusterCommand.Site(new SiteRequest.Rejoin(), false)));
        if (writesLater) {
            commits.on(2, new TraceEvent.WriteAcknowledged(2, ONE, FIRST, new Lsn(200), 0));
        }

        losesAll(consented);
    }

    @Test
    void aSecondWritableServerIsAViolation() {
        var checker = new OnePrimaryAtATime(
                scene, new StandbyDetachments(scene, new DeadlineExtensions(scene, Duration.ofSeconds(10))), verdicts);
        scene.on(1, writable(ONE));
        checker.on(2, writable(TWO));
        assertThat(violations)
                .extracting(Violation::what)
                .containsExactly("pg-sim-2 becomes writable while pg-sim-1 is");
    }

    private void follows(HistoryBuilder story) {
        for (var event : story.journal()) {
            var persisted = new TraceEvent.EventPersisted("cluster|pg-sim", 1, "writer", event);
            commits.on(1, persisted);
            scene.on(1, persisted);
        }
    }

    /** The next primary has no earlier commit, which is either a counted exemption or a violation. */
    @Test
    void aRestoreThatWasAbortedCoversNoLaterFailover() {
        leads(ONE);
        commits.on(1, new TraceEvent.WriteAcknowledged(1, ONE, FIRST, new Lsn(5 << 20), 0));
        startsFailover(Optional.of(RESTORED));
        startsFailover(Optional.empty());
        losesAll(false);
    }

    private void startsFailover(Optional<RestoreSpec> restored) {
        var now = Instant.EPOCH;
        var started = new FailoverStarted(
                new OperationId("op"),
                new Epoch(2),
                Optional.of(ONE),
                TWO,
                "test",
                now,
                now,
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                restored,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                now);
        commits.on(1, new TraceEvent.EventPersisted("cluster|pg-sim", 1, "writer", started));
    }

    private void losesAll(boolean consented) {
        leads(TWO);
        assertThat(violations).hasSize(consented ? 0 : 1);
        if (consented) {
            assertThat(commits.losses().getFirst().excluded()).isPresent();
        }
    }

    private void leads(InstanceId id) {
        commits.on(1, writable(id));
        commits.on(1, new TraceEvent.WriteAcknowledged(1, id, FIRST, new Lsn(100), 0));
    }

    private void aborts(boolean force) {
        commits.on(
                1, new TraceEvent.CommandAnswered(new ClusterCommand.Abort(Optional.empty(), force), true, "accepted"));
    }

    private static TraceEvent writable(InstanceId id) {
        return new TraceEvent.BecameWritable(id, FIRST, FIRST, Lsn.ZERO);
    }

    /** Only its writer has a commit. */
    private record Unreplicated() implements Disks {
        @Override
        public Disks.Share share(InstanceId instance, InstanceId writer, Timeline timeline, Lsn end) {
            return instance.equals(writer) ? Disks.Share.ALL : Disks.Share.LESS;
        }

        @Override
        public Lsn end(InstanceId instance) {
            return Lsn.ZERO;
        }

        @Override
        public Predicate<InstanceId> readers(InstanceId writer, Timeline timeline, Lsn end) {
            return writer::equals;
        }
    }
}
