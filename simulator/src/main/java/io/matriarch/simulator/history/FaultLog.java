package io.matriarch.simulator.history;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.simulator.fault.PlannedFault;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The faults and operator commands of a trial so far. */
public final class FaultLog {

    private final List<InjectedFault> all = new ArrayList<>();
    private final List<PlannedFault> planned = new ArrayList<>();
    private final List<GivenCommand> commands = new ArrayList<>();

    /** A command that an operator gave. */
    public record GivenCommand(ClusterCommand command, long atNanos) {}

    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof TraceEvent.FaultBegan(var fault, var on)) {
            var momentary = fault.lasts().isZero();
            all.add(new InjectedFault(
                    fault.fault(),
                    on,
                    atNanos,
                    momentary ? atNanos + fault.fault().costsNanos() : Long.MAX_VALUE));
            planned.add(fault);
        } else if (traceEvent instanceof TraceEvent.FaultEnded(var fault, var _)) {
            end(fault, atNanos);
        } else if (traceEvent instanceof TraceEvent.CommandGiven(var command)) {
            commands.add(new GivenCommand(command, atNanos));
        } else if (traceEvent instanceof TraceEvent.Healed) {
            for (var i = 0; i < all.size(); i++) {
                endOne(i, atNanos);
            }
        }
    }

    private void end(PlannedFault fault, long atNanos) {
        for (var i = 0; i < all.size(); i++) {
            if (planned.get(i).equals(fault)) {
                endOne(i, atNanos);
            }
        }
    }

    private void endOne(int index, long atNanos) {
        if (all.get(index).endedNanos() == Long.MAX_VALUE) {
            all.set(index, all.get(index).endAt(atNanos));
        }
    }

    /** In the order in which they began. */
    public List<InjectedFault> all() {
        return Collections.unmodifiableList(all);
    }

    /** In the order in which they were given. */
    public List<GivenCommand> commands() {
        return Collections.unmodifiableList(commands);
    }

    /** Those that last at {@code atNanos} or had ended less than {@code graceNanos} before. */
    public List<InjectedFault> active(long atNanos, long graceNanos) {
        return all.stream()
                .filter(injected -> injected.wasActive(atNanos, graceNanos))
                .toList();
    }

    /** When a fault last began or ended, or a command was given; the smallest long when that never was. */
    public long lastDisturbanceNanos() {
        var last = Long.MIN_VALUE;
        for (var injected : all) {
            last = Math.max(last, injected.beganNanos());
            if (injected.endedNanos() != Long.MAX_VALUE) {
                last = Math.max(last, injected.endedNanos());
            }
        }
        for (var order : commands) {
            last = Math.max(last, order.atNanos());
        }
        return last;
    }
}
