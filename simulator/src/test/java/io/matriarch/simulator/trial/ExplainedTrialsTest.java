package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.explain.Explanation;
import io.matriarch.orchestrator.explain.IncidentLog;
import io.matriarch.orchestrator.explain.Overrides;
import io.matriarch.persistence.audit.EventLog;
import io.matriarch.persistence.serialization.EventManifests;
import io.matriarch.persistence.serialization.JournalCodec;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.fault.PlannedFault;
import io.matriarch.simulator.fault.Profile;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.runtime.AkkaRuntime;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code explain} on the journals of whole trials. {@code -Dexplain.seeds=N} draws more of them. */
final class ExplainedTrialsTest {

    private static final TrialSettings DEFAULTS = TrialSettings.defaults(Calibration.shipped());
    private static final Trial TRIAL = new Trial(AkkaRuntime.create());
    private static final JournalCodec CODEC = new JournalCodec();
    private static final Instant LATER = VirtualTime.START.plus(Duration.ofDays(1));

    private final IncidentLog log = new IncidentLog(World.CLUSTER);

    @AfterAll
    static void close() {
        TRIAL.close();
    }

    static Stream<Arguments> drawnPlans() {
        return Stream.of("swarm", "quorum-swarm", "standby-cluster", "no-orchestrator", "hand-over")
                .flatMap(profile -> LongStream.rangeClosed(1, Long.getLong("explain.seeds", 2))
                        .mapToObj(seed -> Arguments.of(profile, seed)));
    }

    @ParameterizedTest
    @MethodSource("drawnPlans")
    void everyIncidentEndsAndEveryStoredDecisionIsReproduced(String name, long seed) {
        var profile = Profile.named(name);
        var settings = DEFAULTS.of(profile);
        run(settings, settings.draw(profile, seed), seed);

        var unchanged = Optional.of(Overrides.parse(World.CLUSTER, "pg_rto=30"));
        for (var incident : log.between(Instant.MIN, Instant.MAX, LATER)) {
            var explanation = log.explainEvent(incident.id(), LATER, unchanged).orElseThrow();
            assertThat(incident.endedAt()).as("%s", explanation).isPresent();
            assertThat(explanation.phases().stream()
                            .filter(Explanation.Phase::outage)
                            .mapToDouble(Explanation.Phase::seconds)
                            .sum())
                    .as("%s", explanation)
                    .isCloseTo(
                            incident.outage().seconds(),
                            Offset.offset(0.001 * (1 + explanation.phases().size())));
            assertThat(explanation.whatIf().orElseThrow().decisions())
                    .filteredOn(rerun -> !rerun.result().equals("same"))
                    .allMatch(rerun -> incident.kind().equals("switchover")
                            && rerun.reason().orElse("").contains("not recorded"));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1 << 20})
    void theOutageIsWhatClientsSawLessTheirWayToTheNewPrimary(long rpoBytes) {
        var crash =
                new PlannedFault(Duration.ofSeconds(5), Duration.ofSeconds(30), new Fault.HostCrashed(Target.LEADER));
        var result = run(DEFAULTS.withBounds(DEFAULTS.bounds().rto(), rpoBytes), new FaultPlan(3, List.of(crash)), 1);

        var seen = result.outages().getFirst();
        assertThat(log.between(Instant.MIN, Instant.MAX, LATER)
                        .getFirst()
                        .outage()
                        .seconds())
                .isCloseTo(seen.total().minus(seen.route()).toMillis() / 1_000.0, Offset.offset(0.5));
    }

    private TrialResult run(TrialSettings settings, FaultPlan plan, long seed) {
        var result = TRIAL.run(settings, plan, seed, History.Precision.MOMENTS, (_, traceEvent) -> {
            if (traceEvent instanceof TraceEvent.EventPersisted(var _, var sequence, var _, var event)) {
                log.add(new EventLog.Entry(
                        sequence, CODEC.decodeEvent(EventManifests.of(event).toString(), CODEC.encode(event))));
            }
        });
        assertThat(result.violations()).isEmpty();
        return result;
    }
}
