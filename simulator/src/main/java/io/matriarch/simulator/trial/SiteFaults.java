package io.matriarch.simulator.trial;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.SiteEvents.SiteSwitchAdvanced;
import io.matriarch.protocol.site.SiteSwitch.Phase;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.PlannedFault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.node.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** The faults of one round between two sites. Each waits for a phase, and hits either site. */
final class SiteFaults {
    private enum Kind {
        ORCHESTRATOR,
        ALL_ORCHESTRATORS,
        HOST,
        HOST_FOR_GOOD,
        HOST_CUT_OFF,
        AGENT,
        POSTMASTER,
        REPLICATION,
        ETCD,
        PARTITION,
        HOSTS_PARTITION,
        COURIER,
        INVENTORY,
        CHECKPOINTER
    }

    private static final List<Integer> COUNTS = List.of(0, 1, 1, 1, 2, 3);
    private static final List<Integer> MOST_DELAY_MILLIS = List.of(0, 30, 300, 1_500);
    private static final List<Integer> MOST_LENGTH_MILLIS = List.of(3_000, 20_000, 60_000);

    private final TwoSites sites;
    private final RandomGenerator random;
    private final List<FaultInjector> injections;
    private final Map<Phase, List<Runnable>> waiting = new EnumMap<>(Phase.class);
    private long busyUntilNanos;
    private boolean struck;
    private boolean lostForGood;

    SiteFaults(TwoSites sites, RandomGenerator random) {
        this.sites = sites;
        this.random = random;
        injections = sites.both.stream().map(FaultInjector::new).toList();
        sites.both.forEach(site -> site.history.listen((_, traceEvent) -> {
            if (traceEvent instanceof TraceEvent.EventPersisted persisted
                    && persisted.event() instanceof SiteSwitchAdvanced advanced) {
                Optional.ofNullable(waiting.remove(advanced.step().phase()))
                        .ifPresent(due -> due.forEach(action -> after(upTo(MOST_DELAY_MILLIS), action)));
            }
        }));
    }

    <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private Duration upTo(List<Integer> millis) {
        return Duration.ofMillis(random.nextInt(oneOf(millis) + 1));
    }

    /** Runs it soon after one of those phases has begun, at whichever site. */
    void upon(List<Phase> phases, Runnable action) {
        waiting.computeIfAbsent(oneOf(phases), _ -> new ArrayList<>()).add(action);
    }

    private void after(Duration delay, Runnable action) {
        busyFor(delay);
        sites.time.after(delay, action);
    }

    private void busyFor(Duration length) {
        busyUntilNanos = Math.max(busyUntilNanos, sites.time.nowNanos() + length.toNanos());
    }

    /** Plans none to three. */
    void draw(List<Phase> phases) {
        for (int left = oneOf(COUNTS); left > 0; left--) {
            upon(phases, () -> strike(oneOf(List.of(Kind.values())), oneOf(sites.both)));
        }
    }

    /** Keeps WAL or the token from arriving for a while. */
    void breakLink() {
        strike(oneOf(List.of(Kind.HOSTS_PARTITION, Kind.PARTITION, Kind.REPLICATION, Kind.COURIER)), oneOf(sites.both));
    }

    private void strike(Kind kind, World site) {
        struck = true;
        var lasts = upTo(MOST_LENGTH_MILLIS).plusMillis(100);
        var target = oneOf(List.of(Target.LEADER, Target.LEADER, Target.STANDBY));
        switch (kind) {
            case ORCHESTRATOR -> inject(site, new Fault.OrchestratorCrashed(), lasts);
            case ALL_ORCHESTRATORS -> inject(site, new Fault.OrchestratorsDown(), lasts);
            case HOST -> inject(site, new Fault.PowerLost(target), lasts);
            case HOST_FOR_GOOD -> strikeForGood(site, target, lasts);
            case HOST_CUT_OFF -> inject(site, new Fault.NodeCutOff(target), lasts);
            case AGENT -> inject(site, new Fault.AgentKilled(target), Duration.ZERO);
            case POSTMASTER -> inject(site, new Fault.PostmasterKilled(target), Duration.ZERO);
            case REPLICATION -> inject(site, new Fault.ReplicationBroken(target), lasts);
            case ETCD -> inject(site, new Fault.EtcdQuorumLost(), lasts);
            case PARTITION -> after(lasts, sites.partition());
            case HOSTS_PARTITION -> after(lasts, sites.cutHosts());
            case COURIER -> after(lasts, sites.disturbCouriers());
            case CHECKPOINTER -> after(lasts, sites.delayCheckpointers(site));
            case INVENTORY -> site.orchestrators.execute(new ClusterCommand.Apply(site.spec), _ -> {});
        }
    }

    /** Only one host of a round stays away; a second is back after {@code otherwise}. */
    private void strikeForGood(World site, Target target, Duration otherwise) {
        inject(site, new Fault.HostCrashed(target), lostForGood ? otherwise : PlannedFault.LATEST);
        lostForGood = true;
    }

    /** Injects a fault that replaces the site's leader. */
    void failOver(World site) {
        struck = true;
        var fault = oneOf(List.<Fault>of(
                new Fault.PowerLost(Target.LEADER),
                new Fault.NodeCutOff(Target.LEADER),
                new Fault.PostmasterKilled(Target.LEADER),
                new Fault.Switchover()));
        inject(site, fault, Duration.ofSeconds(fault.kind().lasts() ? 20 : 0));
    }

    /** The site loses its power, its link to the other, or that link and its agents. The result brings it back, perhaps without its leader. */
    Runnable lose(World site) {
        var kind = random.nextInt(6);
        if (kind == 0) {
            return sites.partition();
        }
        var injection = injections.get(sites.both.indexOf(site));
        Function<Fault, Runnable> begin = fault ->
                injection.happen(new PlannedFault(Duration.ZERO, PlannedFault.LATEST, fault), hosts(site, fault));
        if (kind == 3) {
            var link = sites.partition();
            var agents = begin.apply(new Fault.AgentBroken(Target.ALL));
            return () -> {
                link.run();
                after(Duration.ofMillis(200), agents);
            };
        }
        var orchestrators = begin.apply(new Fault.OrchestratorsDown());
        var etcd = begin.apply(new Fault.EtcdQuorumLost());
        var hosts = begin.apply(new Fault.PowerLost(Target.ALL));
        if (random.nextBoolean()) {
            strikeForGood(site, Target.LEADER, Duration.ZERO);
        }
        return () -> List.of(hosts, etcd, orchestrators).forEach(end -> after(upTo(List.of(0, 20_000)), end));
    }

    private void inject(World site, Fault fault, Duration lasts) {
        var planned = new PlannedFault(Duration.ZERO, lasts, fault);
        injections.get(sites.both.indexOf(site)).happen(planned, hosts(site, fault));
        busyFor(planned.isPermanent() ? Duration.ZERO : lasts);
    }

    /** By the journal, since neither site may have a primary. */
    private List<Node> hosts(World site, Fault fault) {
        if (!(fault instanceof Fault.OnNodes on)) {
            return List.of();
        }
        return on.target() == Target.ALL
                ? List.copyOf(site.all())
                : List.of(oneOf(site.all().stream()
                        .filter(node -> site.state().isLedBy(node.instance()) == (on.target() == Target.LEADER))
                        .toList()));
    }

    /** Whether one is about to begin, or is going to end by itself. */
    boolean areBusy() {
        return sites.time.nowNanos() <= busyUntilNanos;
    }

    /** Whether one has begun, other than the loss of a site. */
    boolean haveStruck() {
        return struck;
    }

    /** No further one begins, and a host that was lost for good is back. */
    void heal() {
        waiting.clear();
        injections.forEach(FaultInjector::heal);
    }
}
