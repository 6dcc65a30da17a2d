package io.matriarch.agent.rules;

import io.matriarch.agent.state.ServerWork;

/** Makes the server receive WAL from no upstream, or stops it if it may accept writes. Its WAL is kept. */
final class Detaching {

    private Detaching() {}

    static void pursue(StepContext step) {
        if (!step.server.isUp()) {
            AgentDecider.inspectStopped(step);
        } else if (step.server.mayWrite()) {
            step.begin(step.stop());
        } else if (!step.server.detached() && step.mayTry()) {
            step.begin(new ServerWork.Detach());
        }
    }
}
