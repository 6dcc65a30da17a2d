package io.matriarch.simulator.trace;

import io.matriarch.orchestrator.event.EventNarrator;
import io.matriarch.orchestrator.event.EventSentences;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.FailsafeRequest;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Violation;
import io.matriarch.simulator.sla.Outage;
import io.matriarch.simulator.trace.TraceLine.Mark;
import io.matriarch.simulator.trial.TrialResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Records a trial and prints it afterwards. Routine events are summed up or left out, and decisions show their
 * evidence. Lines begin with the virtual time in seconds and a sign: {@code *} a fault, {@code >} a decision, {@code ~}
 * an outage or a loss, {@code !} a violation.
 */
public final class TracePrinter implements History.Listener {

    /** A limit that no trial reaches. */
    public static final Duration TO_THE_END = Duration.ofDays(365);

    private static final String TRIAL = "trial";
    private static final String FAULT = "fault";
    private static final String ETCD = "etcd";
    private static final String JOURNAL = "journal";
    private static final String OPERATOR = "operator";

    /** An agent's last reported error, which is missing from its reports during a retry. */
    private record Obstacle(String what, long atNanos) {
        private static final long A_TRY_NANOS = Duration.ofSeconds(5).toNanos();

        boolean repeats(@Nullable Obstacle before) {
            return before != null && what.equals(before.what) && atNanos - before.atNanos <= A_TRY_NANOS;
        }
    }

    private final long untilNanos;
    private final TreeMap<ClusterName, TracePrinter> sites = new TreeMap<>();
    private final List<TraceLine> lines = new ArrayList<>();
    private final WriteSummary writes = new WriteSummary(lines::add);
    private final TreeMap<InstanceId, Assignment> told = new TreeMap<>();
    private final TreeMap<InstanceId, Epoch> pledged = new TreeMap<>();
    private final TreeMap<InstanceId, Obstacle> obstacles = new TreeMap<>();
    private final TreeMap<InstanceId, FailsafeRequest> failsafeRequests = new TreeMap<>();

    /** Leaves out everything after {@code until} of virtual time. */
    public TracePrinter(Duration until) {
        untilNanos = until.toNanos();
    }

    @Override
    public void on(long at, TraceEvent traceEvent) {
        if (at > untilNanos) {
            return;
        }
        switch (traceEvent) {
            case TraceEvent.WriteAcknowledged write ->
                writes.acknowledged(at, write.by().value());
            case TraceEvent.WriteFailed write -> writes.missed(at, write.why());
            case TraceEvent.WriteUnknown write -> writes.missed(at, write.why());
            case TraceEvent.Routed(var leader) ->
                say(
                        at,
                        WriteSummary.WHO,
                        "find " + leader.map(InstanceId::value).orElse("no writable primary"));
            case TraceEvent.BecameWritable now -> say(at, now.instance(), EventPhrases.writable(now));
            case TraceEvent.CeasedToBeWritable(var who, var why) -> say(at, who, "stops accepting writes: " + why);
            case TraceEvent.ServerEnded(var who, var why) -> say(at, who, "PostgreSQL exited: " + why);
            case TraceEvent.StreamingBegan(var who, var upstream, var _) -> say(at, who, "streams from " + upstream);
            case TraceEvent.StreamingEnded(var who, var why) -> say(at, who, "stops streaming: " + why);
            case TraceEvent.WalDiscarded gone -> say(at, gone.instance(), EventPhrases.gone(gone));
            case TraceEvent.ForksMixed(var who, var upstream, var timeline) ->
                say(at, who, "requests WAL from %s on timeline %s, which is not its own".formatted(upstream, timeline));
            case TraceEvent.WalLost lost ->
                say(
                        at,
                        lost.instance(),
                        "its disk loses or damages WAL between %s and %s".formatted(lost.from(), lost.to()));
            case TraceEvent.DataReplaced data -> say(at, data.instance(), EventPhrases.replaced(data));
            case TraceEvent.LeftoverDeleted leftover -> say(at, leftover.instance(), EventPhrases.deleted(leftover));
            case TraceEvent.WalKept(var who, var slots) -> say(at, who, "retains WAL for " + String.join(", ", slots));
            case TraceEvent.WorkBegun(var who, var work, var _) ->
                AgentPhrases.beginning(work).ifPresent(text -> say(at, who, text));
            case TraceEvent.WorkEnded(var who, var work, var result) ->
                AgentPhrases.ending(work, result).ifPresent(text -> say(at, who, text));
            case TraceEvent.PledgeSaved(var who, var pledge) -> pledge(at, who, pledge.accepted());
            case TraceEvent.CanaryAcknowledged _, TraceEvent.LinkSought _ -> {}
            case TraceEvent.AppealTold(var who, var request) -> appeal(at, who, request);
            case TraceEvent.DeadlineUnproven(var who, var by) ->
                say(
                        at,
                        who,
                        "lets PostgreSQL accept writes for %d ms past its write deadline".formatted(by.toMillis()));
            case TraceEvent.WritesUnguarded(var who) ->
                say(at, who, "is about to accept writes without a watchdog process");
            case TraceEvent.CopyActed(var who) -> say(at, who, "a copy of its machine starts an agent");
            case TraceEvent.AgentRestless(var who, var steps) ->
                say(at, who, "the agent is busy-looping: %d steps in one second".formatted(steps));
            case TraceEvent.KillOrdered(var who, var by) ->
                say(at, who, "PostgreSQL is killed by " + (by.equals("deadman") ? "the watchdog process" : by));
            case TraceEvent.AgentStarted(var who) -> say(at, who, "the agent starts");
            case TraceEvent.AgentEnded(var who, var why) -> say(at, who, "the agent exited: " + why);
            case TraceEvent.DeadmanKilled(var who) -> say(at, who, "the watchdog process is killed");
            case TraceEvent.DeadlineWaived(var who, var waived) ->
                say(at, who, waived ? "runs without a write deadline" : "has a write deadline again");
            case TraceEvent.CommitHeld(var who, var waited) ->
                say(at, who, "a commit has waited %d ms for standbys".formatted(waited.toMillis()));
            case TraceEvent.DeadmanReplaced(var who) -> say(at, who, "the watchdog process is restarted");
            case TraceEvent.KeyTaken(var who, var epoch, var _) ->
                say(at, ETCD, "%s holds the leader key, epoch %s".formatted(who, epoch));
            case TraceEvent.KeyGone(var who, var why, var _) ->
                say(at, ETCD, "%s no longer holds the leader key: %s".formatted(who, why));
            case TraceEvent.EpochRecorded(var epoch, var by, var _) ->
                say(at, ETCD, "epoch %s is recorded by %s".formatted(epoch, by));
            case TraceEvent.ChangeOverlooked(var written, var changed) ->
                say(
                        at,
                        ETCD,
                        "%s is written without a check for a concurrent change of %s".formatted(written, changed));
            case TraceEvent.StandbysRecorded(var record, var _) -> say(at, ETCD, EventPhrases.recorded(record));
            case TraceEvent.DeciderChanged(var holder) ->
                say(
                        at,
                        ETCD,
                        holder.map("the decider key is written by %s"::formatted)
                                .orElse("the decider key is free"));
            case TraceEvent.StateStored stored ->
                say(at, ETCD, "has the cluster state after event " + stored.sequence());
            case TraceEvent.AgentDecided(var number, var entry) ->
                entry.events()
                        .forEach(event -> say(
                                at,
                                ETCD,
                                "decision %d of %s: %s"
                                        .formatted(number, entry.decider(), new EventNarrator().sentence(event))));
            case TraceEvent.OrchestratorStarted(var who) -> say(at, who, "starts managing the cluster");
            case TraceEvent.OrchestratorEnded(var who, var why) -> say(at, who, "exited: " + why);
            case TraceEvent.JournalRead(var who) -> say(at, who, "replays the journal; no agent has reported yet");
            case TraceEvent.EventPersisted persisted -> event(at, persisted);
            case TraceEvent.PersistFailed failed -> say(at, JOURNAL, EventPhrases.notPersisted(failed));
            case TraceEvent.Told(var who, var instance, var message) -> told(at, who, instance, message);
            case TraceEvent.Heard(var who, var report) -> heard(at, who, report);
            case TraceEvent.FenceBegun(var who, var instance) -> say(at, who, "starts fencing " + instance);
            case TraceEvent.FenceEnded(var who, var instance, var outcome) ->
                say(at, who, instance + " " + AgentPhrases.fence(outcome));
            case TraceEvent.BoundsDeclared(var bounds) ->
                say(
                        at,
                        OPERATOR,
                        "declares pg_rto %d s, pg_rpo %d bytes"
                                .formatted(bounds.rto().toSeconds(), bounds.rpoBytes()));
            case TraceEvent.CommandGiven(var command) -> say(at, OPERATOR, "requests: " + AgentPhrases.asked(command));
            case TraceEvent.CommandAnswered answered -> say(at, OPERATOR, EventPhrases.answered(answered));
            case TraceEvent.Built() -> say(at, TRIAL, "the cluster is healthy");
            case TraceEvent.FaultBegan(var fault, var on) -> mark(at, Mark.FAULT, FAULT, EventPhrases.began(fault, on));
            case TraceEvent.FaultEnded(var fault, var _) when fault.lasts().isZero() -> {}
            case TraceEvent.FaultEnded(var fault, var on) -> mark(at, Mark.FAULT, FAULT, EventPhrases.over(fault, on));
            case TraceEvent.Healed() ->
                mark(at, Mark.FAULT, TRIAL, "all faults have ended; the cluster must now recover");
            case TraceEvent.AtSite(var site, var there) ->
                sites.computeIfAbsent(site, _ -> new TracePrinter(TO_THE_END)).on(at, there);
            case TraceEvent.BetweenSites(var what) -> mark(at, Mark.FAULT, TRIAL, what);
            case TraceEvent.JournalReplaced(var events, var _) ->
                mark(at, Mark.FAULT, TRIAL, "the journal is replaced by one of %d events".formatted(events));
            case TraceEvent.TrialEnded() -> say(at, TRIAL, "ends");
        }
    }

    /** The lines so far, with outages, losses and violations inserted at their times. */
    public List<String> tell(TrialResult result) {
        writes.end();
        var all = new ArrayList<>(lines);
        sites.forEach((site, story) -> {
            story.writes.end();
            story.lines.forEach(line -> all.add(line.at(site.value())));
        });
        result.outages().forEach(outage -> outage(all, outage));
        result.losses()
                .forEach(loss ->
                        all.add(TraceLine.of(loss.atNanos(), Mark.OUTAGE, WriteSummary.WHO, EventPhrases.loss(loss))));
        result.violations().forEach(violation -> all.add(violated(violation)));
        all.removeIf(line -> line.atNanos() > untilNanos);
        all.sort(Comparator.comparingLong(TraceLine::atNanos));
        return all.stream().map(TraceLine::printed).toList();
    }

    private static void outage(List<TraceLine> into, Outage outage) {
        into.add(TraceLine.of(outage.beganNanos(), Mark.OUTAGE, WriteSummary.WHO, "the last write before an outage"));
        into.add(TraceLine.of(
                outage.beganNanos() + outage.total().toNanos(),
                Mark.OUTAGE,
                WriteSummary.WHO,
                EventPhrases.outage(outage)));
    }

    private static TraceLine violated(Violation violation) {
        var invariant = violation.invariant();
        return new TraceLine(
                violation.atNanos(),
                Mark.VIOLATION,
                "VIOLATED",
                "invariant %d: %s".formatted(invariant.number(), invariant.sentence()),
                List.of(violation.what()));
    }

    private void event(long at, TraceEvent.EventPersisted persisted) {
        var details = EventSentences.details(persisted.event());
        lines.add(new TraceLine(
                at,
                details.isEmpty() ? Mark.PLAIN : Mark.DECISION,
                JOURNAL,
                "%d: %s".formatted(persisted.sequenceNumber(), EventSentences.sentence(persisted.event())),
                details));
    }

    private void pledge(long at, InstanceId who, Epoch accepted) {
        if (!accepted.equals(pledged.put(who, accepted)) && !accepted.equals(Epoch.NONE)) {
            say(at, who, "has persisted epoch " + accepted);
        }
    }

    /** Prints only the first of a series of failsafe requests or acknowledgements. */
    private void appeal(long at, InstanceId who, FailsafeRequest request) {
        var first = new FailsafeRequest(
                request.leader(),
                request.epoch(),
                request.token(),
                0,
                request.gives(),
                request.binds(),
                request.withdrawn());
        if (!first.equals(failsafeRequests.put(who, first))) {
            say(at, who, AgentPhrases.appeal(request, who));
        }
    }

    /** Prints a repeated assignment only once. */
    private void told(long at, String who, InstanceId instance, ToAgent message) {
        if (message instanceof ToAgent.Assign(var goal) && goal.equals(told.put(instance, goal))) {
            return;
        }
        AgentPhrases.telling(message, instance).ifPresent(text -> say(at, who, text));
    }

    /** Prints only a report's error, when it changes. */
    private void heard(long at, String who, AgentReport report) {
        report.obstacle().ifPresent(obstacle -> {
            var now = new Obstacle(obstacle, at);
            if (!now.repeats(obstacles.put(report.instance(), now))) {
                say(at, who, "report from %s: %s".formatted(report.instance(), obstacle));
            }
        });
    }

    private void say(long at, InstanceId who, String text) {
        say(at, who.value(), text);
    }

    private void say(long at, String who, String text) {
        mark(at, Mark.PLAIN, who, text);
    }

    private void mark(long at, Mark mark, String who, String text) {
        lines.add(TraceLine.of(at, mark, who, text));
    }
}
