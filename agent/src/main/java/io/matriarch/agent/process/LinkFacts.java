package io.matriarch.agent.process;

import io.matriarch.agent.logical.LinkWorker;
import io.matriarch.agent.logical.LinkWorker.Role;
import io.matriarch.agent.rules.AgentState;

/** What logical links need to know of the agent's state. */
final class LinkFacts {

    private LinkFacts() {}

    static LinkWorker.Facts of(AgentState state) {
        return new LinkWorker.Facts(state.config(), state.persisted().accepted(), role(state));
    }

    private static Role role(AgentState state) {
        var persisted = state.persisted();
        if (state.config().keepsHandsOff() || persisted.assignment().isEmpty()) {
            return Role.OTHER;
        }
        if (persisted.hold().isPresent()) {
            return state.server().isDown() && state.work().isIdle() ? Role.HELD : Role.OTHER;
        }
        if (persisted.isToLead()) {
            return state.server().lastPoll().mayBeWritable() ? Role.PRIMARY : Role.OTHER;
        }
        return Role.RELEASED;
    }
}
