package io.matriarch.simulator.failover;

import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.BecameWritable;
import io.matriarch.simulator.history.TraceEvent.ServerEnded;
import io.matriarch.simulator.history.TraceEvent.WorkBegun;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** No two promotions by agents get the same timeline number: PostgreSQL, and the choice of a candidate, tell histories apart by it. */
public final class PromotionsShareNoTimeline implements Checker {

    private final Findings findings;
    private final Set<InstanceId> promoting = new TreeSet<>();
    private final Set<BecameWritable> seen = new HashSet<>();
    private final Map<Timeline, BecameWritable> promotions = new TreeMap<>();

    public PromotionsShareNoTimeline(Findings findings) {
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof WorkBegun(var instance, ServerWork.Promote _, var _)) {
            promoting.add(instance);
        } else if (traceEvent instanceof ServerEnded ended) {
            promoting.remove(ended.instance());
        } else if (traceEvent instanceof BecameWritable became
                && seen.add(became)
                && promoting.remove(became.instance())) {
            var earlier = promotions.putIfAbsent(became.timeline(), became);
            if (earlier != null) {
                findings.violated(
                        Invariant.DATA_IS_NEVER_DELETED_UNREPLACED,
                        atNanos,
                        "%s is promoted to timeline %s at %s, but %s already started that timeline at %s"
                                .formatted(
                                        became.instance(),
                                        became.timeline(),
                                        became.forkedAt(),
                                        earlier.instance(),
                                        earlier.forkedAt()));
            }
        }
    }
}
