package io.matriarch.simulator.fault;

import io.matriarch.core.text.SpellingSuggestion;
import io.matriarch.protocol.value.Require;
import io.matriarch.simulator.time.RandomSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The kinds and the number of faults that plans are drawn from. Each part of a plan has its own random stream, so
 * adding or removing one fault leaves the others unchanged.
 *
 * @param name on the command line
 * @param sentence a description for users
 * @param kinds the faults that it draws from; empty for a profile without faults
 * @param durability of the simulated clusters
 * @param standbyClusters whether the clusters are standby clusters of an external upstream
 */
public record Profile(
        String name,
        String sentence,
        Style style,
        List<FaultKind> kinds,
        Durability durability,
        boolean standbyClusters) {

    /** How a cluster protects acknowledged writes. */
    public enum Durability {
        /** What its settings say; see {@link #withoutRpo}. */
        AS_SET,
        /** The default of a cluster that declares no {@code pg_rpo}. */
        DEFAULT,
        /** Commits wait for no standby: {@code pg_rpo} is 1 MiB unless the settings have another value above 0. */
        ASYNC,
        /** Commits wait for standbys: {@code pg_rpo} is 0, whatever the settings say. */
        QUORUM,
        /** As {@link #QUORUM}, from two instances on, and each seed draws {@code pg_sync_strict}, {@code pg_sync_node_count} and {@code sync_priority}. */
        DRAWN_QUORUM
    }

    /** How many faults a plan has. */
    public enum Style {
        /** None. */
        CALM,
        /** Exactly one, of a uniformly drawn kind, soon after the cluster is ready. */
        SINGLE,
        /**
         * One of a uniformly drawn kind, and during or right after it one that forces a change of primary: many faults
         * are harmless until then.
         */
        PAIR,
        /** Two to six, each at once or soon after the previous one. */
        CASCADE,
        /** One that forces a change of primary, and one to four at steps of that change. */
        MOMENTS,
        /** As {@link #SINGLE}; and in half of the trials a standby cluster is promoted at any time. */
        SINGLE_AND_PROMOTION,
        /** One to eight at any time; each kind is off in half of the trials. */
        SWARM,
        /** As {@link #SWARM}, from the moment the cluster is declared. */
        BUILDING,
        /** No failure: stalls of up to five seconds, one after the other, under a {@link Workload#busy} workload. */
        STALLS,
        /** As {@link #SINGLE}, with no orchestrator. */
        UNATTENDED_SINGLE,
        /** As {@link #CASCADE}, with no orchestrator. */
        UNATTENDED_CASCADE,
        /** One fault that forces a change of primary, and the decider changes at steps of the failover. */
        HAND_OVER,
        /** All hosts of one of three zones fail at once, with {@code pg_cross_zone_sync: require}. */
        ZONE_LOSS,
        /** As {@link #ZONE_LOSS}, with no orchestrator. */
        UNATTENDED_ZONE_LOSS,
        /** As {@link #CASCADE}, in the cluster of {@link #ZONE_LOSS}. */
        ZONED_CASCADE,
        /** The disk of one host loses or damages WAL around a change of primary. */
        STORAGE,
        /** One operation, with faults and other commands at its phases. */
        OPERATIONS,
        /** Two sites change direction, with faults at the phases of that. */
        SITES,

        /** A careless operator gives sequences of commands among the faults. */
        OPERATOR,
        /** Only Matriarch's own processes and etcd fail. */
        HARM,
        /** In a cluster of two or three, standbys are lost, hung, slow or flapping. */
        STANDBYS;

        /** Whether the hosts of its plans have zones. */
        public boolean hasZones() {
            return this == ZONE_LOSS || this == UNATTENDED_ZONE_LOSS || this == ZONED_CASCADE;
        }
    }

    /** Leaves two candidates beside the primary, which the bounds on outages and data loss assume. */
    private static final int LEAST_WITH_OFFLINE = 4;

    /** In one of this many clusters the last instance is declared offline. */
    private static final int ONE_OFFLINE_IN = 4;

    private static final int MOST_FAULTS = 8;
    private static final int MOST_IN_A_ROW = 6;
    private static final int MOST_MOMENTS = 4;

    /** A single fault begins early, so that there is time for it to matter. */
    private static final Duration SINGLE_UNTIL = Duration.ofSeconds(8);

    private static final Duration FIRST = Duration.ofMillis(500);
    private static final Duration SHORTEST = Duration.ofMillis(100);

    /** The longest time between the two faults of a pair. */
    private static final Duration MOST_BETWEEN_TWO = Duration.ofSeconds(6);

    private static final Map<String, Profile> ALL = ProfileCatalogue.build();

    public Profile {
        kinds = List.copyOf(kinds);
        Require.that(
                (style == Style.CALM) == kinds.isEmpty(),
                "profile %s is %s and draws from %s kinds of faults",
                name,
                style,
                kinds.size());
    }

    /** All profiles: the general ones first, then one for each kind of fault. */
    public static List<Profile> all() {
        return List.copyOf(ALL.values());
    }

    /** The names of the general profiles, without those of single faults. */
    public static List<String> generalNames() {
        return ALL.keySet().stream()
                .filter(name -> FaultKind.of(name).isEmpty())
                .toList();
    }

    /**
     * The profile of that name.
     *
     * @throws IllegalArgumentException if there is no such profile; the message lists the valid names
     */
    public static Profile named(String name) {
        var profile = ALL.get(name);
        Require.that(
                profile != null,
                "unknown profile%s; use one of %s, or the name of a fault",
                SpellingSuggestion.question(name, ALL.keySet()),
                String.join(", ", generalNames()));
        return Objects.requireNonNull(profile);
    }

    /**
     * This profile for settings that declare no {@code pg_rpo}. The operator then never switches to async mode, unless
     * that is the only fault.
     */
    public Profile withoutRpo() {
        var others = kinds.stream()
                .filter(kind -> kind != FaultKind.DURABILITY_CHANGED || kinds.size() == 1)
                .toList();
        return durability == Durability.AS_SET
                ? new Profile(name, sentence, style, others, Durability.DEFAULT, standbyClusters)
                : this;
    }

    /**
     * Whether each plan has exactly one fault of any usual kind, which is the case that {@code pg_rto} is guaranteed
     * for.
     */
    public boolean isCoveredByRto() {
        return style == Style.SINGLE && kinds.size() == ProfileCatalogue.usual().size();
    }

    /**
     * Draws the plan of a seed.
     *
     * @param leastNodes of the cluster
     * @param mostNodes of the cluster
     * @param window how long faults may go on after the cluster is ready
     */
    public FaultPlan draw(long seed, int leastNodes, int mostNodes, Duration window) {
        var randomSource = new RandomSource(seed);
        var drawsSync = durability == Durability.DRAWN_QUORUM;
        var nodes = style == Style.OPERATOR
                ? leastNodes
                : style == Style.STANDBYS
                        ? FaultPlan.LEAST_NODES + randomSource.of("plan nodes").nextInt(2)
                        : randomSource
                                .of("plan nodes")
                                .nextInt(drawsSync ? FaultPlan.LEAST_NODES : leastNodes, mostNodes + 1);
        var offline =
                nodes >= LEAST_WITH_OFFLINE && randomSource.of("plan offline").nextInt(ONE_OFFLINE_IN) == 0 ? 1 : 0;
        return new FaultPlan(
                nodes,
                style.hasZones() || style == Style.OPERATIONS || style == Style.SITES || style == Style.OPERATOR
                        ? 0
                        : offline,
                standbyClusters,
                style == Style.BUILDING,
                switch (style) {
                    case CALM -> List.of();
                    case SINGLE -> List.of(single(randomSource, window));
                    case SINGLE_AND_PROMOTION -> singleAndPromotion(randomSource, window);
                    case PAIR -> pair(randomSource, window);
                    case CASCADE, ZONED_CASCADE -> cascade(randomSource, window);
                    case MOMENTS -> moments(randomSource, window);
                    case SWARM, BUILDING -> swarm(randomSource, window);
                    case STORAGE -> StoragePlans.draw(randomSource, window);
                    case OPERATIONS -> OperationPlans.draw(randomSource);
                    case SITES -> OperationPlans.ofSites(randomSource);
                    case OPERATOR -> CarelessOperatorPlans.draw(randomSource);
                    case HARM ->
                        ControlPlanePlans.draw(
                                randomSource,
                                window,
                                durability == Durability.QUORUM || durability == Durability.DEFAULT);
                    case STANDBYS -> StandbyPlans.draw(kinds, randomSource, window);
                    case STALLS -> StallPlans.draw(kinds, randomSource, window);
                    case UNATTENDED_SINGLE ->
                        UnattendedPlans.throughout(List.of(single(randomSource, window)), randomSource, window);
                    case UNATTENDED_CASCADE ->
                        UnattendedPlans.throughout(cascade(randomSource, window), randomSource, window);
                    case HAND_OVER ->
                        UnattendedPlans.interrupted(
                                moments(randomSource, window).getFirst(), randomSource, window);
                    case ZONE_LOSS -> ZonePlans.loss(single(randomSource, window), randomSource);
                    case UNATTENDED_ZONE_LOSS ->
                        UnattendedPlans.throughout(
                                ZonePlans.loss(single(randomSource, window), randomSource), randomSource, window);
                },
                style.hasZones() ? ZonePlans.LAYOUT : ZoneLayout.NONE,
                drawsSync ? SyncLayout.draw(randomSource.of("plan sync"), nodes) : SyncLayout.DEFAULT);
    }

    private PlannedFault single(RandomSource randomSource, Duration window) {
        var draw = new FaultRandom(randomSource.of("plan single"), true, window);
        var kind = kinds.get(draw.index(kinds.size()));
        return planned(draw, kind, draw.moment(FIRST, latestSingle(window)), window);
    }

    private List<PlannedFault> singleAndPromotion(RandomSource randomSource, Duration window) {
        var fault = single(randomSource, window);
        var draw = new FaultRandom(randomSource.of("plan promotion"), true, window);
        return draw.coin()
                ? List.of(fault, PlannedFault.at(draw.moment(FIRST, window.dividedBy(2)), new Fault.ClusterPromoted()))
                : List.of(fault);
    }

    private List<PlannedFault> pair(RandomSource randomSource, Duration window) {
        var first = single(randomSource, window);
        var draw = new FaultRandom(randomSource.of("plan second"), true, window);
        var at = draw.moment(first.at(), shorter(first.at().plus(MOST_BETWEEN_TWO), window.minus(SHORTEST)));
        return List.of(first, planned(draw, forcingLeaderChange(draw), at, window));
    }

    private List<PlannedFault> cascade(RandomSource randomSource, Duration window) {
        var count = 2 + randomSource.of("plan count").nextInt(MOST_IN_A_ROW - 1);
        var at = new FaultRandom(randomSource.of("plan first"), true, window).moment(FIRST, latestSingle(window));
        var faults = new ArrayList<PlannedFault>();
        for (var number = 1; number <= count; number++) {
            var draw = new FaultRandom(randomSource.of("plan fault " + number), false, window);
            at = number == 1 ? at : shorter(at.plus(draw.soon()), window.minus(SHORTEST));
            var fault = draw.coin()
                    ? forcingLeaderChange(draw)
                    : kinds.get(draw.index(kinds.size())).draw(draw);
            faults.add(planned(draw, fault, at, window));
        }
        return faults;
    }

    private List<PlannedFault> moments(RandomSource randomSource, Duration window) {
        var first = new FaultRandom(randomSource.of("plan first"), true, window);
        var at = first.moment(FIRST, latestSingle(window));
        var faults = new ArrayList<PlannedFault>();
        faults.add(planned(first, forcingLeaderChange(first), at, window));
        var count = 1 + randomSource.of("plan count").nextInt(MOST_MOMENTS);
        for (var number = 1; number <= count; number++) {
            var draw = new FaultRandom(randomSource.of("plan fault " + number), false, window);
            var fault = draw.coin()
                    ? forcingLeaderChange(draw)
                    : kinds.get(draw.index(kinds.size())).draw(draw);
            faults.add(planned(draw, fault, at, window).upon(draw.trigger()));
        }
        return faults;
    }

    private static Fault forcingLeaderChange(FaultRandom draw) {
        return switch (draw.index(7)) {
            case 0 -> new Fault.PostmasterKilled(Target.LEADER);
            case 1 -> new Fault.PostmasterHung(Target.LEADER);
            case 2 -> new Fault.HostCrashed(Target.LEADER);
            case 3 -> new Fault.PowerLost(Target.LEADER);
            case 4 -> new Fault.NodeCutOff(Target.LEADER);
            case 5 -> new Fault.MachineStalled(Target.LEADER);
            default -> new Fault.Switchover();
        };
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    private static Duration latestSingle(Duration window) {
        var third = window.dividedBy(3);
        return shorter(third, SINGLE_UNTIL);
    }

    private List<PlannedFault> swarm(RandomSource randomSource, Duration window) {
        var on = kinds.stream()
                .filter(kind -> randomSource.of("plan swarm " + kind.word()).nextBoolean())
                .toList();
        var choice = on.isEmpty() ? kinds : on;
        var count = 1 + randomSource.of("plan count").nextInt(MOST_FAULTS);
        var faults = new ArrayList<PlannedFault>();
        for (var number = 1; number <= count; number++) {
            var draw = new FaultRandom(randomSource.of("plan fault " + number), false, window);
            var kind = choice.get(draw.index(choice.size()));
            faults.add(planned(draw, kind, draw.moment(FIRST, latest(window)), window));
        }
        return faults;
    }

    /** Bootstrap takes only a fraction of the time that a trial has for faults. */
    private Duration latest(Duration window) {
        return style == Style.BUILDING ? window.dividedBy(3) : window.minus(SHORTEST);
    }

    private static PlannedFault planned(FaultRandom draw, Fault fault, Duration at, Duration window) {
        var lasts = fault.kind().lasts() ? shorter(fault.kind().drawLength(draw), window.minus(at)) : Duration.ZERO;
        return new PlannedFault(at, lasts, fault);
    }

    private static PlannedFault planned(FaultRandom draw, FaultKind kind, Duration at, Duration window) {
        var lasts = kind.drawLength(draw);
        var most = window.minus(at);
        var bounded = shorter(lasts, most);
        return new PlannedFault(at, bounded.isNegative() ? Duration.ZERO : bounded, kind.draw(draw));
    }
}
