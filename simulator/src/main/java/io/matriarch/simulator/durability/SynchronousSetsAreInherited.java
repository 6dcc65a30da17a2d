package io.matriarch.simulator.durability;

import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.EpochRecorded;
import io.matriarch.simulator.history.TraceEvent.StandbysRecorded;
import io.matriarch.simulator.history.TraceEvent.Told;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A primary's last commits may exist only on its successor. So the next epoch's record keeps the old synchronous sets
 * (L6 of ADR 11), unless the successor was told that enough of its standbys have those commits. The record is checked,
 * not the disks, so that luck hides no bug.
 */
public final class SynchronousSetsAreInherited implements Checker {

    private final Findings findings;

    /** For each epoch, the last earlier one whose commits its standbys are said to have. */
    private final Map<Epoch, Epoch> settled = new HashMap<>();

    private @Nullable StandbyRecord record;
    private Epoch recorded = Epoch.NONE;
    private Epoch before = Epoch.NONE;
    private String leads = "";
    private String ledBefore = "";

    public SynchronousSetsAreInherited(Findings findings) {
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof Told(var _, var _, ToAgent.Assign(Assignment.Lead lead))) {
            lead.quorum().flatMap(Assignment.Quorum::held).ifPresent(epoch -> settled.put(lead.epoch(), epoch));
        } else if (traceEvent instanceof EpochRecorded(var epoch, var by, var _) && !epoch.equals(recorded)) {
            ledBefore = leads;
            leads = by;
            before = recorded;
            recorded = epoch;
        } else if (traceEvent instanceof StandbysRecorded(var next, var _)) {
            if (record != null
                    && record.epoch().equals(before)
                    && record.epoch().isBefore(next.epoch())) {
                judge(atNanos, record, next);
            }
            record = next;
        }
    }

    private void judge(long atNanos, StandbyRecord last, StandbyRecord next) {
        var kept = next.inForce();
        if (!last.epoch().equals(settled.get(next.epoch()))
                && !kept.contains(StandbySet.NONE)
                && !last.inForce().stream().allMatch(set -> kept.contains(set) || kept.contains(withPrimary(set)))) {
            findings.violated(
                    Invariant.LOSS_WITHIN_RPO,
                    atNanos,
                    "epoch %s starts with synchronous standbys %s, which are not known to have every commit acknowledged in epoch %s by %s"
                            .formatted(next.epoch(), kept, last.epoch(), last.inForce()));
        }
    }

    /** The last primary has each of its commits too. */
    private StandbySet withPrimary(StandbySet set) {
        var servers = new TreeSet<>(set.standbys());
        return servers.add(InstanceId.parse(ledBefore)) ? new StandbySet(set.acknowledgements() + 1, servers) : set;
    }
}
