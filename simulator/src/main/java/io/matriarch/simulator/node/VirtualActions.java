package io.matriarch.simulator.node;

import io.matriarch.agent.deadman.WatchdogDeadline;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.rules.AgentState;
import io.matriarch.agent.state.Action;
import io.matriarch.agent.state.Input;
import io.matriarch.agent.state.LeaseCall;
import io.matriarch.agent.state.PersistedState;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.etcd.lease.LeaderLease.LeaseHandle;
import io.matriarch.etcd.lease.LeaderLease.Publication;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.FailsafeRequest;
import io.matriarch.protocol.report.HostProbe;
import io.matriarch.simulator.etcd.VirtualLease;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.postgres.VirtualPostgres;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Carries out the actions of one agent process on its simulated host, as {@code AgentProcess} does on a real one. It
 * records every write deadline that exceeds its {@link ProvenDeadline}.
 */
final class VirtualActions {

    private static final SortedMap<String, String> NO_KEYS = Collections.unmodifiableSortedMap(new TreeMap<>());

    /** What is to be published in etcd next. */
    private record Due(Optional<LeaseHandle> leader) {}

    private final AgentEnvironment host;
    private final VirtualAgent agent;
    private final VirtualLease lease;
    private final VirtualFenceWatch fence;
    private Optional<ProvenDeadline> proof = Optional.empty();
    /** The write deadline that the watchdog was last given. */
    private Optional<Long> deadline = Optional.empty();

    private ServerSettings settings;
    private Optional<Due> due = Optional.empty();
    private Optional<FailsafeRequest> failsafeRequest = Optional.empty();
    private boolean publishing;
    private boolean heard = true;
    private int serving;
    /** How long the next health check takes. */
    private long healthCheckNanos;

    VirtualActions(
            AgentEnvironment host,
            VirtualAgent agent,
            VirtualLease lease,
            VirtualFenceWatch fence,
            AgentConfig config) {
        this.host = host;
        this.agent = agent;
        this.lease = lease;
        this.fence = fence;
        healthCheckNanos = host.postgres().drawHealthCheckNanos();
        settings = ServerSettings.of(config);
    }

    /** Called once, when the agent has read its state file and asked its watchdog. */
    void begin(PersistedState persisted, WatchdogDeadline found, long now) {
        proof = Optional.of(new ProvenDeadline(
                found,
                persisted.lease().isPresent(),
                persisted
                        .assignment()
                        .filter(goal -> !(goal instanceof Assignment.Lead))
                        .isPresent(),
                now));
    }

    void beforeStep(Input input, AgentConfig config, long now) {
        proof.orElseThrow().onInput(input, config.lease(), now);
    }

    void afterStep(Input input) {
        if (input instanceof Input.LeaseAnswered || input instanceof Input.Received) {
            // A reply from etcd or an assignment can prove less than the deadline that the watchdog already has.
            deadline.ifPresent(this::checkProven);
        }
    }

    /** Whether no work on the server is in progress. */
    boolean isIdle() {
        return serving == 0;
    }

    long healthCheckNanos() {
        return healthCheckNanos;
    }

    void perform(Action action, AgentState now, long sinceNanos) {
        switch (action) {
            case Action.Kill(var id) ->
                host.postgres()
                        .kill(
                                VirtualPostgres.AGENT,
                                outcome -> agent.put(new Input.WorkEnded(id, new WorkResult.Plain(outcome))));
            case Action.MoveDeadline move -> {
                deadline = move.untilNanos();
                deadline.ifPresent(this::checkProven);
                fence.moveDeadline(deadline);
                host.watchdog().tell(move.watchdogOrder());
            }
            case Action.FreezeUntil(var until) -> host.watchdog().freezeUntil(until);
            case Action.RunWork(var id, var work) -> serve(id, work, now);
            case Action.Poll(var id) -> checkHealth(id, sinceNanos);
            case Action.WriteHeartbeat(var id, var count) -> {
                var sent = host.clock().nanos();
                count.ifPresent(by -> proof.orElseThrow().awaitsStandbys(id, by.epoch()));
                host.postgres().commit(count, outcome -> agent.put(new Input.HeartbeatEnded(id, sent, outcome)));
            }
            case Action.Probe(var id, var address, var port, var timeout) ->
                host.postgres()
                        .probe(
                                address,
                                timeout,
                                result -> agent.put(new Input.Probed(id, Optional.of(new HostProbe(address, result)))));
            case Action.ProbeMember(var id, var member, var timeout) ->
                VirtualMemberProbe.start(
                        host, member.address(), timeout, result -> agent.put(new Input.MemberProbed(id, result)));
            case Action.CheckRepository checkHealth ->
                agent.put(new Input.RepositoryChecked(
                        checkHealth.id(), new ArchiveReport(List.of(), Optional.empty(), Optional.empty())));
            case Action.Backup backup ->
                host.postgres().files().backUp(outcome -> agent.put(new Input.BackedUp(backup.id(), outcome)));
            case Action.Restore restore ->
                host.postgres()
                        .files()
                        .restore(restore.operation(), outcome -> agent.put(new Input.BackedUp(restore.id(), outcome)));
            case Action.CancelJob cancel ->
                host.postgres()
                        .files()
                        .cancel(cancel.operation(), cancel.running().isPresent());
            case Action.Call(var id, var call) -> call(id, call, now.config());
            case Action.Save(var id, var persisted) ->
                host.stateFile().write(persisted, agent, onDisk -> agent.put(new Input.Saved(id, onDisk)));
            // The configuration is part of the state here.
            case Action.SaveConfig _ -> {}
            case Action.Send(var channel, var message) -> agent.socket().send(channel, message);
            case Action.CloseChannel(var channel) -> agent.socket().hangUp(channel);
            // The simulation has no manual changes.
            case Action.FindDrift(var channel, var question, var _) ->
                agent.socket().send(channel, new FromAgent.DriftFound(question, DriftReport.NONE));
            case Action.Report(var report) -> tell(report);
            case Action.Publish(var _, var leader) -> {
                due = Optional.of(new Due(leader));
                publish(now.config());
            }
            case Action.Exit() -> agent.retire();
        }
    }

    private void checkProven(long deadline) {
        var accepted = agent.state().orElseThrow().persisted().accepted();
        var unproven =
                proof.orElseThrow().exceededBy(deadline, accepted, host.clock().nanos());
        if (unproven > 0) {
            host.history().note(new TraceEvent.DeadlineUnproven(host.instance(), Duration.ofNanos(unproven)));
        }
    }

    private void checkHealth(long id, long sinceNanos) {
        var takes = healthCheckNanos;
        healthCheckNanos = host.postgres().drawHealthCheckNanos();
        var spent = host.clock().nanos() - sinceNanos;
        host.postgres().checkHealth(takes, spent, report -> agent.put(new Input.Polled(id, report)));
    }

    private void serve(long id, ServerWork work, AgentState now) {
        if (work instanceof ServerWork.Reconfigure(var changed)) {
            settings = changed;
        }
        if (work.enablesWrites() && !host.watchdog().isGuarding()) {
            host.history().note(new TraceEvent.WritesUnguarded(host.instance()));
        }
        host.history()
                .note(new TraceEvent.WorkBegun(
                        host.instance(), work, now.persisted().accepted()));
        serving++;
        host.postgres().perform(work, settings, progress -> agent.put(new Input.Progressed(id, progress)), result -> {
            host.history().note(new TraceEvent.WorkEnded(host.instance(), work, result));
            serving--;
            agent.put(new Input.WorkEnded(id, result));
        });
    }

    private void call(long id, LeaseCall call, AgentConfig at) {
        var sent = host.clock().nanos();
        lease.call(call, at.lease(), answer -> agent.put(new Input.LeaseAnswered(id, sent, answer)));
    }

    private void tell(AgentReport report) {
        if (!report.appeal().equals(failsafeRequest)) {
            failsafeRequest = report.appeal();
            failsafeRequest.ifPresent(said -> host.history().note(new TraceEvent.AppealTold(host.instance(), said)));
        }
        agent.reportToDecider(report);
        agent.socket().broadcast(new FromAgent.Reported(report));
    }

    /**
     * Publishes one status at a time, always the newest. Its text does not matter to the simulation and is left empty.
     */
    private void publish(AgentConfig at) {
        if (publishing || due.isEmpty()) {
            return;
        }
        var leader = due.get().leader();
        due = Optional.empty();
        publishing = true;
        lease.publish(
                new Publication(host.instance(), "", at.lease().ttl(), leader, NO_KEYS),
                taken -> agent.execute(() -> {
                    publishing = false;
                    if (taken != heard) {
                        heard = taken;
                        agent.put(new Input.PublishingChanged(taken));
                    }
                    publish(at);
                }));
    }
}
