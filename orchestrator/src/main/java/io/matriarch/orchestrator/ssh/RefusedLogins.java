package io.matriarch.orchestrator.ssh;

import io.matriarch.core.time.Ticker;
import io.matriarch.orchestrator.node.NodeConnector;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Spaces out the logins to a host that refuses them. From 9.8 on, sshd adds 5 s of penalty for each, and above 15 s drops every connection from
 * this machine, also those of the {@code prepare} that would authorize the key (PerSourcePenalties in sshd_config(5)).
 */
final class RefusedLogins {

    private static final long PENALTY_NANOS = Duration.ofSeconds(5).toNanos();

    /** An attempt tries up to two logins, which then stay below the limit. */
    private static final long TOLERATED_NANOS = Duration.ofSeconds(3).toNanos();

    private record Penalty(long endNanos, String why) {}

    private final Ticker ticker;
    private final Map<String, Penalty> penalties = new ConcurrentHashMap<>();

    RefusedLogins(Ticker ticker) {
        this.ticker = ticker;
    }

    void note(SshRoute route, SshFailure failure) {
        if (failure.why().contains(SshLogin.REFUSAL)) {
            var now = ticker.nanos();
            penalties.compute(
                    route.endpoint(),
                    (_, before) -> new Penalty(
                            now + PENALTY_NANOS + (before == null ? 0 : Math.max(0, before.endNanos() - now)),
                            failure.why()));
        }
    }

    void forget(SshRoute route) {
        penalties.remove(route.endpoint());
    }

    /** @throws SshFailure the last refusal, if another attempt would come too soon */
    void check(SshRoute route) throws SshFailure {
        var penalty = penalties.get(route.endpoint());
        if (penalty != null && penalty.endNanos() - ticker.nanos() > TOLERATED_NANOS) {
            throw new SshFailure(NodeConnector.Reach.REFUSED, penalty.why());
        }
    }
}
