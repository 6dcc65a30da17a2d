package io.matriarch.orchestrator.risk;

import io.matriarch.core.observation.HostAge;
import io.matriarch.core.text.Amounts;
import io.matriarch.protocol.id.InstanceId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Findings about clocks that differ, and about wraparound. */
final class AgeRisk {

    /** The thresholds of the Prometheus alerts. */
    private static final long OLD = 1_000_000_000;

    private static final long VERY_OLD = 1_700_000_000;

    private AgeRisk() {}

    static List<Risk.Finding> of(InstanceId primary, Map<InstanceId, HostAge> hosts) {
        var findings = new ArrayList<Risk.Finding>();
        hosts.forEach((id, host) -> {
            if (!host.agreesAfter(Duration.ZERO)) {
                findings.add(Risk.Finding.warning(
                        "clock-differs",
                        "the clock of %s is %s %s the orchestrator's, so a restore to a time can miss its target; synchronize both"
                                .formatted(
                                        id,
                                        Amounts.duration(host.clockAhead().abs()),
                                        host.clockAhead().isNegative() ? "behind" : "ahead of")));
            }
            if (id.equals(primary) && host.oldestId() > OLD) {
                var text =
                        "the oldest transaction or multixact ID is %d million old, and writes fail at 2,100 million; end old transactions, drop unused slots and run VACUUM"
                                .formatted(host.oldestId() / 1_000_000);
                findings.add(
                        host.oldestId() > VERY_OLD
                                ? Risk.Finding.critical("wraparound", text)
                                : Risk.Finding.warning("wraparound", text));
            }
        });
        return findings;
    }
}
