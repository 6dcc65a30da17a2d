package io.matriarch.agent.sidecar;

import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Deadline;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/** Tells by a TCP handshake whether a former primary's host is reachable. The wait for a lost host can overlap the promotion. */
public final class FormerPrimaryProbe {

    /** The host's kernel answers the handshake, so a slow server does not count as unreachable. */
    private static final int HANDSHAKE_MILLIS = 500;

    private static final Duration SECOND_HANDSHAKE = Duration.ofMillis(100);

    /** The host may have come back after that. */
    private static final Duration VALID_FOR = Duration.ofSeconds(3);

    private record Attempt(InetSocketAddress address, Deadline expiry, CompletableFuture<Boolean> reachable) {}

    private final Ticker ticker;
    private volatile Optional<Attempt> early = Optional.empty();
    private volatile List<InetSocketAddress> withoutAgent = List.of();

    public FormerPrimaryProbe(Ticker ticker) {
        this.ticker = ticker;
    }

    /** Begins a handshake and returns at once. */
    public void start(InetSocketAddress address) {
        var reachable = CompletableFuture.supplyAsync(() -> answers(address), Thread::startVirtualThread);
        early = Optional.of(new Attempt(address, Deadline.in(VALID_FOR, ticker), reachable));
    }

    /** A host that answered the early handshake is asked again, since it may have been lost since. */
    public boolean isReachable(InetSocketAddress address) {
        var recent = early.filter(attempt ->
                attempt.address().equals(address) && !attempt.expiry().hasPassed());
        return (recent.isEmpty() || recent.get().reachable().join()) && answers(address);
    }

    /** @param servers those whose agents answer none of HAProxy's checks now */
    public void noteSilentAgents(List<InetSocketAddress> servers) {
        withoutAgent = servers;
    }

    /** Without its agent, a former primary's pooler stays with a server that is frozen, or whose commits hang. */
    public boolean canFinishTransactions(InetSocketAddress address) {
        return !withoutAgent.contains(address) && isReachable(address);
    }

    /** Two handshakes a moment apart, because Linux repeats a dropped SYN only after a second. */
    public static boolean isLost(InetSocketAddress address) {
        var second = CompletableFuture.supplyAsync(
                () -> {
                    LockSupport.parkNanos(SECOND_HANDSHAKE.toNanos());
                    return answers(address);
                },
                Thread::startVirtualThread);
        return !answers(address) && !second.join();
    }

    public static boolean answers(InetSocketAddress address) {
        try (var socket = new Socket()) {
            socket.connect(address, HANDSHAKE_MILLIS);
            return true;
        } catch (ConnectException refused) {
            return true;
        } catch (IOException unreachable) {
            return false;
        }
    }
}
