package io.matriarch.orchestrator.handover;

import io.matriarch.orchestrator.handover.HostSurvey.Patroni;
import io.matriarch.orchestrator.secret.SystemPasswords;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.postgres.SslMode;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/** Why running servers cannot be adopted as an inventory declares them, without a restart and without a change that clients would notice. */
final class AdoptionObstacles {

    private static final int OLDEST_VERSION = 14;
    private static final String LATER = "; adopt the cluster as it is, then change it with `matriarch apply`";
    private static final List<String> CHANGED_BY_RELOAD =
            List.of("primary_conninfo", "primary_slot_name", "synchronous_standby_names", "restart_after_crash");

    private final ClusterSpec spec;
    private final ClusterSurvey survey;
    private final List<String> found = new ArrayList<>();

    private AdoptionObstacles(ClusterSpec spec, ClusterSurvey survey) {
        this.spec = spec;
        this.survey = survey;
    }

    /** @param passwords those that the inventory declares, or that are in the secret store */
    static List<String> of(ClusterSpec spec, ClusterSurvey survey, SortedMap<String, Secret> passwords) {
        var obstacles = new AdoptionObstacles(spec, survey);
        obstacles.checkSettings(spec.settings());
        obstacles.checkReplicationRole(Optional.ofNullable(passwords.get(SystemPasswords.REPLICATOR)));
        survey.monitoringRole().ifPresent(obstacles::checkMonitoringRole);
        survey.patroni().ifPresent(obstacles::checkPatroni);
        survey.hosts()
                .forEach(host ->
                        obstacles.check(host, spec.instance(host.instance()).orElseThrow()));
        return obstacles.found.stream().distinct().toList();
    }

    private void refuseIf(boolean holds, String why) {
        if (holds) {
            found.add(why);
        }
    }

    private void checkSettings(ClusterSettings settings) {
        var version = survey.primary().majorVersion();
        refuseIf(
                version < OLDEST_VERSION,
                "PostgreSQL %d is not supported; the oldest version is %d".formatted(version, OLDEST_VERSION));
        settings.majorVersion()
                .ifPresent(declared -> refuseIf(
                        declared != version,
                        "pg_version is %d, but the servers run PostgreSQL %d".formatted(declared, version)));
        refuseIf(
                survey.isSynchronous() && settings.rpoBytes() > 0,
                "replication is synchronous, but pg_rpo is not 0" + LATER);
        refuseIf(
                !survey.isSynchronous() && !survey.isStandbyCluster() && settings.rpoBytes() == 0,
                "pg_rpo is 0, but replication is asynchronous" + LATER);
        refuseIf(
                settings.usesTls() || settings.usesHttps(),
                "pg_tls or patroni_ssl_enabled would replace certificates" + LATER);
        refuseIf(settings.sidecars().backups().isPresent(), "pgbackrest_enabled would replace archive_command" + LATER);
        refuseIf(
                settings.sidecars().virtualAddress().isPresent(),
                "pg_vip_enabled would move an address that may be in use" + LATER);
        refuseIf(settings.databaseSettings().origin().isPresent(), "pg_pitr is for new clusters only");
        refuseIf(
                settings.databaseSettings().upstream().isPresent() != survey.isStandbyCluster(),
                "the primary must have pg_upstream exactly if this is a standby cluster");
        settings.databaseSettings()
                .upstream()
                .filter(_ -> survey.isStandbyCluster())
                .ifPresent(upstream -> checkUpstream(upstream, settings));
    }

    private void checkUpstream(UpstreamSpec upstream, ClusterSettings settings) {
        var leader = survey.primary();
        var host = leader.upstream().orElseThrow();
        refuseIf(
                leader.usersFile("sslcert").isPresent(),
                "the leader shows its upstream a client certificate, which Matriarch cannot; let it in by password alone first");
        refuseIf(
                (!isName(host) && !host.equals(upstream.address().value()))
                        || !leader.server().upstreamPort().equals(Optional.of(upstream.port())),
                "pg_upstream is %s, but the leader streams from %s:%d%s"
                        .formatted(
                                upstream, host, leader.server().upstreamPort().orElse(0), LATER));
        refuseIf(
                !settings.declared(NamedSetting.UPSTREAM_SLOT).orElse("").equals(leader.setting("primary_slot_name")),
                "pg_upstream_slot must be '%s', the slot by which the leader streams"
                        .formatted(leader.setting("primary_slot_name")));
        refuseIf(
                !leader.server()
                        .user()
                        .equals(Optional.of(
                                settings.databaseSettings().replicationRole().value())),
                "a standby cluster cannot create a role: it must stream as pg_replication_username, which must not be a superuser");
    }

    private static boolean isName(String host) {
        return !host.matches("[0-9.]+|.*:.*");
    }

    private void checkReplicationRole(Optional<Secret> declared) {
        var name = spec.settings().databaseSettings().replicationRole().value();
        var inUse = Optional.ofNullable(survey.passwords(name).get(SystemPasswords.REPLICATOR));
        survey.role(name).ifPresent(role -> {
            refuseIf(
                    role.superuser(),
                    "the replication role %s is a superuser, which Matriarch would revoke; set pg_replication_username to a new role"
                            .formatted(name));
            refuseIf(
                    survey.keepsPassword(name) && inUse.isEmpty() && declared.isEmpty(),
                    "the password of the replication role %s was not found on the hosts; declare pg_replication_password, or set pg_replication_username to a new role"
                            .formatted(name));
        });
        refuseIf(
                inUse.isPresent() && declared.isPresent() && !inUse.equals(declared),
                "pg_replication_password differs from the password that the standbys use; remove it from the inventory");
    }

    private void checkMonitoringRole(HostSurvey.Role role) {
        var settings = spec.settings();
        if (settings.role(MetricsSpec.ROLE.name()).isPresent()) {
            return;
        }
        var logsIn =
                settings.sidecars().metrics().flatMap(MetricsSpec::postgresPort).isPresent()
                        || !settings.poolerAuthUsers().isEmpty();
        refuseIf(
                role.superuser(),
                "%s is a superuser, which Matriarch would revoke; declare it in pg_users".formatted(role.name()));
        refuseIf(
                logsIn && role.hasPassword(),
                "the exporter or PgBouncer would log in as the existing role %s; declare pg_monitor_password, or turn them off"
                        .formatted(role.name()));
    }

    private void checkPatroni(Patroni patroni) {
        var names = survey.hosts().stream()
                .flatMap(host -> host.patroni().map(Patroni::name).stream())
                .toList();
        patroni.members()
                .forEach(member -> refuseIf(
                        !names.contains(member),
                        "Patroni's member %s is not in the inventory, and could promote itself; add its host, or stop it"
                                .formatted(member)));
        refuseIf(patroni.localKeys().contains("citus"), "Citus clusters cannot be adopted");
    }

    private void check(HostSurvey host, InstanceSpec instance) {
        var before = found.size();
        var server = host.server();
        var settings = instance.settingsIn(spec.settings());
        found.addAll(host.problems());
        server.errors().forEach(error -> found.add("a reload would fail: " + error));
        refuseIf(
                !server.system().equals(survey.primary().server().system()),
                "its system identifier differs from the primary's");
        refuseIf(
                server.standby() && server.upstream().isEmpty(),
                "the standby is not streaming"
                        + (host.patroni()
                                        .filter(own ->
                                                own.tags().path("nostream").asBoolean())
                                        .isPresent()
                                ? "; remove its tag nostream until Matriarch has the backup repository"
                                : ""));
        refuseIf(
                host.equals(survey.primary()) && !instance.role().mayBePromoted(),
                "it is the primary, but its pg_role is never promoted");
        refuseIf(
                server.standby()
                        && host.isDelayed()
                                != instance.delay()
                                        .or(() -> settings.databaseSettings()
                                                .upstream()
                                                .flatMap(UpstreamSpec::delay)
                                                .filter(_ -> host.equals(survey.primary()) || host.isDelayed()))
                                        .isPresent(),
                "recovery_min_apply_delay is %s; pg_role must be delayed exactly if there is a delay"
                        .formatted(host.setting("recovery_min_apply_delay")));
        CHANGED_BY_RELOAD.forEach(name -> refuseIf(
                server.commandLine().contains(name),
                name + " is on PostgreSQL's command line, where no reload can change it"));
        checkSlotCapacity(host);
        checkReplication(host, settings);
        refuseIf(
                server.standby()
                        && settings.value(NamedSetting.SLOT_SYNC).orElseThrow()
                        && !survey.uncopiedLogicalSlots().isEmpty(),
                "copying the logical slots %s would restart the standby; set pg_slot_sync: false%s"
                        .formatted(survey.uncopiedLogicalSlots(), LATER));
        settings.parameters()
                .forEach((name, value) -> refuseIf(
                        Stream.of(
                                        survey.afterAdoption(name, host.setting(name)),
                                        server.configured().get(name))
                                .noneMatch(value::equalsIgnoreCase),
                        "pg_parameters.%s is '%s', but the server has '%s'%s"
                                .formatted(name, value, host.setting(name), LATER)));
        refuseIf(
                host.patroni().isPresent() != survey.patroni().isPresent(),
                "Patroni must run on all hosts or on none, as on the primary");
        host.patroni().ifPresent(patroni -> check(patroni, settings));
        refuseIf(
                host.setting("stats_temp_directory").endsWith(".pg_stat_tmp"),
                "stats_temp_directory is gone after a boot, or when Patroni stops; reset that parameter first");
        found.subList(before, found.size()).replaceAll(why -> host.address() + ": " + why);
    }

    private void checkReplication(HostSurvey host, ClusterSettings settings) {
        var awaited = host.setting(ClusterSurvey.AWAITED_SLOTS);
        var renamed = survey.afterAdoption(ClusterSurvey.AWAITED_SLOTS, awaited);
        refuseIf(
                !renamed.equals(awaited)
                        && !(renamed.equals(settings.parameters().get(ClusterSurvey.AWAITED_SLOTS))
                                && awaited.equals(host.server().configured().get(ClusterSurvey.AWAITED_SLOTS))),
                "synchronized_standby_slots names slots that the adoption replaces; declare it as '%s' in pg_parameters, and do not set it by ALTER SYSTEM"
                        .formatted(renamed));
        var mode = host.equals(survey.primary()) ? NamedSetting.UPSTREAM_SSLMODE : NamedSetting.REPLICATION_SSLMODE;
        refuseIf(
                settings.value(mode).equals(Optional.of(SslMode.VERIFY_FULL))
                        && host.server()
                                .upstream()
                                .filter(AdoptionObstacles::isName)
                                .isPresent(),
                "it verifies its upstream by host name, and Matriarch connects by address; set %s: verify-ca"
                        .formatted(mode.key()));
        refuseIf(
                settings.declared(NamedSetting.REPLICATION_SSLMODE).isPresent()
                        && !host.setting("ssl").equals("on"),
                "pg_replication_sslmode requires ssl = on");
    }

    /** The new slots exist beside the old ones for a while, and a promotion takes one more. */
    private void checkSlotCapacity(HostSurvey host) {
        var present = Stream.of(host, survey.primary())
                .flatMap(one -> one.server().slots().stream().map(HostSurvey.Slot::name));
        var ours = survey.hosts().stream().map(other -> other.instance().slotName());
        var needed = Stream.concat(present, ours).distinct().count();
        var limit = Integer.parseInt(host.setting("max_replication_slots"));
        refuseIf(limit < needed, "max_replication_slots is %d, and the adoption needs %d".formatted(limit, needed));
    }

    private void check(Patroni patroni, ClusterSettings settings) {
        found.addAll(patroni.problems());
        refuseIf(
                patroni.restPort() != spec.settings().restPort(),
                "patroni_port is %d, but Patroni listens on %d"
                        .formatted(spec.settings().restPort(), patroni.restPort()));
        refuseIf(
                patroni.https() != settings.servesHttps(),
                "health checks would fail: patroni_certfile and patroni_keyfile must be Patroni's restapi.certfile and restapi.keyfile");
    }
}
