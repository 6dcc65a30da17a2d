package io.matriarch.simulator.fencing;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.state.Lifecycle;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** No agent runs on a copy of a member's machine, nor for long on a removed host that can read etcd. */
public final class OnlyMembersAct implements Checker {

    /** Two checks of a running agent. */
    private static final long NOTICED_NANOS = Duration.ofSeconds(12).toNanos();

    private static final long STORED_NANOS = Duration.ofSeconds(1).toNanos();

    private final ObservedState observed;
    private final Findings findings;
    private final Set<InstanceId> running = new TreeSet<>();
    private final Map<InstanceId, Long> removedAt = new TreeMap<>();

    public OnlyMembersAct(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        switch (traceEvent) {
            case TraceEvent.CopyActed(var instance) ->
                violated(atNanos, "a copy of the machine of %s acts in its name".formatted(instance));
            case TraceEvent.AgentEnded ended -> running.remove(ended.instance());
            case TraceEvent.AgentStarted(var instance) -> {
                running.add(instance);
                if (couldKnow(instance, atNanos, STORED_NANOS)) {
                    violated(atNanos, "the agent of %s starts after its removal".formatted(instance));
                }
            }
            default -> {}
        }
        observed.journal()
                .ifPresent(state -> state.incarnations()
                        .ifPresent(all -> all.keySet().forEach(id -> {
                            if (state.lifecycle() != Lifecycle.MANAGED
                                    || state.instance(id).isPresent()) {
                                removedAt.remove(id);
                            } else {
                                removedAt.putIfAbsent(id, atNanos);
                            }
                        })));
        for (var instance : List.copyOf(removedAt.keySet())) {
            if (couldKnow(instance, atNanos, NOTICED_NANOS) && running.remove(instance)) {
                violated(atNanos, "the agent of %s runs on after its removal".formatted(instance));
            }
        }
    }

    /** Whether it was removed so long ago, and nothing has kept that from it since. */
    private boolean couldKnow(InstanceId instance, long atNanos, long forNanos) {
        return atNanos - removedAt.getOrDefault(instance, atNanos) > forNanos
                && observed.faults().active(atNanos, NOTICED_NANOS).stream()
                        .allMatch(injected -> injected.fault() instanceof Fault.Command
                                || injected.fault() instanceof Fault.HostCrashed);
    }

    private void violated(long atNanos, String what) {
        findings.violated(Invariant.ONLY_MEMBERS_ACT, atNanos, what);
    }
}
