package io.matriarch.simulator.invariant.internal.lease;

import io.matriarch.protocol.cluster.Lifecycle;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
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

    private final Scene scene;
    private final Verdicts verdicts;
    private final Set<InstanceId> running = new TreeSet<>();
    private final Map<InstanceId, Long> removedAt = new TreeMap<>();

    public OnlyMembersAct(Scene scene, Verdicts verdicts) {
        this.scene = scene;
        this.verdicts = verdicts;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        switch (happening) {
            case Happening.CopyActed(var instance) ->
                violated(atNanos, "a copy of the machine of %s acts in its name".formatted(instance));
            case Happening.AgentEnded ended -> running.remove(ended.instance());
            case Happening.AgentStarted(var instance) -> {
                running.add(instance);
                if (couldKnow(instance, atNanos, STORED_NANOS)) {
                    violated(atNanos, "the agent of %s starts after its removal".formatted(instance));
                }
            }
            default -> {}
        }
        scene.journal()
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
                && scene.troubles().felt(atNanos, NOTICED_NANOS).stream()
                        .allMatch(trouble -> trouble.fault() instanceof Fault.Command
                                || trouble.fault() instanceof Fault.HostCrashed);
    }

    private void violated(long atNanos, String what) {
        verdicts.violated(Invariant.ONLY_MEMBERS_ACT, atNanos, what);
    }
}
