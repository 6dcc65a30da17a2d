package io.matriarch.simulator.fault;

import io.matriarch.simulator.fault.Profile.Durability;
import io.matriarch.simulator.fault.Profile.Style;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The named profiles. */
final class ProfileCatalogue {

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

    /** Drawn only by profiles that ask for them, so that the seeds of the other profiles keep their plans. */
    private static final List<FaultKind> UNUSUAL = List.of(
            FaultKind.AGENT_BROKEN,
            FaultKind.LOGINS_BROKEN,
            FaultKind.KILLED_UNDER_LOAD,
            FaultKind.PROMOTED_BY_HAND,
            FaultKind.DISK_RUNS_FULL,
            FaultKind.LEADER_KEY_DELETED,
            FaultKind.LEADER_KEY_OVERWRITTEN);

    /**
     * Writes are not guaranteed to survive one of these together with another fault, so each has only a profile of its
     * own.
     */
    private static final List<FaultKind> ONLY_ALONE =
            List.of(FaultKind.DATA_LOST, FaultKind.VOLUME_SWAPPED, FaultKind.KEYS_DELETED);

    /** Faults that apply only to a standby cluster. */
    private static final List<FaultKind> OF_STANDBY_CLUSTERS = List.of(
            FaultKind.CLUSTER_PROMOTED,
            FaultKind.UPSTREAM_CUT_OFF,
            FaultKind.UPSTREAM_CRASHED,
            FaultKind.UPSTREAM_REPLACED);

    private ProfileCatalogue() {}

    /** The faults that the general profiles draw from. */
    static List<FaultKind> usual() {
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

    /** All profiles by name, in the order in which they are listed. */
    static Map<String, Profile> build() {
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
        add(all, "busy", busy, Style.STALLS, StallPlans.KINDS);
        add(all, inQuorumMode("quorum-busy", busy, Style.STALLS, StallPlans.KINDS));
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
        add(all, "operator", sentence, Style.OPERATOR, CarelessOperatorPlans.KINDS);
        add(all, inQuorumMode("quorum-operator", sentence, Style.OPERATOR, CarelessOperatorPlans.KINDS));
    }

    private static void addHarm(Map<String, Profile> all) {
        var sentence = "agents, orchestrators and etcd fail, and no postmaster may end";
        add(all, "harm", sentence, Style.HARM, ControlPlanePlans.KINDS);
        add(all, inQuorumMode("quorum-harm", sentence, Style.HARM, ControlPlanePlans.KINDS));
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
