package io.matriarch.simulator.trial;

import io.matriarch.protocol.event.SiteEvents.SiteRoleChanged;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.Violation;
import io.matriarch.simulator.node.Node;
import io.matriarch.simulator.postgres.VirtualPostgres;
import io.matriarch.simulator.runtime.EndlessException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What must hold between two sites at every moment, by their servers and disks. */
final class SiteInvariants {
    /** For a primary that was running when the link came back: a login that times out, the next one, and the kill. */
    private static final long NOTICE_NANOS = Duration.ofSeconds(4).toNanos();

    private static final Duration LOOK_EVERY = Duration.ofMillis(100);
    private static final int MOST_EVENTS = 2_000;
    private static final long NEVER = Long.MAX_VALUE;

    private record Commit(World site, long atNanos, Lsn end, Predicate<VirtualPostgres> readers) {}

    final List<Violation> violations = new ArrayList<>();

    private final TwoSites sites;
    private final List<Commit> commits = new ArrayList<>();
    private final Map<InstanceId, Long> agentStarts = new TreeMap<>();
    private final Set<InstanceId> unchecked = new TreeSet<>();

    /** The sites whose record in etcd promises that every commit is on a standby. */
    private final Set<ClusterName> synchronous = new TreeSet<>();

    private @Nullable World discardable;
    private long reachableSinceNanos = NEVER;
    private long tokenNanos;
    private long lastWriteNanos;
    private long longestGapNanos;
    private int events;

    SiteInvariants(TwoSites sites) {
        this.sites = sites;
        sites.check(this::violated);
        sites.both.forEach(site -> site.history.listen((at, traceEvent) -> on(site, at, traceEvent)));
    }

    void violated(Invariant invariant, String what) {
        if (violations.stream().noneMatch(known -> known.invariant() == invariant)) {
            violations.add(new Violation(invariant, sites.time.nowNanos(), what));
        }
    }

    private void on(World site, long at, TraceEvent traceEvent) {
        switch (traceEvent) {
            case TraceEvent.WriteAcknowledged write -> acknowledged(site, at, write);
            case TraceEvent.BecameWritable became -> {
                unchecked.add(became.instance());
                TwoSites.primary(sites.other(site))
                        .filter(_ -> discardable == null)
                        .ifPresent(other -> violated(
                                Invariant.ONE_WRITABLE_SITE,
                                "%s becomes writable beside %s".formatted(became.instance(), other.instance())));
            }
            case TraceEvent.EventPersisted persisted -> {
                if (persisted.event() instanceof SiteRoleChanged changed
                        && changed.record().token().isPresent()
                        && site != discardable) {
                    tokenNanos = at;
                }
                if (++events == MOST_EVENTS) {
                    throw new EndlessException("%d events were journaled".formatted(events));
                }
            }
            case TraceEvent.StandbysRecorded(var record, var _) -> {
                synchronous.remove(site.spec.name());
                if (!record.inForce().contains(StandbySet.NONE)) {
                    synchronous.add(site.spec.name());
                }
            }
            case TraceEvent.AgentStarted(var instance)
            when !site.node(instance).postgres().isRunning()
                    || site.node(instance).postgres().isFrozen() -> agentStarts.put(instance, at);
            case TraceEvent.OrchestratorEnded _ ->
                site.orchestrators.failures().forEach(why -> violated(Invariant.NOTHING_BREAKS, why));
            default -> {}
        }
    }

    private void acknowledged(World site, long at, TraceEvent.WriteAcknowledged write) {
        if (site == discardable) {
            if (reachableSinceNanos <= Math.max(at - NOTICE_NANOS, agentStarts.getOrDefault(write.by(), 0L))) {
                violated(
                        Invariant.ONE_WRITABLE_SITE,
                        write.by() + " acknowledges a write although it reaches the promoted site");
            }
            return;
        }
        var server = site.node(write.by()).postgres();
        if (synchronous.contains(site.spec.name()) && !server.commitsWait()) {
            violated(
                    Invariant.LOSS_WITHIN_RPO,
                    write.by() + " acknowledges a write alone, and etcd says that a standby has it");
        }
        if (unchecked.remove(write.by())) {
            judge(site, server);
        }
        commits.add(new Commit(site, at, write.end(), server.readersOf(write.end())));
        longestGapNanos = Math.max(longestGapNanos, at - lastWriteNanos);
        lastWriteNanos = at;
    }

    /** Only a failover within a site may lose commits: its own since the last token, up to {@code pg_rpo}. */
    private void judge(World site, VirtualPostgres primary) {
        var lost = commits.stream()
                .filter(commit -> !commit.readers().test(primary))
                .toList();
        if (lost.isEmpty()) {
            return;
        }
        var bytes = 1 + lost.getLast().end().bytesAheadOf(lost.getFirst().end());
        if (bytes > site.bounds.rpoBytes()
                || lost.stream().anyMatch(commit -> commit.site() != site || commit.atNanos() <= tokenNanos)) {
            violated(
                    Invariant.LOSS_WITHIN_RPO,
                    "%s acknowledges writes without %d earlier ones".formatted(primary.self(), lost.size()));
        }
        commits.removeIf(commit -> !commit.readers().test(primary));
    }

    /** The operator gives up that site, and those of its commits that have not reached every member of the other. */
    void giveUp(World lost) {
        discardable = lost;
        commits.removeIf(commit -> commit.site() == lost
                && !sites.other(lost).all().stream().map(Node::postgres).allMatch(commit.readers()));
        watchLink();
    }

    private void watchLink() {
        var lost = discardable;
        if (lost == null) {
            reachableSinceNanos = NEVER;
            return;
        }
        var from = lost.all().iterator().next().place();
        var reaches = TwoSites.primary(sites.other(lost))
                .filter(primary -> lost.network.connects(from, primary.place()))
                .isPresent();
        reachableSinceNanos = reaches ? Math.min(reachableSinceNanos, sites.time.nowNanos()) : NEVER;
        sites.time.after(LOOK_EVERY, this::watchLink);
    }

    /** No site is given up any more. */
    void rejoined() {
        discardable = null;
    }

    /** Whether a write was acknowledged since then, and every host that is up has it. */
    boolean hasReplicatedSince(long nanos) {
        return lastWriteNanos > nanos
                && commits.stream()
                        .filter(commit -> commit.atNanos() > nanos)
                        .findFirst()
                        .filter(commit -> sites.both.stream()
                                .flatMap(site -> site.all().stream())
                                .filter(Node::isUp)
                                .map(Node::postgres)
                                .allMatch(commit.readers()))
                        .isPresent();
    }

    /** The longest time without an acknowledged write since the last call. */
    Duration takeLongestGap() {
        var gap = Duration.ofNanos(longestGapNanos);
        longestGapNanos = 0;
        return gap;
    }
}
