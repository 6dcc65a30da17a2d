package io.matriarch.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.catalog.CatalogOrder;
import io.matriarch.protocol.catalog.CatalogReport;
import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.CatalogEvents.CatalogChangeAbandoned;
import io.matriarch.protocol.event.CatalogEvents.CatalogChanged;
import io.matriarch.protocol.event.CatalogEvents.CatalogRepaired;
import io.matriarch.protocol.event.JournalEvents.JournalOutdated;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemoved;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.PendingDrop;
import io.matriarch.protocol.postgres.RoleSpec;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.report.DatabaseObjectsReport;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.spec.CatalogFindings;
import io.matriarch.protocol.spec.CatalogObject;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DatabaseSettings;
import io.matriarch.protocol.state.CatalogState;
import io.matriarch.protocol.wal.Destruction;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Which commands permit a change of the catalog, and when that permission ends. */
class CatalogDecisionsTest {

    private static final ClusterSettings WITH_APP = ClusterSettings.defaults()
            .withRoles(List.of(new RoleSpec(
                    new RoleName("app"),
                    1,
                    true,
                    false,
                    false,
                    false,
                    true,
                    false,
                    false,
                    -1,
                    List.of(),
                    Optional.empty())));
    private static final ClusterSettings WITHOUT_SHOP = WITH_APP.withInterior(new DatabaseSettings(
            List.of(), List.of(PendingDrop.of(PendingDrop.Kind.DATABASE, "shop")), Optional.empty(), Optional.empty()));
    private static final CatalogObject SHOP =
            CatalogObject.absentIn(WITHOUT_SHOP).getFirst().withOid(16_384);
    private static final CatalogFindings CLEAN = new CatalogFindings(true, Optional.empty());
    private static final CatalogFindings SHOP_EXISTS = new CatalogFindings(true, Optional.of(List.of(SHOP)));

    @Test
    void aDropIsOrderedOnceAndRecordedOnce() {
        var scene = Scene.aCluster().commanded(apply(WITHOUT_SHOP, SHOP_EXISTS));
        var order = message(scene).orElseThrow().order();
        assertThat(order.drops()).containsExactly(SHOP);

        reports(scene, order.leaving(List.of(), List.of()), List.of(SHOP))
                .react()
                .react();
        assertThat(events(scene, CatalogChanged.class))
                .singleElement()
                .satisfies(event -> assertThat(event.dropped()).containsExactly(SHOP));
        assertThat(open(scene)).isEmpty();

        scene.commanded(apply(WITHOUT_SHOP, new CatalogFindings(false, SHOP_EXISTS.drops())));
        assertThat(open(scene).orElseThrow().drops()).isEmpty();
    }

    @Test
    void anUnchangedInventoryOpensAGenerationUnlessThePrimaryIsKnownToMatchIt() {
        var scene = declared(WITH_APP);
        assertThat(open(scene.commanded(apply(WITH_APP, CLEAN)))).isEmpty();
        assertThat(open(scene.commanded(apply(WITH_APP, CatalogFindings.UNKNOWN))))
                .isPresent();
    }

    @Test
    void aJournalOfAnEarlierReleasePermitsNothingAndItsDropsAreDone() {
        var scene = declared(WITHOUT_SHOP).react();
        assertThat(message(scene)).isEmpty();
        assertThat(open(scene.commanded(apply(WITHOUT_SHOP, SHOP_EXISTS)))).isEmpty();
    }

    @Test
    void aDropThatTheHostsHaveHadIsUnknownToAnOlderJournalAndStillDone() {
        var answer = new DriftReport(List.of(), Optional.empty(), SHOP_EXISTS.drops()).withoutDropsOf(WITHOUT_SHOP);
        var scene = declared(WITH_APP).commanded(apply(WITHOUT_SHOP, answer.findings()));
        assertThat(open(scene)).isEmpty();
    }

    @Test
    void aDropThatWasOpenInAnOutdatedJournalIsNotOrderedAgain() {
        var scene = Scene.aCluster().commanded(apply(WITHOUT_SHOP, SHOP_EXISTS));
        assertThat(open(scene)).isPresent();

        scene.happened(new JournalOutdated(List.of(), scene.now()));

        assertThat(open(scene)).isEmpty();
        assertThat(CatalogDecisions.drops(scene.state(), WITHOUT_SHOP, SHOP_EXISTS))
                .isEmpty();
    }

    @Test
    void aDropIsRefusedWhileThePrimaryCannotNameItsObject() {
        assertThat(Scene.aCluster().decide(apply(WITHOUT_SHOP, CatalogFindings.UNKNOWN)))
                .isInstanceOfSatisfying(
                        Decision.Refused.class,
                        refused -> assertThat(refused.refusal().sentence()).contains("database shop"));
    }

    @Test
    void aClusterThatIsRegisteredAgainDropsNothing() {
        var scene = declared(WITH_APP);
        scene.happened(new ClusterRemoved(new OperationId("remove"), false, scene.now()));
        scene.commanded(apply(WITHOUT_SHOP, SHOP_EXISTS));
        assertThat(open(scene).orElseThrow().drops()).isEmpty();
    }

    @Test
    void aStandbyClusterUsesADropUpWithoutCarryingItOutWhenItIsPromoted() {
        var upstream = new UpstreamSpec(new NodeAddress("10.9.9.9"), 5432);
        var scene = Scene.aStandbyClusterOf(upstream)
                .commanded(apply(
                        WITHOUT_SHOP.withInterior(
                                WITHOUT_SHOP.databaseSettings().from(upstream)),
                        CLEAN));
        assertThat(open(scene)).isEmpty();

        scene.commanded(apply(WITHOUT_SHOP, SHOP_EXISTS));
        assertThat(open(scene).orElseThrow().drops()).isEmpty();
        assertThat(message(scene)).as("before the promotion has ended").isEmpty();
    }

    @Test
    void aFailedDropStaysOrderedOnlyWhileItIsDeclared() {
        var scene = Scene.aCluster().commanded(apply(WITHOUT_SHOP, SHOP_EXISTS));
        reports(scene, open(scene).orElseThrow().leaving(List.of(SHOP), List.of()), List.of())
                .react();

        assertThat(open(scene.commanded(apply(WITHOUT_SHOP, CLEAN)))
                        .orElseThrow()
                        .drops())
                .containsExactly(SHOP);
        assertThat(open(scene.commanded(apply(WITH_APP, CLEAN))).orElseThrow().drops())
                .isEmpty();
    }

    @Test
    void aNewPrimaryIsGivenWhatItsPredecessorHasLeft() {
        var scene = Scene.aCluster().commanded(apply(WITH_APP, CLEAN));
        var rest = open(scene)
                .orElseThrow()
                .leaving(List.of(), List.of(new CatalogOrder.Retry("roles", Optional.of("role app: GRANT"))));
        reports(scene, rest, List.of()).react();
        assertThat(message(scene)).isEmpty();

        scene.postgresCrashes(1, "0/3000000").leaseRunsOut().react();
        assertThat(message(scene)).isEmpty();
        scene.leaderKeyHeldBy(2).primaryAt(2, "0/3000100").react();
        assertThat(scene.state().isLedBy(Scene.instance(2))).isTrue();
        assertThat(message(scene).orElseThrow().order()).isEqualTo(rest);
    }

    @Test
    void aRestoreEndsTheOpenDropsAndPermitsOnlyPasswords() {
        var scene = Scene.aCluster().commanded(apply(WITHOUT_SHOP, SHOP_EXISTS));
        var restore = new OperationId("restore");
        scene.happened(InstanceTaskStarted.restore(
                        restore, Scene.instance(1), RestoreSpec.to(new RecoveryTarget.EndOfWal()), scene.now()))
                .workEnded(1, restore, Optional.empty())
                .react();

        assertThat(events(scene, CatalogChangeAbandoned.class))
                .singleElement()
                .satisfies(event -> assertThat(event.drops()).containsExactly(SHOP));
        assertThat(open(scene).orElseThrow().cause()).isEqualTo(CatalogOrder.Cause.RESTORE);
        assertThat(open(scene).orElseThrow().drops()).isEmpty();
        assertThat(message(scene)).as("to the server that is being replaced").isEmpty();
    }

    @Test
    void aGenerationThatNoPrimaryConfirmsLapses() {
        var scene = Scene.aCluster().commanded(apply(WITHOUT_SHOP, SHOP_EXISTS));
        var later = scene.now().plus(CatalogProgress.LIMIT).plusSeconds(1);

        assertThat(CatalogProgress.message(DecisionContext.preview(scene.state(), scene.observed(), later)))
                .isEmpty();
        assertThat(CatalogProgress.events(DecisionContext.preview(scene.state(), scene.observed(), later)))
                .singleElement()
                .isInstanceOf(CatalogChangeAbandoned.class);
    }

    @Test
    void eachRepairIsOneEvent() {
        var scene = Scene.aCluster();
        var first = new CatalogReport.Repair(Instant.EPOCH, List.of("GRANT"));
        var second = new CatalogReport.Repair(Instant.EPOCH.plusSeconds(1), List.of("ALTER ROLE"));
        reports(scene, new CatalogReport(Optional.empty(), List.of(first), List.of()))
                .react();
        reports(scene, new CatalogReport(Optional.empty(), List.of(first, second), List.of()))
                .react();

        assertThat(events(scene, CatalogRepaired.class))
                .extracting(CatalogRepaired::repair)
                .containsExactly(first, second);
    }

    @Test
    void plansNameDropsPasswordsAndManualChanges() {
        var drift = new DriftReport(
                List.of(
                        "role app: ALTER ROLE \"app\" LOGIN, ALTER ROLE \"app\" PASSWORD ...",
                        "role new: CREATE ROLE \"new\" LOGIN, ALTER ROLE \"new\" PASSWORD ...",
                        "role reader: GRANT \"team\" TO \"reader\""),
                Optional.empty(),
                SHOP_EXISTS.drops());

        assertThat(CatalogPlans.ofApply(declared(WITH_APP).state(), WITHOUT_SHOP, drift))
                .containsExactly(
                        new Destruction(Destruction.Kind.DATABASE, "database shop (OID 16384)"),
                        new Destruction(Destruction.Kind.PASSWORD, "the present password of role app"),
                        new Destruction(Destruction.Kind.SETTING, "the manual changes to role app"));
        assertThat(CatalogPlans.ofRestore(WITH_APP))
                .extracting(Destruction::kind)
                .containsExactly(Destruction.Kind.PASSWORD);
    }

    /** A cluster with these settings and no open generation. */
    private static Scene declared(ClusterSettings settings) {
        var scene = Scene.aCluster();
        return scene.happened(new ClusterReconfigured(settings.datedAt(scene.now()), scene.now()));
    }

    private static ClusterCommand apply(ClusterSettings settings, CatalogFindings findings) {
        return new ClusterCommand.Apply(
                new ClusterSpec(Scene.CLUSTER, settings, Scene.declaration().instances()).with(findings));
    }

    private static Scene reports(Scene scene, CatalogOrder rest, List<CatalogObject> dropped) {
        var progress = new CatalogReport.Progress(rest, List.of(), dropped);
        return reports(scene, new CatalogReport(Optional.of(progress), List.of(), List.of()));
    }

    private static Scene reports(Scene scene, CatalogReport report) {
        var settings = scene.state().settings();
        return scene.withParameters(
                1,
                new ParameterReport(
                                Optional.of(settings.parameterDigest()), new TreeMap<>(), List.of(), new TreeMap<>())
                        .withContents(Optional.of(
                                new DatabaseObjectsReport(settings.databaseObjectsDigest(), List.of()).with(report))));
    }

    private static Optional<CatalogOrder> open(Scene scene) {
        return CatalogState.of(scene.state()).order();
    }

    private static Optional<ToAgent.ChangeCatalog> message(Scene scene) {
        return CatalogProgress.message(DecisionContext.preview(scene.state(), scene.observed(), scene.now()));
    }

    private static <T> List<T> events(Scene scene, Class<T> type) {
        return scene.recorded().stream()
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }
}
