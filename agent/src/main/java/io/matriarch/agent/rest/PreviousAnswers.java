package io.matriarch.agent.rest;

import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.spec.Units;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The replaced agent's last answers to health checks. The new agent repeats them until it has its own, because a load
 * balancer closes every session of a server that fails two checks.
 *
 * @param statuses HTTP statuses by {@link #key}
 * @param untilNanos when they expire
 */
public record PreviousAnswers(SortedMap<String, Integer> statuses, long untilNanos) {

    /** In bytes. */
    static final long LAG = 1 << 20;

    static final PreviousAnswers NONE = new PreviousAnswers(new TreeMap<>(), 0);

    public PreviousAnswers {
        statuses = new TreeMap<>(statuses);
    }

    /**
     * Answers that last until {@code latestNanos}, and those of a primary no longer than it may accept writes.
     *
     * @param writeDeadlineNanos at which the watchdog process kills the server; absent if it has none or does not answer
     */
    static PreviousAnswers of(
            SortedMap<String, Integer> statuses,
            long latestNanos,
            @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<Long> writeDeadlineNanos) {
        var answers = new PreviousAnswers(statuses, latestNanos);
        if (!answers.passed("/primary")) {
            return answers;
        }
        return writeDeadlineNanos
                .map(deadline -> deadline - latestNanos < 0 ? new PreviousAnswers(statuses, deadline) : answers)
                .orElse(NONE);
    }

    static String key(String path, SortedMap<String, String> query) {
        return query.isEmpty() ? path : path + "?" + query;
    }

    /** Empty if that check was not recorded or the answers have expired. */
    Optional<Answer> to(String path, SortedMap<String, String> query, long nowNanos) {
        return Optional.ofNullable(statuses.get(key(path, query)))
                .or(() -> combined(path, query))
                .filter(_ -> nowNanos - untilNanos < 0)
                .map(status -> Answer.text(status, ""));
    }

    /** For another load balancer's filters: each must have passed by itself, and a lag if {@link #LAG} has. */
    private Optional<Integer> combined(String path, SortedMap<String, String> query) {
        var passes = query.entrySet().stream()
                .allMatch(filter -> passed(key(
                        path,
                        new TreeMap<>(Collections.singletonMap(
                                filter.getKey(),
                                filter.getKey().equals("lag")
                                                && Units.bytes(filter.getValue())
                                                                .orElse(0L)
                                                        >= LAG
                                        ? Long.toString(LAG)
                                        : filter.getValue())))));
        return Optional.ofNullable(statuses.get(path)).filter(_ -> passes);
    }

    /** Whether the new agent has seen its server and, where that still has the leader's role, has confirmed the lease. */
    boolean areSupersededBy(Snapshot seen) {
        if (seen.server().state() == ServerState.UNKNOWN) {
            return false;
        }
        var awaitsLease = passed("/leader")
                && seen.isRunning()
                && seen.server().isWritable() == passed("/primary")
                && seen.leader().isEmpty()
                && seen.writeDeadlineNanos().isEmpty();
        return !awaitsLease;
    }

    private boolean passed(String path) {
        return statuses.getOrDefault(path, Answer.UNAVAILABLE) == Answer.OK;
    }
}
