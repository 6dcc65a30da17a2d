package io.matriarch.simulator.invariant;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.AgentEnded;
import io.matriarch.simulator.history.Happening.AgentStarted;
import io.matriarch.simulator.history.Happening.Heard;
import io.matriarch.simulator.history.Happening.OrchestratorEnded;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import io.matriarch.simulator.invariant.internal.scene.WaysToHosts;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * An orchestrator that was connected to an agent restarts it promptly after it exits, if the host is reachable;
 * otherwise a primary would lose its lease. Earlier connection failures must not delay that.
 */
final class AgentsAreNeverMissing implements Checker {

    /** To notice, to wait a moment, to log in and to start it. */
    private static final long SOON_NANOS = Duration.ofSeconds(2).toNanos();

    private static final long IN_TOUCH_NANOS = Duration.ofSeconds(1).toNanos();

    private final Scene scene;
    private final Verdicts verdicts;
    private final Map<InstanceId, Long> heard = new TreeMap<>();
    private final Map<InstanceId, Long> missing = new TreeMap<>();

    AgentsAreNeverMissing(Scene scene, Verdicts verdicts) {
        this.scene = scene;
        this.verdicts = verdicts;
    }

    @Override
    public boolean hearsReports() {
        return true;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (!missing.isEmpty()) {
            missing.entrySet().removeIf(entry -> isOverdue(atNanos, entry.getKey(), entry.getValue()));
        }
        if (happening instanceof Heard(var _, var report)) {
            heard.put(report.instance(), atNanos);
        } else if (happening instanceof AgentStarted(var instance)) {
            missing.remove(instance);
        } else if (happening instanceof OrchestratorEnded) {
            missing.clear();
            heard.clear();
        } else if (happening instanceof AgentEnded(var instance, var _)) {
            var last = heard.remove(instance);
            if (last != null && atNanos - last < IN_TOUCH_NANOS) {
                missing.put(instance, atNanos);
            }
        }
    }

    private boolean isOverdue(long atNanos, InstanceId instance, long sinceNanos) {
        if (!scene.isSupervised(instance)) {
            return true;
        }
        if (atNanos - sinceNanos <= SOON_NANOS) {
            return false;
        }
        if (scene.troubles().felt(atNanos, atNanos - sinceNanos + IN_TOUCH_NANOS).stream()
                .allMatch(trouble -> !(trouble.fault() instanceof Fault.AgentBroken && trouble.hits(instance))
                        && WaysToHosts.leavesAWayTo(instance, trouble))) {
            verdicts.violated(
                    Invariant.NO_OPERATION_STUCK,
                    atNanos,
                    "the agent of %s exited and was not restarted for %d s"
                            .formatted(instance, SOON_NANOS / 1_000_000_000));
        }
        return true;
    }
}
