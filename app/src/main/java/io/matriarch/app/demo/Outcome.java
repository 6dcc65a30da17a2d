package io.matriarch.app.demo;

import io.matriarch.orchestrator.wire.VerificationBody;
import io.matriarch.simulator.installation.InstallationFailure;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;

/**
 * The outage and loss that a fault caused.
 *
 * @param outage without an acknowledged write, as the client saw it
 * @param acknowledged rows since the client began
 * @param lost acknowledged rows that are not in the new leader's table
 */
record Outcome(Fault fault, Interruption outage, int acknowledged, int lost, VerificationBody verification) {

    /** Measures the fault at {@code nanos}, once the cluster is healthy again. */
    static Outcome of(Fault fault, long nanos, RunningCluster stage) {
        var outage = stage.log()
                .outageAfter(nanos)
                .orElseThrow(() -> new InstallationFailure("the client saw no outage after the fault"));
        var promised = stage.log().numbers();
        var present = stage.client().rowsOn(stage.node(outage.after().instance()));
        return new Outcome(
                fault,
                outage,
                promised.cardinality(),
                missing(promised, present),
                stage.api().verify());
    }

    /** How many of {@code promised} are not in {@code present}. */
    static int missing(BitSet promised, BitSet present) {
        var missing = (BitSet) promised.clone();
        missing.andNot(present);
        return missing.cardinality();
    }

    /** Whether the old primary was restarted, because no standby had all its WAL. */
    boolean isRestartInPlace() {
        return !outage.isChangeOfLeader();
    }

    boolean isGood() {
        return lost == 0 && verification.holds() && isWithin(Duration.ofSeconds(DemoFiles.RTO_SECONDS));
    }

    private boolean isWithin(Duration rto) {
        return outage.duration().compareTo(rto) <= 0;
    }

    List<String> lines() {
        return List.of(
                line(
                        "outage seen by the client",
                        "%,d ms (pg_rto: %,d ms)"
                                .formatted(outage.duration().toMillis(), DemoFiles.RTO_SECONDS * 1_000)),
                line("acknowledged writes", "%,d, lost: %d".formatted(acknowledged, lost)),
                line(
                        "replay --verify",
                        verification.holds()
                                ? "verified: the live state matches the replay of %d events"
                                        .formatted(verification.sequence())
                                : "MISMATCH: " + verification.differences()));
    }

    private static String line(String what, String value) {
        return String.format(Locale.ROOT, "%-28s %s", what, value);
    }
}
