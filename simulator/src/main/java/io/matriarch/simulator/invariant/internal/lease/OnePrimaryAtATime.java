package io.matriarch.simulator.invariant.internal.lease;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Revocations;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;

/** No server becomes writable while another is, under Matriarch or Patroni. One whose synchronous standbys were detached acknowledges nothing, and does not count. */
public record OnePrimaryAtATime(Scene scene, Revocations revocations, Verdicts verdicts) implements Checker {
    @Override
    public void on(long atNanos, Happening happening) {
        if (happening instanceof Happening.BecameWritable became && !revocations.isRevoked(became.instance())) {
            scene.writable().stream()
                    .filter(other -> !other.equals(became.instance())
                            && !revocations.isRevoked(other)
                            && (scene.isUnderAgent(other) || !isDetached(other)))
                    .forEach(other -> verdicts.violated(
                            Invariant.NO_WRITE_ON_AN_OLD_TIMELINE,
                            atNanos,
                            "%s becomes writable while %s is".formatted(became.instance(), other)));
        }
    }

    /** etcd has no synchronous set of a primary that no agent took over, so every other member has to have left it. */
    private boolean isDetached(InstanceId primary) {
        return scene.journal()
                .filter(state -> state.isQuorum()
                        && state.instances().keySet().stream()
                                .allMatch(id -> id.equals(primary)
                                        || scene.pledgedBy(id).equals(state.epoch())))
                .isPresent();
    }
}
