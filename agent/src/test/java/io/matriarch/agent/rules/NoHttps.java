package io.matriarch.agent.rules;

import io.matriarch.agent.state.AgentWorld;
import io.matriarch.agent.tls.Https;

/** For a REST port that serves plain HTTP. */
public final class NoHttps {

    private NoHttps() {}

    public static Https configured() {
        return new Https(AgentWorld.config());
    }
}
