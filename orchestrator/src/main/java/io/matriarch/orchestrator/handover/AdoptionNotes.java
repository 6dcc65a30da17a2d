package io.matriarch.orchestrator.handover;

import io.matriarch.orchestrator.handover.HostSurvey.Patroni;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.member.MemberNames;
import io.matriarch.protocol.postgres.SslMode;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What does not carry over from a running cluster, or behaves differently afterwards. */
final class AdoptionNotes {

    /** Of Patroni's dynamic configuration, what the inventory or the saved files stand for. */
    private static final List<String> CARRIED = List.of(
            "maximum_lag_on_failover",
            "synchronous_mode",
            "synchronous_mode_strict",
            "postgresql",
            "pause",
            "slots",
            "ignore_slots",
            "synchronous_node_count",
            "standby_cluster",
            "pg_version",
            "pg_cluster",
            "pg_shard",
            "pg_group");

    private static final List<String> TIMINGS = List.of("ttl", "loop_wait", "retry_timeout");

    private static final Map<String, String> COUNTERPARTS = Map.of(
            "failsafe_mode",
            "; Matriarch has its own, which is always on",
            "restapi.verify_client",
            ", so the REST API accepts no write requests",
            "restapi without authentication",
            "; write requests need patroni_password",
            "restapi.allowlist_include_members",
            " to members that are added later; patroni_allowlist has today's addresses",
            "postgresql.use_slots: false",
            "; each member gets a replication slot",
            "postgresql.use_pg_rewind: false",
            ", which is its default; a diverged member is rewound or cloned, and its WAL is kept in quarantine",
            "postgresql.recovery_conf",
            " to a new role; each host keeps the values that it has now");

    private static final List<String> OF_UPSTREAM =
            List.of("host", "port", "primary_slot_name", "recovery_min_apply_delay");

    private final ClusterSpec spec;
    private final ClusterSurvey survey;
    private final List<String> notes = new ArrayList<>();

    private AdoptionNotes(ClusterSpec spec, ClusterSurvey survey) {
        this.spec = spec;
        this.survey = survey;
    }

    static List<String> of(ClusterSpec spec, ClusterSurvey survey) {
        var all = new AdoptionNotes(spec, survey);
        survey.patroni().ifPresent(all::ofPatroni);
        survey.patroni().ifPresent(all::ofGuarantees);
        all.ofTags();
        all.ofReplication();
        all.ofVariables();
        all.ofPooler();
        return all.notes.stream().distinct().toList();
    }

    /** A line for each member. */
    static List<String> members(ClusterSurvey survey) {
        return survey.hosts().stream()
                .map(host -> "%s: %s on %s%s, data in %s"
                        .formatted(
                                host.instance(),
                                !host.equals(survey.primary())
                                        ? "standby"
                                        : survey.isStandbyCluster() ? "standby leader" : "primary",
                                host.address(),
                                host.patroni()
                                        .map(patroni -> ", Patroni's " + patroni.name())
                                        .orElse(""),
                                host.setting("data_directory")))
                .toList();
    }

    private void noteIf(boolean holds, String note) {
        if (holds) {
            notes.add(note);
        }
    }

    private void ofPatroni(Patroni patroni) {
        notes.add("ttl, loop_wait and retry_timeout do not carry over: pg_rto (%d s) determines all timeouts"
                .formatted(spec.settings().rto().toSeconds()));
        var dynamic = patroni.dynamic().properties().stream()
                .filter(entry -> !CARRIED.contains(entry.getKey()) && !TIMINGS.contains(entry.getKey()))
                .filter(entry -> !entry.getValue().asText().equals("false") || COUNTERPARTS.containsKey(entry.getKey()))
                .map(entry -> entry.getKey());
        var local = survey.hosts().stream()
                .flatMap(host -> host.patroni().stream())
                .flatMap(own -> own.localKeys().stream());
        var upstream = patroni.dynamic().path("standby_cluster").properties().stream()
                .filter(entry -> !OF_UPSTREAM.contains(entry.getKey())
                        && !entry.getValue().isNull())
                .map(entry -> "standby_cluster." + entry.getKey());
        Stream.of(dynamic, local, upstream)
                .flatMap(keys -> keys)
                .distinct()
                .forEach(key -> notes.add(
                        "Patroni's %s does not carry over%s".formatted(key, COUNTERPARTS.getOrDefault(key, ""))));
        noteIf(
                !patroni.dynamic().path("slots").isEmpty(),
                "Patroni's permanent slots are kept, but one that is dropped is not created again");
        noteIf(
                !survey.primary().setting(ClusterSurvey.AWAITED_SLOTS).isEmpty(),
                "afterwards, list every member's slot in synchronized_standby_slots: each instance leaves out its own");
        var renamed = survey.hosts().stream()
                .filter(host -> host.patroni()
                        .filter(own -> !own.name()
                                .equals(MemberNames.of(spec.settings()).nameOf(host.instance())))
                        .isPresent())
                .map(host -> host.patroni().orElseThrow().name() + " to " + host.instance())
                .toList();
        noteIf(
                !renamed.isEmpty(),
                "members are renamed (%s); vip-manager and other tools that compare the leader key with a name must accept the new names, unless patroni_name keeps the old ones"
                        .formatted(String.join(", ", renamed)));
        noteIf(
                !patroni.dcs().equals("etcd3"),
                "Patroni's keys are in its DCS '%s', Matriarch's in etcd with protocol 3; tools that read them must follow"
                        .formatted(patroni.dcs()));
        noteIf(
                patroni.isOn("synchronous_mode")
                        && !patroni.isOn("synchronous_mode_strict")
                        && spec.settings().value(NamedSetting.SYNC_STRICT).orElseThrow(),
                "synchronous mode becomes strict: without a streaming standby, commits wait; pg_sync_strict: false keeps Patroni's behavior");
        noteIf(
                patroni.dynamic().at("/standby_cluster/host").asText().contains(","),
                "pg_upstream names one server, so the cluster no longer follows a failover among the hosts of standby_cluster; name a service address instead");
    }

    /** Notes on settings that keep their name but guarantee less, by Matriarch's rules or by the inventory's choice. */
    private void ofGuarantees(Patroni patroni) {
        var settings = spec.settings();
        var policy = SyncPolicy.of(settings);
        var standbys = spec.instances().size() - 1;
        var isQuorum = patroni.dynamic().path("synchronous_mode").asText().equalsIgnoreCase("quorum");
        noteIf(patroni.isOn("pause"), "Patroni's pause does not carry over; run `matriarch pause` after the adoption");
        noteIf(
                patroni.isOn("synchronous_mode") && patroni.isOn("synchronous_mode_strict") && !policy.strict(),
                "synchronous mode is no longer strict: without a standby, the primary commits alone; declare pg_sync_strict: true");
        noteIf(
                patroni.isOn("synchronous_mode") && !isQuorum && policy.acknowledgements(standbys) < standbys,
                "every standby of the quorum passes /sync and fails /async, although a commit waits for only some; to read your own writes through /sync, declare synchronous_commit: remote_apply and pg_sync_node_count: %d"
                        .formatted(standbys));
        noteIf(
                isQuorum
                        && spec.instances().stream()
                                .anyMatch(member -> member.patroni().syncPriority() > 1),
                "sync_priority also selects the standbys of a quorum, which it did not under Patroni");
        var lag = patroni.dynamic().path("maximum_lag_on_failover").asLong(ClusterSettings.DEFAULT_RPO_BYTES);
        noteIf(
                settings.rpoBytes() > Math.max(0, lag),
                "a failover may lose %d bytes (pg_rpo), and maximum_lag_on_failover is %d; pg_rpo: 0 loses nothing"
                        .formatted(settings.rpoBytes(), lag));
        noteIf(
                survey.primary().setting("max_slot_wal_keep_size").equals("-1"),
                "a lost member's slot does not expire, and retains WAL until `matriarch remove`; on a filling disk any slot may be invalidated");
    }

    /** An inventory that was written by hand may lack a tag that keeps a member out. */
    private void ofTags() {
        for (var host : survey.hosts()) {
            var declared = spec.instance(host.instance()).orElseThrow().patroni();
            var flags = Map.of(
                    "nofailover", declared.nofailover(),
                    "nosync", declared.nosync() || declared.syncPriority() == 0,
                    "noloadbalance", declared.noloadbalance(),
                    "nostream", declared.nostream());
            host.patroni()
                    .ifPresent(own -> new TreeMap<>(flags).forEach((tag, isDeclared) -> {
                        var priority =
                                own.tags().path(tag.substring(2) + "_priority").asInt(1);
                        noteIf(
                                !isDeclared
                                        && (own.tags().hasNonNull(tag)
                                                ? own.tags().get(tag).asBoolean()
                                                : priority <= 0),
                                "the inventory lacks the tag %s of %s, so it does not carry over"
                                        .formatted(tag, host.instance()));
                    }));
        }
    }

    /** What the hosts have and the inventory lacks. */
    private void ofVariables() {
        for (var host : survey.hosts()) {
            var declared = spec.instance(host.instance())
                    .orElseThrow()
                    .settingsIn(spec.settings())
                    .named()
                    .orElseGet(TreeMap::new);
            var mode = host.equals(survey.primary()) ? NamedSetting.UPSTREAM_SSLMODE : NamedSetting.REPLICATION_SSLMODE;
            noteIf(
                    host.server().standby()
                            && host.connectionValue("sslmode")
                                    .flatMap(SslMode::of)
                                    .filter(SslMode::verifies)
                                    .isPresent()
                            && spec.settings()
                                    .value(mode)
                                    .filter(SslMode::verifies)
                                    .isEmpty(),
                    "replication no longer verifies certificates; declare %s and its root certificate to keep that"
                            .formatted(mode.key()));
            var found = host.variables();
            found.putAll(survey.replicationTls());
            found.keySet().stream()
                    .filter(key -> !declared.containsKey(key) && !key.equals(NamedSetting.MEMBER_NAME.key()))
                    .forEach(key -> notes.add(
                            "the inventory lacks %s, so that setting of the hosts does not carry over".formatted(key)));
            host.invalidVariables()
                    .forEach(key ->
                            notes.add("%s cannot have the value that Patroni has on %s, so it does not carry over"
                                    .formatted(key, host.address())));
        }
        var created = spec.settings().databaseSettings().privileges().stream()
                .map(privilege -> privilege.grantee().value())
                .filter(role -> survey.role(role).isEmpty())
                .distinct()
                .toList();
        noteIf(
                !created.isEmpty(),
                "the roles %s are created for pg_default_privileges; declare that as [] to do without"
                        .formatted(created));
    }

    private void ofPooler() {
        var hasPooler = survey.primary().poolMode().isPresent();
        noteIf(
                hasPooler && !spec.settings().databases().isEmpty(),
                "the hosts' PgBouncer keeps running; pg_databases lists the databases for Matriarch's, and one that is dropped by hand is created again");
        noteIf(
                hasPooler
                        && survey.monitoringRole()
                                .filter(HostSurvey.Role::hasPassword)
                                .isPresent(),
                "declare pg_monitor_password before you turn on Matriarch's PgBouncer, which looks users up as dbuser_monitor");
    }

    private void ofReplication() {
        var primary = survey.primary();
        var role = spec.settings().databaseSettings().replicationRole().value();
        notes.add(
                survey.isStandbyCluster()
                        ? "the role %s needs pg_monitor and the functions for pg_rewind; grant them on the upstream"
                                .formatted(role)
                        : survey.keepsPassword(role)
                                ? "the role %s keeps its password, stored as SCRAM, and gets pg_monitor and the functions that pg_rewind needs"
                                        .formatted(role)
                                : "the replication role %s is created if it is missing, and gets a password"
                                        .formatted(role));
        noteIf(survey.monitoringRole().isEmpty(), "the monitoring role dbuser_monitor is created");
        noteIf(
                survey.isSynchronous(),
                "synchronous_standby_names becomes a quorum of %s; it is '%s' now"
                        .formatted(
                                spec.settings()
                                        .declared(NamedSetting.SYNC_NODE_COUNT)
                                        .orElse("half the standbys, rounded up"),
                                primary.setting("synchronous_standby_names")));
        noteIf(
                survey.isSynchronous()
                        && !List.of("on", "remote_apply")
                                .contains(primary.server().configured().getOrDefault("synchronous_commit", "on")),
                "synchronous_commit becomes on, which pg_rpo 0 requires");
        noteIf(
                primary.setting("ssl").equals("on")
                        && spec.settings()
                                .declared(NamedSetting.REPLICATION_SSLMODE)
                                .isEmpty(),
                "replication uses TLS without verification (sslmode=prefer); pg_tls: true verifies it after the adoption");
        noteIf(
                primary.setting("wal_log_hints").equals("off")
                        && primary.setting("data_checksums").equals("off"),
                "without wal_log_hints or data checksums, a former primary is cloned instead of rewound");
        noteIf(
                !survey.uncopiedLogicalSlots().isEmpty(),
                "the logical slots %s have no copy on some standby, so no slot, not even a permanent one, survives a failover until pg_slot_sync is true, which restarts each standby once and needs hot_standby_feedback"
                        .formatted(survey.uncopiedLogicalSlots()));
    }
}
