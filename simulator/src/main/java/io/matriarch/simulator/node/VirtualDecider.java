package io.matriarch.simulator.node;

import io.matriarch.agent.decider.DeciderHost;
import io.matriarch.agent.decider.DeciderLoop;
import io.matriarch.agent.decider.OwnView;
import io.matriarch.agent.state.Input;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.IdGenerator;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.simulator.etcd.VirtualCaller;
import io.matriarch.simulator.history.TraceEvent;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.Consumer;

/** The production {@link DeciderLoop} of one agent process, in place of its thread. It is frozen and killed with that process. */
final class VirtualDecider implements DeciderHost {

    private final AgentEnvironment host;
    private final Consumer<Runnable> process;
    private final Consumer<Input> agent;
    private final VirtualCaller etcd;
    private final DeciderLoop loop;
    private final long processId;
    private long operations;

    /** @param process runs a step as a thread of the agent's process */
    VirtualDecider(
            AgentEnvironment host,
            AgentConfig config,
            long processId,
            Consumer<Runnable> process,
            Consumer<Input> agent) {
        this.host = host;
        this.process = process;
        this.agent = agent;
        this.processId = processId;
        etcd = host.etcd().caller(host.place());
        loop = new DeciderLoop(this, config, processId);
    }

    void reported(OwnView own) {
        execute(() -> loop.reported(own));
    }

    @Override
    public Ticker ticker() {
        return host.clock()::nanos;
    }

    @Override
    public InstantSource clock() {
        return host.clock()::wall;
    }

    @Override
    public IdGenerator ids() {
        return () -> new OperationId("op-%d-%d-%d".formatted(host.instance().seq(), processId, ++operations));
    }

    @Override
    public VirtualCaller etcd() {
        return etcd;
    }

    @Override
    public void execute(Runnable step) {
        after(Duration.ZERO, step);
    }

    @Override
    public void after(Duration delay, Runnable step) {
        host.clock().after(delay.toNanos(), () -> process.accept(step));
    }

    @Override
    public void deliver(ToAgent message) {
        host.history().note(new TraceEvent.Told(TraceEvent.AGENTS, host.instance(), message));
        DeciderHost.super.deliver(message);
    }

    @Override
    public void input(Input input) {
        agent.accept(input);
    }

    @Override
    public void acquired(String why) {
        host.history().note(new TraceEvent.JournalRead(TraceEvent.AgentDecided.nameOf(host.instance())));
    }

    @Override
    public void reportRead(AgentReport report) {
        host.history().note(new TraceEvent.Heard(TraceEvent.AgentDecided.nameOf(host.instance()), report));
    }
}
