package io.matriarch.agent.decider;

import io.matriarch.agent.state.Input;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.client.EtcdCaller;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.IdGenerator;
import io.matriarch.protocol.report.AgentReport;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;

/** What a {@link DeciderLoop} needs of the agent's process. */
public interface DeciderHost {

    /** The monotonic clock. */
    Ticker ticker();

    /** The time of day, from a clock that never jumps within a term. */
    InstantSource clock();

    IdGenerator ids();

    EtcdCaller etcd();

    /** Runs {@code step} after all earlier ones have ended, never two at once. May be called from any thread. */
    void execute(Runnable step);

    /** As {@link #execute}, after {@code delay}. */
    void after(Duration delay, Runnable step);

    /** Hands the agent an input of {@link Input#DECIDER_CHANNEL}. */
    void input(Input input);

    /** Hands the agent a message of the decider. */
    default void deliver(ToAgent message) {
        input(new Input.Received(Input.DECIDER_CHANNEL, message));
    }

    /** This agent has acquired the decider key. */
    void acquired(String why);

    /** This agent does not hold the decider key any more. */
    default void ended(String why) {}

    /** As the decider, this agent has read a member's report. */
    default void reportRead(AgentReport report) {}

    /** As the decider, this agent has stored these events in etcd. */
    default void decided(List<ClusterEvent> events) {}
}
