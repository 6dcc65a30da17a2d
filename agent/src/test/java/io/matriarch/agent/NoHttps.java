package io.matriarch.agent;

import io.matriarch.agent.tls.Https;

/** For a REST port that serves plain HTTP. */
public final class NoHttps {

    private NoHttps() {}

    public static Https configured() {
        return new Https(AgentWorld.config());
    }
}
