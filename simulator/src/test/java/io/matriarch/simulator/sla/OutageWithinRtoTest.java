package io.matriarch.simulator.sla;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.invariant.Exemption;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class OutageWithinRtoTest {

    private static final Invariant RULE = Invariant.OUTAGE_WITHIN_RTO;
    private static final String RETURNED = Exemption.ORCHESTRATOR_RETURNED.reason();

    private static HistoryBuilder failingOver(double at) {
        return HistoryBuilder.ofAWholeCluster()
                .acknowledges(A, 1, 100)
                .begins(new Fault.HostCrashed(Target.LEADER), A)
                .at(at)
                .failsOver(A, B, 2, 100)
                .at(at + 0.5)
                .acknowledges(B, 2, 200);
    }

    @Test
    void noticesAnOutageThatIsTooLong() {
        failingOver(45).endsWellUnder(B).violates(RULE, "35500 ms", "host-crashed");
    }

    @Test
    void isContentWithAShortOne() {
        var story = failingOver(20).endsWellUnder(B).keeps(RULE);
        assertThat(story.checkers().outages()).singleElement().satisfies(outage -> {
            assertThat(outage.total()).isEqualTo(Duration.ofMillis(10_500));
            assertThat(outage.detect()).isEqualTo(Duration.ofSeconds(10));
            assertThat(outage.route()).isEqualTo(Duration.ofMillis(500));
            assertThat(outage.excluded()).isEmpty();
        });
    }

    @Test
    void noticesAnOutageThatDoesNotEnd() {
        HistoryBuilder.ofAWholeCluster()
                .acknowledges(A, 1, 100)
                .begins(new Fault.HostCrashed(Target.LEADER), A)
                .at(60)
                .endsWellUnder(B)
                .violates(RULE);
    }

    /** Within {@code pg_rto}, and yet something is wrong. */
    @Test
    void noticesAnOutageThatIsLongForItsFault() {
        failingOver(26).endsWellUnder(B).violates(RULE, "16500 ms", "the limit for this fault alone is 13000 ms");
        HistoryBuilder.ofAWholeCluster()
                .acknowledges(A, 1, 100)
                .begins(new Fault.AgentKilled(Target.LEADER), A)
                .at(12)
                .acknowledges(A, 1, 200)
                .endsWellUnder(A)
                .violates(RULE, "2000 ms after agent-killed", "this fault alone is 700 ms");
    }

    /** Changing what is promised disturbs nobody, whatever harmless goes on besides. */
    @Test
    void noticesAChangeOfDurabilityThatCostsWrites() {
        HistoryBuilder.ofAWholeCluster()
                .acknowledges(A, 1, 100)
                .begins(new Fault.EtcdFrozen())
                .begins(new Fault.DurabilityChanged())
                .at(12)
                .acknowledges(A, 1, 200)
                .endsWellUnder(A)
                .violates(RULE, "this fault alone is 700 ms");
    }

    @Test
    void anOutageStaysInScopeWhenAnOrchestratorReturns() {
        var checkers = withReturningOrchestrator(15, 25).keeps(RULE).checkers();

        assertThat(checkers.outages().getFirst().excluded()).isEmpty();
        assertThat(checkers.exempted()).doesNotContainKey("7 " + RETURNED);
    }

    @Test
    void countsAnExemptionWhenThatOutageExceedsTheBound() {
        var checkers = withReturningOrchestrator(25, 50).keeps(RULE).checkers();

        assertThat(checkers.outages().getFirst().excluded()).contains(RETURNED);
        assertThat(checkers.exempted()).containsEntry("7 " + RETURNED, 1);
    }

    @Test
    void noticesAnOutageThatIsTooLongBeforeOrAfterTheReturn() {
        withReturningOrchestrator(45, 50).violates(RULE, "40000 ms");
        withReturningOrchestrator(15, 50).violates(RULE, "40000 ms");
    }

    /** The outage begins at 10 s. */
    private static HistoryBuilder withReturningOrchestrator(double returnsAt, double writesAt) {
        return HistoryBuilder.ofAWholeCluster()
                .acknowledges(A, 1, 100)
                .begins(new Fault.HostCrashed(Target.LEADER), A)
                .begins(new Fault.OrchestratorsDown())
                .at(returnsAt)
                .ends()
                .at(writesAt)
                .failsOver(A, B, 2, 100)
                .acknowledges(B, 2, 200)
                .endsWellUnder(B);
    }

    @Test
    void leavesOutWhatTwoFaultsDid() {
        var story = HistoryBuilder.ofAWholeCluster()
                .acknowledges(A, 1, 100)
                .begins(new Fault.HostCrashed(Target.LEADER), A)
                .begins(new Fault.AgentKilled(Target.STANDBY), B)
                .at(60)
                .failsOver(A, B, 2, 100)
                .acknowledges(B, 2, 200)
                .endsWellUnder(B)
                .keeps(RULE);
        assertThat(story.checkers().outages())
                .singleElement()
                .satisfies(outage -> assertThat(outage.excluded()).contains("several faults at once"));
    }

    @Test
    void aFrozenPrimaryMayCostItsWaitAndOneRetryOfAClient() {
        withoutAnAgentUntil(26).keeps(RULE);
        withoutAnAgentUntil(28).violates(RULE, "this fault alone is 17000 ms");
    }

    private static HistoryBuilder withoutAnAgentUntil(int second) {
        return HistoryBuilder.ofAWholeCluster()
                .acknowledges(A, 1, 100)
                .begins(new Fault.AgentBroken(Target.LEADER), A)
                .at(second)
                .acknowledges(A, 1, 200)
                .endsWellUnder(A);
    }
}
