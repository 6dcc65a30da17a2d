package io.matriarch.agent.config;

import io.matriarch.agent.postgres.MemberSettings;
import io.matriarch.agent.postgres.PostgresServer.CatchUp;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.FixedParameters;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.DefaultParameters;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.spec.Units;
import io.matriarch.protocol.state.SitePair;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Renders postgresql.conf from a server's settings. It is rewritten before every start, because a clone and a rewind
 * copy the upstream's file.
 *
 * @param sockets directory of the unix socket
 * @param passwordFile libpq's password file for the replication role
 * @param standbyNames synchronous_standby_names
 * @param parameters the declared parameters that the server accepts
 * @param archiveCommand empty if the cluster has no backups
 * @param delay the replay delay of a delayed standby
 * @param certificate the self-signed certificate, once it exists
 * @param restoreCommand empty if the cluster has no backups
 * @param inherited the parameters that an adopted server had; they replace Matriarch's, except those that failover
 *     depends on
 */
public record Configuration(
        ServerSettings settings,
        Parameters parameters,
        Path sockets,
        Path passwordFile,
        String standbyNames,
        Optional<String> archiveCommand,
        Optional<Duration> delay,
        Optional<SelfSignedCertificate.Pair> certificate,
        Optional<String> restoreCommand,
        Optional<SortedMap<String, String>> inherited,
        boolean poolerRenamesStatements) {

    /** No commit waits for a standby. */
    public static final String NO_STANDBYS = "";

    /**
     * Blocks every commit, because no standby has this name. A standby gets this value so that after a promotion it
     * acknowledges nothing until its synchronous standbys are set. It is set early because the checkpointer has to have
     * read it by then.
     */
    public static final String BLOCK_ALL_COMMITS = "ANY 1 (\"nobody\")";

    /** synchronous_standby_names for these standbys in this epoch. */
    public static String standbyNamesFor(Epoch epoch, StandbySet standbys) {
        return standbys.isEmpty()
                ? NO_STANDBYS
                : standbys.standbys().stream()
                        .map(id -> '"' + StandbyName.of(id, Optional.of(epoch)) + '"')
                        .collect(Collectors.joining(", ", "ANY " + standbys.acknowledgements() + " (", ")"));
    }

    /** The role of the agent. */
    public static final String SUPERUSER = "postgres";

    private static final String DELAY = "recovery_min_apply_delay";

    /** A custom parameter by which the server shows which declaration it has loaded. */
    static final String MARK = "matriarch.parameters";

    private static final Pattern LINE = Pattern.compile("([a-z0-9_$.]+) = ('.*')", Pattern.DOTALL);

    private static final String UPSTREAM_MARK = "# standby of ";
    private static final String AS_PRIMARY = " primary";
    private static final String STANDBY_NAMES_LINE = "synchronous_standby_names = ";
    /** The values of synchronous_commit with which an acknowledged commit is on a standby's disk. */
    private static final List<String> DURABLE = List.of("on", "remote_apply", "true", "yes", "1");

    private static final String DURABLE_MARK = "# synchronous_commit cannot be lowered.";

    private static final int MIN_SLOTS = 16;

    /** Each side of a member's stream pings after half of this, so a stall of 5 s on the other side ends no stream. */
    private static final String STREAM_TIMEOUT = "12s";

    private static final String SENDER_OPTION = " options=-cwal_sender_timeout=" + STREAM_TIMEOUT;

    /** The declared parameters that are ignored, because Matriarch manages them or their names are invalid. */
    public List<String> ignoredParameters() {
        return settings.cluster().parameters().keySet().stream()
                .filter(name -> FixedParameters.contains(name) || !isSettingName(name))
                .toList();
    }

    /** The declared parameters that are not ignored, by their names in lower case. */
    public static SortedMap<String, String> applicable(SortedMap<String, String> declared) {
        var taken = new TreeMap<String, String>();
        declared.forEach((name, value) -> {
            if (!FixedParameters.contains(name) && isSettingName(name)) {
                taken.put(name.toLowerCase(Locale.ROOT), value);
            }
        });
        return taken;
    }

    private static boolean isSettingName(String name) {
        return name.matches("[A-Za-z_][A-Za-z0-9_$]*(\\.[A-Za-z_][A-Za-z0-9_$]*)*");
    }

    /** The role that a server is started in. */
    public sealed interface StartAs {
        /** A primary that stays on its timeline. */
        record Primary() implements StartAs {}

        /** The target of pg_rewind. Its crash recovery removes no WAL, and pg_rewind may fetch WAL from the archive. */
        record RewindTarget() implements StartAs {}

        /** A standby that replays all its WAL, and then becomes a primary on a new timeline. */
        record PromotedAtStart() implements StartAs {}

        /**
         * @param isUrgent whether clients may be waiting for it to stream. The first segment of the new primary's
         *     timeline is then not filled with zeros, which takes tens of milliseconds. This is only temporary, because
         *     without preallocation a full disk crashes the server
         */
        record Standby(Upstream upstream, boolean isUrgent) implements StartAs {
            public Standby(Upstream upstream) {
                this(upstream, false);
            }
        }

        /** A standby without an upstream, because it is about to be promoted. */
        record DetachedStandby() implements StartAs {}
    }

    /** The upstream in a rendered postgresql.conf. */
    public static Optional<Upstream> upstreamIn(String rendered) {
        return rendered.lines()
                .filter(line -> line.startsWith(UPSTREAM_MARK))
                .map(line -> line.substring(UPSTREAM_MARK.length()))
                .flatMap(mark -> mark.endsWith(AS_PRIMARY)
                        ? upstream(mark.substring(0, mark.length() - AS_PRIMARY.length()))
                                .map(Upstream::asPrimary)
                        : upstream(mark))
                .findFirst();
    }

    /** The line that {@link #upstreamIn} reads. */
    public static String mark(Upstream upstream) {
        return UPSTREAM_MARK + upstream.instance() + " " + upstream.address() + " " + upstream.port()
                + upstream.epoch().map(epoch -> " " + epoch).orElse("")
                + (upstream.onlyAsPrimary() ? AS_PRIMARY : "");
    }

    private static Stream<Upstream> upstream(String mark) {
        var words = mark.split(" ", -1);
        return words.length == 3 || words.length == 4
                ? Stream.of(new Upstream(
                        words[0],
                        new NodeAddress(words[1]),
                        Integer.parseInt(words[2]),
                        words.length == 4 ? Optional.of(new Epoch(Long.parseLong(words[3]))) : Optional.empty()))
                : Stream.empty();
    }

    /** synchronous_standby_names in a rendered postgresql.conf. */
    public static String standbyNamesIn(String rendered) {
        return rendered.lines()
                .filter(line -> line.startsWith(STANDBY_NAMES_LINE))
                .map(line -> line.substring(STANDBY_NAMES_LINE.length() + 1, line.length() - 1))
                .findFirst()
                .orElse(NO_STANDBYS);
    }

    /** That postgresql.conf with another synchronous_standby_names. */
    public static String withStandbyNames(String rendered, String standbyNames) {
        return standbyNamesIn(rendered).equals(standbyNames)
                ? rendered
                : rendered.lines()
                                .filter(line -> !line.startsWith(STANDBY_NAMES_LINE))
                                .collect(Collectors.joining("\n", "", "\n"))
                        + STANDBY_NAMES_LINE + Quoting.setting(standbyNames) + "\n";
    }

    /** Whether synchronous_commit has to stay on, by the postgresql.conf that was rendered. An earlier release wrote no mark. */
    public static boolean isDurableIn(String rendered) {
        return rendered.lines().anyMatch(DURABLE_MARK::equals)
                || !standbyNamesIn(rendered).equals(NO_STANDBYS);
    }

    /** Whether a rendered postgresql.conf has a replay delay. */
    public static boolean isDelayedIn(String rendered) {
        return valuesIn(rendered).containsKey(DELAY);
    }

    /** All parameters of a rendered postgresql.conf. */
    public static SortedMap<String, String> valuesIn(String rendered) {
        var values = new TreeMap<String, String>();
        rendered.lines()
                .map(LINE::matcher)
                .filter(Matcher::matches)
                .forEach(line -> values.put(line.group(1), Quoting.settingValue(line.group(2))));
        return values;
    }

    /**
     * The parameters that a standby holds at its primary's value: the declared value is lower, the primary does not
     * have it yet, and the standby would not start with it.
     */
    public SortedMap<String, String> held(StartAs role) {
        var held = new TreeMap<String, String>();
        minimums(role).forEach((name, minimums) -> {
            var declared = parameters.values().getOrDefault(name, defaults().getOrDefault(name, "0"));
            if (declared.matches("\\d{1,9}") && Integer.parseInt(declared) < minimums) {
                held.put(name, minimums.toString());
            }
        });
        return held;
    }

    /** The primary's values that a server needs in this role. */
    public Map<String, Integer> minimums(StartAs role) {
        return role instanceof StartAs.Primary || role instanceof StartAs.RewindTarget
                ? Map.of()
                : parameters.minimums();
    }

    /** The text of postgresql.conf. */
    public String render(StartAs role) {
        var lines = new ArrayList<String>();
        lines.add("# Written by Matriarch before every start; changes made here are lost.");
        if (role instanceof StartAs.Standby(var upstream, var _)) {
            lines.add(mark(upstream));
        }
        lines.add("# Declare pg_parameters in the inventory, or use ALTER SYSTEM for what is not decided here.");
        var values = new TreeMap<String, String>(defaults());
        if (!(role instanceof StartAs.Primary || role instanceof StartAs.PromotedAtStart)) {
            ofStandbys().forEach(values::putIfAbsent);
        }
        values.putAll(parameters.values());
        values.putAll(held(role));
        values.putAll(managed());
        // A rollout waits until the mark is the declared one.
        values.put(MARK, parameters.mark() + (tls().isChanging(role) ? " pending" : ""));
        if (role instanceof StartAs.DetachedStandby) {
            // An inherited one would go on fetching the old primary's WAL.
            values.remove("restore_command");
        }
        values.putAll(recovery(role));
        SynchronizedSlots.adjust(values, settings);
        if (settings.cluster().rpoBytes() == 0 || !standbyNames.equals(NO_STANDBYS)) {
            lines.add(DURABLE_MARK);
            if (!DURABLE.contains(
                    values.getOrDefault("synchronous_commit", "on").toLowerCase(Locale.ROOT))) {
                values.put("synchronous_commit", "on");
            }
        }
        values.forEach((name, value) -> lines.add(name + " = " + Quoting.setting(value)));
        return String.join("\n", lines) + "\n";
    }

    /** Defaults for the WAL receiver. On a primary they would bind the workers of subscriptions. */
    private Map<String, String> ofStandbys() {
        var values = new TreeMap<String, String>();
        values.put("wal_receiver_status_interval", "1s");
        // Not less: each attempt to connect starts a process, just when a failover needs the processor.
        values.put("wal_retrieve_retry_interval", "200ms");
        if (inherited.isEmpty()) {
            values.put("wal_receiver_timeout", STREAM_TIMEOUT);
        }
        return values;
    }

    /** A standby asks for its own WAL sender's timeout, so that consumers and pg_basebackup keep the server's. */
    private String senderTimeout(Upstream upstream) {
        var isOurs = MemberSettings.isMember(settings, upstream) || MemberSettings.isOtherSite(settings, upstream);
        return isOurs && inherited.isEmpty() && !parameters.values().containsKey("wal_sender_timeout")
                ? SENDER_OPTION
                : "";
    }

    /** That postgresql.conf without the option that would override what ALTER SYSTEM has set. */
    public static String respecting(List<String> altered, String rendered) {
        return altered.contains("wal_sender_timeout") ? rendered.replace(SENDER_OPTION, "") : rendered;
    }

    /** The defaults, which declared parameters override. */
    private Map<String, String> defaults() {
        var slots = Math.max(MIN_SLOTS, 2 * settings.members().size() + 8);
        var values = new TreeMap<String, String>();
        values.put("shared_buffers", "128MB");
        values.put("max_connections", "100");
        values.put("max_wal_senders", Integer.toString(Math.max(24, slots)));
        values.put("max_replication_slots", Integer.toString(slots));
        values.put("max_worker_processes", "16");
        values.put("max_prepared_transactions", "0");
        values.put("max_locks_per_transaction", "64");
        values.put("wal_keep_size", "256MB");
        values.put("max_slot_wal_keep_size", "4GB");
        values.put("hot_standby_feedback", "on");
        certificate.ifPresent(pair -> {
            values.put("ssl", isEncryptionWanted() ? "on" : "off");
            values.put("ssl_cert_file", pair.certificate().toString());
            values.put("ssl_key_file", pair.key().toString());
        });
        values.putAll(tls().defaults());
        // The probes span 35 s, and a lost client's session ends after 45 s.
        values.put("tcp_keepalives_idle", "5");
        values.put("tcp_keepalives_interval", "5");
        values.put("tcp_keepalives_count", "8");
        values.put("log_line_prefix", "%m [%p] %q%u@%d ");
        values.put("log_destination", "stderr");
        values.put("logging_collector", "off");
        values.put("log_checkpoints", "on");
        values.put("log_lock_waits", "on");
        values.put("lc_messages", "C");
        values.put("default_text_search_config", "pg_catalog.english");
        if (parameters.values().getOrDefault(DefaultParameters.PRELOADED, "").contains("pg_cron")
                && !parameters.values().containsKey("cron.host")) {
            // Otherwise each job logs in at localhost, where nothing listens, and without a password.
            values.put("cron.use_background_workers", "on");
        }
        values.putAll(parameters.hostDefaults());
        inherited.ifPresent(before -> {
            values.clear();
            values.putAll(before);
            values.putAll(tls().defaults());
        });
        settings.cluster()
                .sidecars()
                .backups()
                .map(BackupSpec::archiveTimeout)
                .filter(Duration::isPositive)
                .ifPresent(limit -> values.put(
                        "archive_timeout", archiveTimeout(limit, values.getOrDefault("archive_timeout", "0"))));
        return values;
    }

    /** A tenth of the limit is left for the push. An adopted server keeps a shorter timeout. */
    public static String archiveTimeout(Duration limit, String inherited) {
        var seconds = Math.max(1, limit.toSeconds() * 9 / 10);
        return Units.duration(inherited)
                        .or(() -> Units.duration(inherited + "s"))
                        .map(Duration::toSeconds)
                        .filter(own -> own > 0 && own < seconds)
                        .orElse(seconds)
                + "s";
    }

    /**
     * Whether an access rule demands TLS, or a certificate is declared. Otherwise it stays off: clients use TLS
     * wherever it is offered, and when all reconnect after a failover they would wait for each other's handshakes.
     */
    private boolean isEncryptionWanted() {
        return parameters.values().containsKey("ssl_cert_file")
                || settings.cluster().databaseSettings().access().stream()
                        .flatMap(access -> access.rules().stream())
                        .flatMap(rule -> rule.lines().stream())
                        .anyMatch(line -> line.type().equals("hostssl"));
    }

    private Map<String, String> managed() {
        var values = new TreeMap<String, String>();
        values.putAll(tls().mark());
        SiteAdvertisement.of(settings)
                .ifPresent(advert -> values.put(
                        SiteAdvertisement.PARAMETER,
                        advert.withTraits(settings, poolerRenamesStatements).text()));
        values.put("cluster_name", settings.instance().value());
        values.put(
                "listen_addresses",
                settings.cluster()
                        .sidecars()
                        .listenAddresses(
                                settings.address(),
                                settings.members().stream().map(Member::address).toList()));
        values.put("port", Integer.toString(settings.cluster().port()));
        values.put("unix_socket_directories", sockets.toString());
        values.put("wal_level", "logical");
        values.put("wal_log_hints", "on");
        values.put("hot_standby", "on");
        values.put(
                "password_encryption",
                settings.cluster().value(NamedSetting.PASSWORD_METHOD).orElseThrow());
        values.put("synchronous_standby_names", standbyNames);

        // The agent, not the postmaster, decides what follows a crash, because promoting a standby may be faster.
        values.put("restart_after_crash", "off");
        values.put("recovery_target_timeline", "latest");
        inherited.ifPresent(before -> keep(before, values));
        // On standbys too, which archive nothing: the mode cannot be changed when one is promoted.
        archiveCommand.ifPresent(command -> {
            values.put("archive_mode", "on");
            values.put("archive_command", command);
        });
        return values;
    }

    /** An adopted server keeps what only a restart would change, and how it stores passwords. */
    private void keep(SortedMap<String, String> before, Map<String, String> managed) {
        managed.keySet().removeAll(List.of("wal_level", "wal_log_hints", "password_encryption"));
        // A clone has inherited none of these three.
        if (before.containsKey("unix_socket_directories")) {
            managed.keySet().removeAll(List.of("cluster_name", "unix_socket_directories"));
            var around = settings.cluster().sidecars();
            if (around.listen().isEmpty() && !around.listensOnVirtualIp()) {
                managed.remove("listen_addresses");
            }
        }
    }

    private Map<String, String> recovery(StartAs role) {
        var values = new TreeMap<String, String>();
        switch (role) {
            case StartAs.Primary() -> {}
            case StartAs.RewindTarget() -> {
                values.put("wal_keep_size", Integer.MAX_VALUE + "MB");
                // ALTER SYSTEM can override that. A recycled segment would then change under its hard link.
                values.put("wal_recycle", "off");
                restoreCommand.ifPresent(command -> values.put("restore_command", command));
            }
            case StartAs.DetachedStandby() -> addDelay(values);
            // Recovery from an archive that has nothing ends where the local WAL ends, and on a new timeline.
            case StartAs.PromotedAtStart() -> values.put("restore_command", "/bin/false");
            case StartAs.Standby _
            when MemberSettings.isNostream(settings) -> {
                restoreCommand.ifPresent(command -> values.put("restore_command", command));
                // A long interval, because each attempt starts pgBackRest.
                values.put(
                        "wal_retrieve_retry_interval",
                        parameters.values().getOrDefault("wal_retrieve_retry_interval", "5s"));
                addDelay(values);
            }
            case StartAs.Standby(var upstream, var isUrgent) -> {
                if (upstream.catchUp() == CatchUp.RESTORE_FROM_ARCHIVE) {
                    restoreCommand.ifPresent(command -> values.put("restore_command", command));
                }
                if (isUrgent) {
                    values.put("wal_init_zero", "off");
                }
                values.put(
                        "primary_conninfo",
                        connection(
                                        upstream,
                                        StandbyName.of(
                                                MemberSettings.isOtherSite(settings, upstream)
                                                        ? SitePair.LINK
                                                        : settings.instance(),
                                                upstream.epoch()))
                                + senderTimeout(upstream)
                                + " dbname=postgres"
                                + (upstream.onlyAsPrimary() ? " target_session_attrs=primary" : ""));
                if (MemberSettings.isOtherSite(settings, upstream)) {
                    // Without a slot, the feedback for copies of logical slots would hold back vacuum in all tables.
                    values.put("wal_receiver_create_temp_slot", "on");
                }
                if (MemberSettings.isMember(settings, upstream)) {
                    values.put("primary_slot_name", settings.instance().slotName());
                } else {
                    settings.cluster()
                            .value(NamedSetting.UPSTREAM_SLOT)
                            .ifPresent(slot -> values.put("primary_slot_name", slot));
                }
                addDelay(values);
            }
        }
        return values;
    }

    /** A delayed standby sends no feedback, which would make its primary keep dead rows for as long as the delay. */
    private void addDelay(Map<String, String> values) {
        delay.ifPresent(late -> {
            values.put(DELAY, late.toMillis() + "ms");
            values.put("hot_standby_feedback", "off");
        });
    }

    /**
     * The connection string for cloning or rewinding from another member. The password is in a file, and the
     * application name is never that of a synchronous standby.
     */
    public String connectionTo(Upstream upstream) {
        return connection(
                settings,
                passwordFileOfPrograms(passwordFile),
                inherited.isPresent(),
                upstream,
                settings.instance().value());
    }

    private String connection(Upstream upstream, String name) {
        return connection(settings, passwordFile, inherited.isPresent(), upstream, name);
    }

    /** For libpq, as the replication role. {@code name} is the session's application_name. */
    public static String connection(
            ServerSettings settings, Path passwordFile, boolean isAdopted, Upstream upstream, String name) {
        var tls = new ServerTls(settings, Objects.requireNonNull(passwordFile.getParent()));
        var values = new ArrayList<String>();
        values.add("host=" + Quoting.connectionValue(upstream.address().value()));
        values.add("port=" + upstream.port());
        values.add("user="
                + Quoting.connectionValue(
                        settings.cluster().databaseSettings().replicationRole().value()));
        values.add("passfile=" + Quoting.connectionValue(passwordFile.toString()));
        values.add("application_name=" + Quoting.connectionValue(name));
        values.add("connect_timeout=3 keepalives=1 keepalives_idle=3 keepalives_interval=2 keepalives_count=3");
        values.add("tcp_user_timeout=8000 gssencmode=disable");
        // An adopted cluster may have certificates of its own.
        values.add(
                isAdopted
                                && settings.tls().isEmpty()
                                && MemberSettings.isMember(settings, upstream)
                                && !tls.towards(upstream).mode().isEncrypted()
                        ? "sslmode=prefer"
                        : tls.conninfo(upstream));
        return String.join(" ", values);
    }

    public ServerTls tls() {
        return new ServerTls(settings, Objects.requireNonNull(passwordFile.getParent()));
    }

    /** Libpq's password file. */
    public static String passwordFileText(RoleName role, Secret password) {
        return "*:*:*:" + Quoting.passwordField(role.value()) + ":" + Quoting.passwordField(password.value()) + "\n";
    }

    /** The password file of pg_basebackup, pg_rewind and pg_receivewal. Unlike the WAL receiver's, it is never emptied. */
    public static Path passwordFileOfPrograms(Path file) {
        return file.resolveSibling(file.getFileName() + "-programs");
    }
}
