package io.matriarch.simulator.invariant.internal.lease;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Trouble;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Clients of a frozen server hang, so outside a pause it is thawed or killed within {@code pg_rto}. */
public final class FreezesEnd implements Checker {

    private final Scene scene;
    private final Verdicts verdicts;
    private final Duration rto;
    private final Map<InstanceId, Long> frozenSince = new TreeMap<>();

    public FreezesEnd(Scene scene, Verdicts verdicts, Duration rto) {
        this.scene = scene;
        this.verdicts = verdicts;
        this.rto = rto;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (happening instanceof Happening.CeasedToBeWritable(var instance, var why)
                && why.equals(Happening.CeasedToBeWritable.FROZEN)) {
            frozenSince.put(instance, atNanos);
        } else if (happening instanceof Happening.BecameWritable became) {
            ended(atNanos, became.instance());
        } else if (happening instanceof Happening.ServerEnded(var instance, var _)) {
            ended(atNanos, instance);
        }
    }

    private void ended(long atNanos, InstanceId instance) {
        var since = frozenSince.remove(instance);
        if (since != null
                && atNanos - since > rto.toNanos()
                && scene.troubles().all().stream().noneMatch(FreezesEnd::prolongs)) {
            verdicts.violated(
                    Invariant.NO_OPERATION_STUCK, atNanos, "%s was frozen for longer than pg_rto".formatted(instance));
        }
    }

    /** An operator's command may pause the cluster, and the other faults stop the watchdog or its clock. */
    private static boolean prolongs(Trouble trouble) {
        var fault = trouble.fault();
        return fault instanceof Fault.Pause
                || fault instanceof Fault.Command
                || fault instanceof Fault.DeadmanKilled
                || fault instanceof Fault.MachineStalled
                || fault instanceof Fault.ClockRate;
    }
}
