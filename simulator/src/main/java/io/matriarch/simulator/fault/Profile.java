package io.matriarch.simulator.fault;

import io.matriarch.protocol.Require;
import io.matriarch.simulator.fault.internal.SyncLayout;
import io.matriarch.simulator.time.Chance;
import io.matriarch.text.NearMiss;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Which faults, and how many: what plans are drawn from. Each part of a plan has its own stream of random numbers, so that one
 * fault more or less leaves the others as they are.
 *
 * @param name on the command line
 * @param sentence what it is, for people
 * @param kinds the faults it draws from; none when nothing is to go wrong
 * @param durability of the clusters that they happen to
 * @param standbyClusters whether those are standbys of a server outside
 */
public record Profile(
        String name,
        String sentence,
        Style style,
        List<FaultKind> kinds,
        Durability durability,
        boolean standbyClusters) {

    /** What a cluster does for acknowledged writes. */
    public enum Durability {
        /** What its settings say; see {@link #withoutRpo}. */
        AS_SET,
        /** What a cluster gets that declares no {@code pg_rpo}. */
        DEFAULT,
        /** They wait for no standby: {@code pg_rpo} is 1 MiB unless the settings have another above 0. */
        ASYNC,
        /** They wait for standbys: {@code pg_rpo} is 0, whatever the settings say. */
        QUORUM,
        /** As {@link #QUORUM}, from two instances on, and each seed draws {@code pg_sync_strict}, {@code pg_sync_node_count} and {@code sync_priority}. */
        DRAWN_QUORUM
    }

    /** How many faults a plan has. */
    public enum Style {
        /** None. */
        CALM,
        /** Exactly one, of a kind drawn evenly, soon after the cluster is whole. */
        SINGLE,
        /**
         * One of a kind drawn evenly, and while it lasts or right after it one that costs a leader its place: many faults do no harm
         * until then.
         */
        PAIR,
        /** Two to six, each soon after the one before: at once, or while what that led to is under way. */
        CASCADE,
        /** One that costs a leader its place, and one to four at moments of the change that this leads to. */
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
        /** One fault that costs a leader its place, and the decider changes at steps of the failover. */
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

    /** So that two may lead beside the leader: what a fault costs and may cost is said of such clusters. */
    private static final int LEAST_WITH_OFFLINE = 4;

    /** In one cluster of so many the last instance is declared offline. */
    private static final int ONE_OFFLINE_IN = 4;

    private static final int MOST_FAULTS = 8;
    private static final int MOST_IN_A_ROW = 6;
    private static final int MOST_MOMENTS = 4;

    /** A single fault begins early, so that there is time for it to matter. */
    private static final Duration SINGLE_UNTIL = Duration.ofSeconds(8);

    private static final Duration FIRST = Duration.ofMillis(500);
    private static final Duration SHORTEST = Duration.ofMillis(100);

    private static final List<FaultKind> GRAY = List.of(
            FaultKind.POSTMASTER_HUNG,
            FaultKind.FSYNC_STALLED,
            FaultKind.CONNECTIONS_EXHAUSTED,
            FaultKind.REPLICATION_BROKEN,
            FaultKind.WAL_SENDER_HUNG,
            FaultKind.REPLAY_PAUSED,
            FaultKind.AGENT_FROZEN,
            FaultKind.DEADMAN_KILLED,
            FaultKind.MACHINE_STALLED,
            FaultKind.CLOCK_RATE,
            FaultKind.NODE_HALF_CUT_OFF,
            FaultKind.CUT_FROM_PEERS,
            FaultKind.CUT_FROM_ETCD,
            FaultKind.CUT_FROM_ORCHESTRATORS,
            FaultKind.CUT_FROM_CLIENTS,
            FaultKind.NETWORK_LOSSY,
            FaultKind.NETWORK_SLOW,
            FaultKind.ETCD_AMBIGUOUS,
            FaultKind.ETCD_WATCHES_LOST,
            FaultKind.JOURNAL_SLOW,
            FaultKind.JOURNAL_AMBIGUOUS);

    /** What is drawn only where somebody asks for it: the seeds of the other profiles go on meaning what they have always meant. */
    private static final List<FaultKind> UNUSUAL = List.of(
            FaultKind.AGENT_BROKEN,
            FaultKind.LOGINS_BROKEN,
            FaultKind.KILLED_UNDER_LOAD,
            FaultKind.PROMOTED_BY_HAND,
            FaultKind.DISK_RUNS_FULL,
            FaultKind.LEADER_KEY_DELETED,
            FaultKind.LEADER_KEY_OVERWRITTEN);

    /** Nothing promises that writes survive these and another fault: each comes alone, where somebody asks for it. */
    private static final List<FaultKind> ONLY_ALONE =
            List.of(FaultKind.DATA_LOST, FaultKind.VOLUME_SWAPPED, FaultKind.KEYS_DELETED);

    /** What there is only where a cluster is a standby of a server outside. */
    private static final List<FaultKind> OF_STANDBY_CLUSTERS = List.of(
            FaultKind.CLUSTER_PROMOTED,
            FaultKind.UPSTREAM_CUT_OFF,
            FaultKind.UPSTREAM_CRASHED,
            FaultKind.UPSTREAM_REPLACED);

    /** How long after the first fault of a pair the second comes. */
    private static final Duration MOST_BETWEEN_TWO = Duration.ofSeconds(6);

    private static final Map<String, Profile> ALL = build();

    public Profile {
        kinds = List.copyOf(kinds);
        Require.that(
                (style == Style.CALM) == kinds.isEmpty(),
                "profile %s is %s and draws from %s kinds of faults",
                name,
                style,
                kinds.size());
    }

    /** All there are, the general ones first, then one for each word of a fault. */
    public static List<Profile> all() {
        return List.copyOf(ALL.values());
    }

    /** Names of the general ones, without those of single faults. */
    public static List<String> generalNames() {
        return ALL.keySet().stream()
                .filter(name -> FaultKind.of(name).isEmpty())
                .toList();
    }

    /**
     * The one of that name.
     *
     * @throws IllegalArgumentException when there is none: names those there are
     */
    public static Profile named(String name) {
        var profile = ALL.get(name);
        Require.that(
                profile != null,
                "unknown profile%s; use one of %s, or the name of a fault",
                NearMiss.question(name, ALL.keySet()),
                String.join(", ", generalNames()));
        return Objects.requireNonNull(profile);
    }

    /** This profile where the settings declare no {@code pg_rpo}. No operator declares async mode then, unless that is its only fault. */
    public Profile withoutRpo() {
        var others = kinds.stream()
                .filter(kind -> kind != FaultKind.DURABILITY_CHANGED || kinds.size() == 1)
                .toList();
        return durability == Durability.AS_SET
                ? new Profile(name, sentence, style, others, Durability.DEFAULT, standbyClusters)
                : this;
    }

    /** Whether each plan has one fault, and that may be any: what {@code pg_rto} is promised for. */
    public boolean isPromised() {
        return style == Style.SINGLE && kinds.size() == usual().size();
    }

    /**
     * Draws the plan of a seed.
     *
     * @param leastNodes of the cluster
     * @param mostNodes of the cluster
     * @param room how long faults may go on, from the moment the cluster is whole
     */
    public FaultPlan draw(long seed, int leastNodes, int mostNodes, Duration room) {
        var chance = new Chance(seed);
        var drawsSync = durability == Durability.DRAWN_QUORUM;
        var nodes = style == Style.OPERATOR
                ? leastNodes
                : style == Style.STANDBYS
                        ? FaultPlan.LEAST_NODES + chance.of("plan nodes").nextInt(2)
                        : chance.of("plan nodes")
                                .nextInt(drawsSync ? FaultPlan.LEAST_NODES : leastNodes, mostNodes + 1);
        var offline = nodes >= LEAST_WITH_OFFLINE && chance.of("plan offline").nextInt(ONE_OFFLINE_IN) == 0 ? 1 : 0;
        return new FaultPlan(
                nodes,
                style.hasZones() || style == Style.OPERATIONS || style == Style.SITES || style == Style.OPERATOR
                        ? 0
                        : offline,
                standbyClusters,
                style == Style.BUILDING,
                switch (style) {
                    case CALM -> List.of();
                    case SINGLE -> List.of(single(chance, room));
                    case SINGLE_AND_PROMOTION -> singleAndPromotion(chance, room);
                    case PAIR -> pair(chance, room);
                    case CASCADE, ZONED_CASCADE -> cascade(chance, room);
                    case MOMENTS -> moments(chance, room);
                    case SWARM, BUILDING -> swarm(chance, room);
                    case STORAGE -> StoragePlans.draw(chance, room);
                    case OPERATIONS -> OperationPlans.draw(chance);
                    case SITES -> OperationPlans.ofSites(chance);
                    case OPERATOR -> CarelessPlans.draw(chance);
                    case HARM ->
                        HarmPlans.draw(
                                chance, room, durability == Durability.QUORUM || durability == Durability.DEFAULT);
                    case STANDBYS -> StandbyPlans.draw(kinds, chance, room);
                    case STALLS -> Stalls.draw(kinds, chance, room);
                    case UNATTENDED_SINGLE -> UnattendedPlans.throughout(List.of(single(chance, room)), chance, room);
                    case UNATTENDED_CASCADE -> UnattendedPlans.throughout(cascade(chance, room), chance, room);
                    case HAND_OVER ->
                        UnattendedPlans.interrupted(moments(chance, room).getFirst(), chance, room);
                    case ZONE_LOSS -> ZonePlans.loss(single(chance, room), chance);
                    case UNATTENDED_ZONE_LOSS ->
                        UnattendedPlans.throughout(ZonePlans.loss(single(chance, room), chance), chance, room);
                },
                style.hasZones() ? ZonePlans.LAYOUT : ZoneLayout.NONE,
                drawsSync ? SyncLayout.draw(chance.of("plan sync"), nodes) : SyncLayout.DEFAULT);
    }

    private PlannedFault single(Chance chance, Duration room) {
        var draw = new Draw(chance.of("plan single"), true, room);
        var kind = kinds.get(draw.index(kinds.size()));
        return planned(draw, kind, draw.moment(FIRST, latestSingle(room)), room);
    }

    private List<PlannedFault> singleAndPromotion(Chance chance, Duration room) {
        var fault = single(chance, room);
        var draw = new Draw(chance.of("plan promotion"), true, room);
        return draw.coin()
                ? List.of(fault, PlannedFault.at(draw.moment(FIRST, room.dividedBy(2)), new Fault.ClusterPromoted()))
                : List.of(fault);
    }

    private List<PlannedFault> pair(Chance chance, Duration room) {
        var first = single(chance, room);
        var draw = new Draw(chance.of("plan second"), true, room);
        var at = draw.moment(first.at(), shorter(first.at().plus(MOST_BETWEEN_TWO), room.minus(SHORTEST)));
        return List.of(first, planned(draw, costsTheLeadership(draw), at, room));
    }

    private List<PlannedFault> cascade(Chance chance, Duration room) {
        var count = 2 + chance.of("plan count").nextInt(MOST_IN_A_ROW - 1);
        var at = new Draw(chance.of("plan first"), true, room).moment(FIRST, latestSingle(room));
        var faults = new ArrayList<PlannedFault>();
        for (var number = 1; number <= count; number++) {
            var draw = new Draw(chance.of("plan fault " + number), false, room);
            at = number == 1 ? at : shorter(at.plus(draw.soon()), room.minus(SHORTEST));
            var fault = draw.coin()
                    ? costsTheLeadership(draw)
                    : kinds.get(draw.index(kinds.size())).draw(draw);
            faults.add(planned(draw, fault, at, room));
        }
        return faults;
    }

    private List<PlannedFault> moments(Chance chance, Duration room) {
        var first = new Draw(chance.of("plan first"), true, room);
        var at = first.moment(FIRST, latestSingle(room));
        var faults = new ArrayList<PlannedFault>();
        faults.add(planned(first, costsTheLeadership(first), at, room));
        var count = 1 + chance.of("plan count").nextInt(MOST_MOMENTS);
        for (var number = 1; number <= count; number++) {
            var draw = new Draw(chance.of("plan fault " + number), false, room);
            var fault = draw.coin()
                    ? costsTheLeadership(draw)
                    : kinds.get(draw.index(kinds.size())).draw(draw);
            faults.add(planned(draw, fault, at, room).upon(draw.cue()));
        }
        return faults;
    }

    private static Fault costsTheLeadership(Draw draw) {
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

    private static Duration latestSingle(Duration room) {
        var third = room.dividedBy(3);
        return shorter(third, SINGLE_UNTIL);
    }

    private List<PlannedFault> swarm(Chance chance, Duration room) {
        var on = kinds.stream()
                .filter(kind -> chance.of("plan swarm " + kind.word()).nextBoolean())
                .toList();
        var choice = on.isEmpty() ? kinds : on;
        var count = 1 + chance.of("plan count").nextInt(MOST_FAULTS);
        var faults = new ArrayList<PlannedFault>();
        for (var number = 1; number <= count; number++) {
            var draw = new Draw(chance.of("plan fault " + number), false, room);
            var kind = choice.get(draw.index(choice.size()));
            faults.add(planned(draw, kind, draw.moment(FIRST, latest(room)), room));
        }
        return faults;
    }

    /** A cluster is built in a fraction of the time that a trial has for faults. */
    private Duration latest(Duration room) {
        return style == Style.BUILDING ? room.dividedBy(3) : room.minus(SHORTEST);
    }

    private static PlannedFault planned(Draw draw, Fault fault, Duration at, Duration room) {
        var lasts = fault.kind().lasts() ? shorter(fault.kind().drawLength(draw), room.minus(at)) : Duration.ZERO;
        return new PlannedFault(at, lasts, fault);
    }

    private static PlannedFault planned(Draw draw, FaultKind kind, Duration at, Duration room) {
        var lasts = kind.drawLength(draw);
        var most = room.minus(at);
        var bounded = shorter(lasts, most);
        return new PlannedFault(at, bounded.isNegative() ? Duration.ZERO : bounded, kind.draw(draw));
    }

    private static List<FaultKind> usual() {
        return Arrays.stream(FaultKind.values())
                .filter(kind -> kind != FaultKind.ORCHESTRATOR_PAUSED
                        && kind != FaultKind.COMMAND
                        && kind != FaultKind.STEP_FAILS
                        && kind != FaultKind.INODES_RUN_OUT
                        && kind != FaultKind.REPLICATION_SLOW
                        && kind != FaultKind.COPY_BOOTS
                        && !kind.isUnattended()
                        && !UNUSUAL.contains(kind)
                        && !ONLY_ALONE.contains(kind)
                        && !StoragePlans.KINDS.contains(kind)
                        && !OF_STANDBY_CLUSTERS.contains(kind))
                .toList();
    }

    private static Map<String, Profile> build() {
        var every = usual();
        var ofStandbys = Stream.concat(every.stream(), FaultKind.in(FaultArea.UPSTREAM).stream())
                .toList();
        var all = new LinkedHashMap<String, Profile>();
        add(all, "single-fault", "exactly one fault, of any kind", Style.SINGLE, every);
        add(all, "pair", "one fault of any kind, and one that causes a failover", Style.PAIR, every);
        add(all, "cascade", "two to six faults, each soon after the one before", Style.CASCADE, every);
        add(all, "moments", "one fault that causes a failover, and more at specific steps of it", Style.MOMENTS, every);
        add(
                all,
                "swarm",
                "one to eight faults at any time; each kind is disabled in half of the trials",
                Style.SWARM,
                every);
        add(all, "calm", "no faults: no failover may happen", Style.CALM, List.of());
        add(all, "bootstrap", "one to eight faults during bootstrap", Style.BUILDING, every);
        add(all, "gray", "one to eight gray failures, which leave a component partly working", Style.SWARM, GRAY);
        add(all, inQuorumMode("quorum", "exactly one fault, of any kind", Style.SINGLE, every));
        add(
                all,
                inQuorumMode(
                        "quorum-cascade", "two to six faults, each soon after the one before", Style.CASCADE, every));
        add(all, inQuorumMode("quorum-moments", "faults at specific steps of a failover", Style.MOMENTS, every));
        add(all, inQuorumMode("quorum-swarm", "one to eight faults at any time", Style.SWARM, every));
        var busy = "a high write rate, heavy-tailed delays and stalls of up to 5 s, and no failure";
        add(all, "busy", busy, Style.STALLS, Stalls.KINDS);
        add(all, inQuorumMode("quorum-busy", busy, Style.STALLS, Stalls.KINDS));
        add(all, "unusual", "rare faults at specific steps of a failover", Style.MOMENTS, UNUSUAL);
        add(all, inQuorumMode("quorum-unusual", "rare faults at specific steps of a failover", Style.MOMENTS, UNUSUAL));
        add(
                all,
                new Profile(
                        "standby-cluster",
                        "one fault in a standby cluster with an external upstream, which is promoted in half of the trials",
                        Style.SINGLE_AND_PROMOTION,
                        ofStandbys,
                        Durability.AS_SET,
                        true));
        add(
                all,
                new Profile(
                        "quorum-standby-cluster",
                        "as standby-cluster, in quorum mode from the promotion on",
                        Style.SINGLE_AND_PROMOTION,
                        ofStandbys,
                        Durability.QUORUM,
                        true));
        addUnattended(
                all,
                every.stream()
                        .filter(kind -> kind.area() != FaultArea.ORCHESTRATOR
                                && (kind.area() != FaultArea.OPERATOR || kind == FaultKind.PAUSE))
                        .toList());
        var storage = "one host's WAL is damaged, missing, empty or an older copy around a change of primary";
        add(all, inQuorumMode("storage", storage, Style.STORAGE, StoragePlans.KINDS));
        add(all, "default-storage", storage, Style.STORAGE, StoragePlans.KINDS);
        var operations = "one operation, with faults and other commands at its phases";
        add(all, inQuorumMode("operations", operations, Style.OPERATIONS, OperationPlans.KINDS));
        add(all, "default-operations", operations, Style.OPERATIONS, OperationPlans.KINDS);
        addSites(all);
        addOperator(all);
        addHarm(all);
        var zoneLoss = "all hosts of one of three zones fail at once";
        add(all, inQuorumMode("zone-loss", zoneLoss, Style.ZONE_LOSS, ZonePlans.KINDS));
        add(
                all,
                inQuorumMode(
                        "zone-loss-no-orchestrator",
                        zoneLoss + " while all orchestrators are lost",
                        Style.UNATTENDED_ZONE_LOSS,
                        ZonePlans.KINDS));
        add(
                all,
                inQuorumMode(
                        "zone-cascade", "two to six faults in a cluster of three zones", Style.ZONED_CASCADE, every));
        addSync(all);
        addAsync(all);
        add(
                all,
                "standbys",
                "standbys of two or three instances are lost, hung, slow or flapping",
                Style.STANDBYS,
                StandbyPlans.KINDS);
        all.replaceAll((name, profile) ->
                name.equals("standbys") || name.startsWith("default-") ? profile.withoutRpo() : profile);
        for (var area : FaultArea.values()) {
            var name = area == FaultArea.OPERATOR ? "commands" : area.name().toLowerCase(Locale.ROOT);
            if (area == FaultArea.UPSTREAM) {
                continue;
            }
            add(
                    all,
                    name,
                    "one to eight faults of " + area.sentence(),
                    Style.SWARM,
                    every.stream().filter(FaultKind.in(area)::contains).toList());
        }
        for (var kind : FaultKind.values()) {
            add(
                    all,
                    new Profile(
                            kind.word(),
                            "exactly one fault: " + kind.word(),
                            Style.SINGLE,
                            List.of(kind),
                            Durability.AS_SET,
                            OF_STANDBY_CLUSTERS.contains(kind)));
        }
        return all;
    }

    private static void addSites(Map<String, Profile> all) {
        var sentence = "two sites change direction, with faults at each phase";
        add(all, "sites", sentence, Style.SITES, List.of(FaultKind.COMMAND));
        add(all, inQuorumMode("quorum-sites", sentence, Style.SITES, List.of(FaultKind.COMMAND)));
    }

    private static void addOperator(Map<String, Profile> all) {
        var sentence = "a careless operator gives sequences of commands among the faults";
        add(all, "operator", sentence, Style.OPERATOR, CarelessPlans.KINDS);
        add(all, inQuorumMode("quorum-operator", sentence, Style.OPERATOR, CarelessPlans.KINDS));
    }

    private static void addHarm(Map<String, Profile> all) {
        var sentence = "agents, orchestrators and etcd fail, and no postmaster may end";
        add(all, "harm", sentence, Style.HARM, HarmPlans.KINDS);
        add(all, inQuorumMode("quorum-harm", sentence, Style.HARM, HarmPlans.KINDS));
    }

    /** Each profile so far that takes its mode from the settings gets a twin in async mode. */
    private static void addAsync(Map<String, Profile> all) {
        for (var like : List.copyOf(all.values())) {
            if (like.durability() == Durability.AS_SET) {
                add(
                        all,
                        new Profile(
                                "async-" + like.name().replace("default-", ""),
                                like.sentence() + ", in async mode",
                                like.style(),
                                like.kinds(),
                                Durability.ASYNC,
                                like.standbyClusters()));
            }
        }
    }

    private static void addSync(Map<String, Profile> all) {
        for (var name : List.of(
                "single-fault",
                "cascade",
                "moments",
                "swarm",
                "no-orchestrator",
                "no-orchestrator-cascade",
                "operations")) {
            var like = Objects.requireNonNull(all.get(name));
            add(
                    all,
                    new Profile(
                            "sync-" + name,
                            like.sentence() + ", with random pg_sync_strict and pg_sync_node_count",
                            like.style(),
                            like.kinds(),
                            Durability.DRAWN_QUORUM,
                            false));
        }
    }

    private static void addUnattended(Map<String, Profile> all, List<FaultKind> kinds) {
        var profiles = List.of(
                new Profile(
                        "no-orchestrator",
                        "exactly one fault while all orchestrators are lost",
                        Style.UNATTENDED_SINGLE,
                        kinds,
                        Durability.AS_SET,
                        false),
                new Profile(
                        "no-orchestrator-cascade",
                        "two to six faults while all orchestrators are lost",
                        Style.UNATTENDED_CASCADE,
                        kinds,
                        Durability.AS_SET,
                        false),
                new Profile(
                        "hand-over",
                        "the decider is lost, stalls or is replaced at specific steps of a failover",
                        Style.HAND_OVER,
                        kinds,
                        Durability.AS_SET,
                        false));
        profiles.forEach(profile -> add(all, profile));
        profiles.forEach(profile ->
                add(all, inQuorumMode("quorum-" + profile.name(), profile.sentence(), profile.style(), kinds)));
    }

    private static void add(
            Map<String, Profile> all, String name, String sentence, Style style, List<FaultKind> kinds) {
        add(all, new Profile(name, sentence, style, kinds, Durability.AS_SET, false));
    }

    private static Profile inQuorumMode(String name, String sentence, Style style, List<FaultKind> kinds) {
        return new Profile(name, sentence + ", in quorum mode", style, kinds, Durability.QUORUM, false);
    }

    private static void add(Map<String, Profile> all, Profile profile) {
        all.put(profile.name(), profile);
    }
}
