package io.matriarch.orchestrator.event;

import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeStepEnded;
import java.util.List;
import java.util.stream.Stream;

/** The part of {@link EventSentences} that concerns a major upgrade. */
final class MajorUpgradeSentences {

    private MajorUpgradeSentences() {}

    static String started(MajorUpgradeStarted e) {
        var plan = e.plan();
        return "%s from PostgreSQL %s to %s: pg_upgrade on %s, %s"
                .formatted(
                        plan.dryRun() ? "dry run of the major upgrade" : "major upgrade",
                        plan.from(),
                        plan.to(),
                        plan.primary(),
                        plan.fallback()
                                .map(id -> id
                                        + (plan.reversible() ? " as the fallback that follows it" : " as the fallback"))
                                .orElse("no fallback"));
    }

    static String stepEnded(MajorUpgradeStepEnded e) {
        return "%s on %s %s"
                .formatted(
                        e.result().step().word(),
                        e.instance(),
                        e.result().failure().map(why -> "failed: " + why).orElse("completed"));
    }

    static List<String> details(MajorUpgradeStepEnded e) {
        return Stream.concat(
                        e.result().lostSlots().stream().map("the replication slot %s cannot carry over"::formatted),
                        e.result().notes().stream())
                .toList();
    }
}
