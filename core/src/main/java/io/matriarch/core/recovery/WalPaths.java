package io.matriarch.core.recovery;

import io.matriarch.protocol.id.Timeline;
import java.util.Map;
import java.util.TreeMap;

/** Builds each path once, for all backups of an archive. */
final class WalPaths {

    private final Map<String, WalPath> known = new TreeMap<>();

    /** The same backup, with the WAL that leads to that timeline. */
    RestorePlan along(RestorePlan plan, Timeline timeline) {
        var key = plan.host() + " " + plan.repository() + " " + plan.archive().system() + " " + timeline;
        return new RestorePlan(
                plan.host(),
                plan.repository(),
                plan.stored(),
                known.computeIfAbsent(key, _ -> WalPath.to(timeline, plan.archive())));
    }
}
