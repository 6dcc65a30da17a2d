package io.matriarch.agent.process;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.matriarch.agent.patroni.ForeignWrites;
import io.matriarch.agent.patroni.PatroniKeys;
import io.matriarch.agent.patroni.PatroniWords;
import io.matriarch.agent.patroni.ScheduleKeys;
import io.matriarch.agent.patroni.SteadyKeys;
import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.agent.rest.Orchestrator;
import io.matriarch.etcd.lease.LeaderLease;
import io.matriarch.etcd.lease.LeaderLease.LeaseHandle;
import io.matriarch.etcd.lease.LeaderLease.Publication;
import io.matriarch.protocol.agent.RestRequest;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.report.AgentReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes reports in etcd, one at a time. While a write is under way, only the newest report waits. */
final class EtcdPublisher {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdPublisher.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final JsonNode NONE = JsonNodeFactory.instance.arrayNode();

    private record Due(AgentReport report, Optional<LeaseHandle> leader, AgentConfig config) {}

    /** @param leads whether it was read as primary, which adds its own promotion */
    private record HistoryOf(Timeline timeline, boolean leads) {}

    private final LeaderLease lease;
    private final Path walDirectory;
    private final Executor threads;
    private final InstantSource clock;
    private final Consumer<Boolean> onAvailability;
    private final AtomicReference<@Nullable Due> waiting = new AtomicReference<>();
    private final AtomicBoolean busy = new AtomicBoolean();
    private final Orchestrator orchestrator;
    private ForeignWrites foreign = new ForeignWrites();
    private Optional<LeaseHandle> guarded = Optional.empty();
    private final SteadyKeys steady = new SteadyKeys();
    private volatile Optional<HistoryOf> historyOf = Optional.empty();
    private volatile JsonNode history = NONE;
    private volatile long seenEpochSeconds;
    private boolean isAvailable = true;

    /**
     * @param walDirectory pg_wal, where the timeline history files are
     * @param threads for calls that block
     * @param onAvailability told when etcd stops or resumes accepting writes
     * @param orchestrator records the writes of others that are undone
     */
    EtcdPublisher(
            LeaderLease lease,
            Path walDirectory,
            Executor threads,
            InstantSource clock,
            Consumer<Boolean> onAvailability,
            Orchestrator orchestrator) {
        this.orchestrator = orchestrator;
        this.lease = lease;
        this.walDirectory = walDirectory;
        this.threads = threads;
        this.clock = clock;
        this.onAvailability = onAvailability;
    }

    void publish(AgentReport report, Optional<LeaseHandle> leader, AgentConfig config) {
        waiting.set(new Due(report, leader, config));
        drainUnlessBusy();
    }

    private void drainUnlessBusy() {
        if (busy.compareAndSet(false, true)) {
            threads.execute(this::drain);
        }
    }

    /** The timeline history in Patroni's format, as far as this member knows it. */
    JsonNode history() {
        return history;
    }

    /** When a write to etcd last succeeded; 0 if none has. */
    long etcdSeenEpochSeconds() {
        return seenEpochSeconds;
    }

    private void drain() {
        try {
            for (var due = waiting.getAndSet(null); due != null; due = waiting.getAndSet(null)) {
                write(due);
            }
        } finally {
            busy.set(false);
        }
        // A report may have arrived between the last check and clearing the flag.
        if (waiting.get() != null) {
            drainUnlessBusy();
        }
    }

    private void write(Due due) {
        due.report().postgres().timeline().ifPresent(timeline -> readHistory(timeline, due));
        var keys = due.leader().isPresent()
                ? PatroniKeys.cluster(due.report(), due.config(), mayPublishHistory(due) ? history : NONE)
                : new TreeMap<String, String>();
        keys.computeIfPresent("status", steady::of);
        var overwritten = overwritten(due);
        if (overwritten.contains(RestRequest.Key.FAILOVER)) {
            // A cluster without credentials has no such key of its own.
            keys.putIfAbsent(ScheduleKeys.FAILOVER, ScheduleKeys.NONE);
        }
        if (!overwritten.isEmpty()) {
            // Only a new leadership writes the keys again that it believes to be in place.
            publish(due, Optional.empty(), new TreeMap<>());
        }
        var taken = publish(due, due.leader(), keys);
        if (guarded.isPresent()) {
            foreign.published(keys, taken);
        }
        if (taken) {
            overwritten.forEach(this::report);
        }
        if (taken) {
            seenEpochSeconds = clock.instant().getEpochSecond();
        } else {
            LOG.debug("cannot write the member key to etcd");
        }
        if (taken != isAvailable) {
            isAvailable = taken;
            onAvailability.accept(taken);
        }
    }

    private boolean publish(Due due, Optional<LeaseHandle> leader, SortedMap<String, String> keys) {
        var member = steady.of("member", PatroniKeys.member(due.report(), due.config()));
        return lease.publish(
                new Publication(
                        due.config().instance(), member, due.config().lease().ttl(), leader, keys),
                TIMEOUT);
    }

    /** The keys that another client has overwritten. Only the primary checks. */
    private List<RestRequest.Key> overwritten(Due due) {
        var leader = due.leader();
        if (!leader.equals(guarded)) {
            guarded = leader;
            foreign = new ForeignWrites();
        }
        return leader.flatMap(_ -> lease.readPublished(ForeignWrites.KEYS, TIMEOUT))
                .map(foreign::in)
                .orElse(List.of());
    }

    private void report(RestRequest.Key key) {
        LOG.warn(
                "the key {} in etcd was changed by another client, and has been reset",
                key.name().toLowerCase(Locale.ROOT));
        threads.execute(() -> orchestrator.ask(new RestRequest.Overwritten(key), Optional.empty()));
    }

    /** Not before the previous primary's entries have been read, or they would be overwritten. */
    private boolean mayPublishHistory(Due due) {
        var server = due.report().postgres();
        return due.config().settings().databaseSettings().upstream().isPresent()
                || server.timeline()
                        .map(timeline -> new HistoryOf(timeline, true))
                        .equals(historyOf);
    }

    private void readHistory(Timeline timeline, Due due) {
        // Until the server accepts writes it is still on the previous primary's timeline.
        var leads = due.leader().isPresent() && due.report().postgres().isWritable();
        if (historyOf.filter(new HistoryOf(timeline, leads)::equals).isPresent()) {
            return;
        }
        try {
            var file = walDirectory.resolve(TimelineHistory.fileName(timeline));
            if (Files.exists(file)) {
                var own = PatroniKeys.history(Files.readString(file));
                if (leads) {
                    var told = lease.readPublished(List.of(PatroniKeys.HISTORY), TIMEOUT);
                    if (told.isEmpty()) {
                        return;
                    }
                    var since = Files.getLastModifiedTime(file).toInstant();
                    own = PatroniKeys.succeeded(
                            own,
                            PatroniKeys.historyIn(told.get(), NONE),
                            PatroniWords.name(due.config().instance(), due.config()),
                            since);
                }
                history = own;
            }
            historyOf = Optional.of(new HistoryOf(timeline, leads));
        } catch (IOException unreadable) {
            LOG.debug("cannot read the history file of timeline {}: {}", timeline, unreadable.getMessage());
        }
    }
}
