package io.matriarch.agent.control;

import io.matriarch.agent.rest.Orchestrator;
import io.matriarch.agent.state.Input;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.RestReply;
import io.matriarch.protocol.agent.RestRequest;
import io.matriarch.protocol.agent.ToAgent;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** Passes requests from the REST port through the control channel, beside the agent's loop. Thread-safe. */
public final class OrchestratorCalls implements Orchestrator {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final RestReply UNKNOWN = RestReply.of(
            RestReply.Status.UNAVAILABLE,
            "the orchestrator has not answered, so the outcome is unknown; see `matriarch events`");

    private final Map<Long, CompletableFuture<RestReply>> waiting = new ConcurrentHashMap<>();
    private final AtomicLong numbers;
    private volatile Predicate<FromAgent> channel = _ -> false;

    /** @param first above the numbers of earlier agents, whose replies may still arrive */
    public OrchestratorCalls(long first) {
        numbers = new AtomicLong(first);
    }

    /** @param send says whether an orchestrator was connected */
    public void sendThrough(Predicate<FromAgent> send) {
        channel = send;
    }

    /** Takes the replies out of the orchestrators' messages. */
    public void receive(Input input) {
        if (input instanceof Input.Received(var _, ToAgent.Replied(var number, var reply))) {
            Optional.ofNullable(waiting.get(number)).ifPresent(call -> call.complete(reply));
        }
    }

    @Override
    public RestReply ask(RestRequest request, Optional<String> client) {
        var number = numbers.incrementAndGet();
        var call = new CompletableFuture<RestReply>();
        waiting.put(number, call);
        try {
            if (!channel.test(new FromAgent.Requested(number, request, client))) {
                return RestReply.of(RestReply.Status.UNAVAILABLE, "no orchestrator is connected; nothing was done");
            }
            return call.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return UNKNOWN;
        } catch (TimeoutException | ExecutionException unanswered) {
            return UNKNOWN;
        } finally {
            waiting.remove(number);
        }
    }
}
