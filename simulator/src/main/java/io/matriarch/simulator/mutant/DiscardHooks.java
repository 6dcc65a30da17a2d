package io.matriarch.simulator.mutant;

import io.matriarch.protocol.internal.discard.GivenUp;

/** What rewritten code calls to discard WAL that no decision gave up. */
public final class DiscardHooks {

    private DiscardHooks() {}

    /** Takes every upstream for one that Matriarch does not run. */
    public static GivenUp everything(GivenUp own, GivenUp upstream) {
        return GivenUp.everything(own.and(upstream).system());
    }
}
