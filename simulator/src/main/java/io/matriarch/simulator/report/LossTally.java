package io.matriarch.simulator.report;

import io.matriarch.simulator.sla.Loss;
import java.util.List;

/** Sums up losses of acknowledged writes. */
final class LossTally {

    private final Sample perOutage = new Sample();
    private long losses;
    private long writes;

    /** Of one trial; those of its {@code outages} that exceed its losses count as 0 bytes each. */
    void add(List<Loss> lost, long outages) {
        for (var loss : lost) {
            losses++;
            writes += loss.writes();
            perOutage.add(loss.bytes());
        }
        for (long lossless = lost.size(); lossless < outages; lossless++) {
            perOutage.add(0);
        }
    }

    /** These as the losses in scope, beside {@code all}. */
    Report.Rpo beside(LossTally all) {
        return new Report.Rpo(
                perOutage.distribution(), losses, writes, all.perOutage.distribution(), all.losses, all.writes);
    }
}
