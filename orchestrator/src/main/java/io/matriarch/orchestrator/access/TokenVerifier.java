package io.matriarch.orchestrator.access;

import io.matriarch.core.time.Ticker;
import io.matriarch.persistence.token.StoredToken;
import io.matriarch.persistence.token.TokenStore;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up named tokens. A request waits for a read of the store that began after it arrived, so a token that another orchestrator has
 * created or revoked is seen at once. Requests share reads, and one runs at a time: wrong tokens cannot use up the journal's connections.
 */
public final class TokenVerifier {

    private static final Logger LOG = LoggerFactory.getLogger(TokenVerifier.class);

    /** Longer than a failover of the journal's own cluster. */
    private static final Duration WITHOUT_JOURNAL = Duration.ofMinutes(1);

    /** What the token is needed for. */
    public enum Use {
        /** A request that changes something. It never relies on an earlier read. */
        CHANGE(Duration.ZERO, Duration.ofSeconds(5), Duration.ZERO),
        READ(Duration.ZERO, Duration.ofSeconds(1), WITHOUT_JOURNAL),
        /** The repeated check of a response that is being sent. */
        STREAM(Duration.ofSeconds(1), Duration.ofSeconds(1), WITHOUT_JOURNAL);

        private final Duration current;
        private final Duration timeout;
        private final Duration fallback;

        /**
         * @param current the age up to which an earlier read is used without a new one
         * @param fallback the age up to which it is used when the new one fails or times out
         */
        Use(Duration current, Duration timeout, Duration fallback) {
            this.current = current;
            this.timeout = timeout;
            this.fallback = fallback;
        }
    }

    /** The result of looking up a token's hash. */
    public sealed interface Lookup {

        /** It may have expired or been revoked. */
        record Found(StoredToken token) implements Lookup {}

        record NoSuchToken() implements Lookup {}

        /** The store cannot be read, so the token may be valid. */
        record Unavailable() implements Lookup {}
    }

    private record Read(long number, long beganNanos, CompletableFuture<Map<String, StoredToken>> byHash) {}

    private final TokenStore store;
    private final Ticker ticker;
    private final Executor blocking;
    private @Nullable Read latest;
    private @Nullable Read lastSuccessful;

    public TokenVerifier(TokenStore store, Ticker ticker, Executor blocking) {
        this.store = store;
        this.ticker = ticker;
        this.blocking = blocking;
    }

    /** Blocks, at most for twice the timeout of {@code use}. */
    public Lookup find(String hash, Use use) {
        var tokens = youngerThan(use.current).or(() -> readAgain(use.timeout));
        if (tokens.isPresent()) {
            return found(tokens.get(), hash).orElseGet(Lookup.NoSuchToken::new);
        }
        return youngerThan(use.fallback).flatMap(old -> found(old, hash)).orElseGet(Lookup.Unavailable::new);
    }

    private static Optional<Lookup> found(Map<String, StoredToken> tokens, String hash) {
        return Optional.ofNullable(tokens.get(hash)).map(Lookup.Found::new);
    }

    private synchronized Optional<Map<String, StoredToken>> youngerThan(Duration age) {
        if (latest != null && succeeded(latest)) {
            lastSuccessful = latest;
        }
        return Optional.ofNullable(lastSuccessful)
                .filter(read -> ticker.nanos() - read.beganNanos() < age.toNanos())
                .map(read -> read.byHash().join());
    }

    private Optional<Map<String, StoredToken>> readAgain(Duration timeout) {
        var before = readsBegun();
        var read = runningOrAfter(before);
        if (read.number() == before && await(read, timeout).isPresent()) {
            read = runningOrAfter(before);
        }
        return read.number() > before ? await(read, timeout) : Optional.empty();
    }

    private synchronized long readsBegun() {
        return latest == null ? 0 : latest.number();
    }

    private synchronized Read runningOrAfter(long number) {
        if (latest != null && (latest.number() > number || !latest.byHash().isDone())) {
            return latest;
        }
        if (latest != null && succeeded(latest)) {
            lastSuccessful = latest;
        }
        var failedBefore = latest != null && !succeeded(latest);
        latest =
                new Read(number + 1, ticker.nanos(), CompletableFuture.supplyAsync(() -> read(failedBefore), blocking));
        return latest;
    }

    private Map<String, StoredToken> read(boolean failedBefore) {
        try {
            return store.list().stream().collect(Collectors.toMap(StoredToken::hash, Function.identity()));
        } catch (RuntimeException failed) {
            if (!failedBefore) {
                LOG.warn("named tokens cannot be checked: {}", failed.getMessage());
            }
            throw failed;
        }
    }

    /** The timeout counts from the start of the read, so one that hangs delays only the first requests. */
    private Optional<Map<String, StoredToken>> await(Read read, Duration timeout) {
        try {
            var left = timeout.toNanos() - (ticker.nanos() - read.beganNanos());
            return Optional.of(read.byHash().get(Math.max(0, left), TimeUnit.NANOSECONDS));
        } catch (ExecutionException | TimeoutException unavailable) {
            return Optional.empty();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private static boolean succeeded(Read read) {
        return read.byHash().isDone() && !read.byHash().isCompletedExceptionally();
    }
}
