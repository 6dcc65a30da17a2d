package io.matriarch.agent.installation;

import io.matriarch.agent.access.AcceptedRules;
import io.matriarch.agent.access.AccessRules;
import io.matriarch.agent.backup.BackrestFiles;
import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.config.Configuration.StartAs;
import io.matriarch.agent.config.InheritedConfiguration;
import io.matriarch.agent.config.LdapPasswordFile;
import io.matriarch.agent.config.PoolerVersion;
import io.matriarch.agent.config.SelfSignedCertificate;
import io.matriarch.agent.config.ServerTls;
import io.matriarch.agent.directory.DataLayout;
import io.matriarch.agent.directory.OwnerId;
import io.matriarch.agent.disk.DiskOverrides;
import io.matriarch.agent.parameter.AutoConfiguration;
import io.matriarch.agent.parameter.DeclaredParameters;
import io.matriarch.agent.postgres.MemberSettings;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.slot.ConsumerHold;
import io.matriarch.agent.sql.ReplicationLogin;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.system.Waiting;
import io.matriarch.agent.upgrade.UpgradeSettings;
import io.matriarch.agent.wal.DiscardedWalFile;
import io.matriarch.agent.wal.HistoryFiles;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.state.SitePair;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server's directories and configuration files on the disk. On a primary {@link #setStandbyNames} runs beside a reconfiguration, so the methods that
 * those two call to write files are synchronized.
 */
public final class Installation {

    private static final Logger LOG = LoggerFactory.getLogger(Installation.class);

    /**
     * A server's role according to its files.
     *
     * @param timeline of a primary, if it can be determined
     */
    public record Role(ServerRole role, Optional<Timeline> timeline) {}

    private static final Duration EDITOR_SETTLE_TIME = Duration.ofMillis(30);

    private final Home home;
    private final OsAccount account;
    private final ServerFiles files;
    private final BackrestFiles backrest;
    private final DeclaredParameters parameters;
    private final SelfSignedCertificate certificate;
    private final AutoConfiguration altered;
    private final ReplicationLogin login;
    private final CheckpointerProof checkpointer = new CheckpointerProof();
    private volatile Optional<String> setInPause = Optional.empty();
    private volatile ConsumerHold hold = ConsumerHold.NONE;
    private volatile Optional<PoolerVersion> pooler = Optional.empty();

    public Installation(
            Home home, OsAccount account, ServerFiles files, ProgramRunner commands, DeclaredParameters parameters) {
        this.home = home;
        this.account = account;
        this.files = files;
        this.parameters = parameters;
        backrest = new BackrestFiles(home);
        certificate = new SelfSignedCertificate(home, commands, files);
        altered = new AutoConfiguration(home.data(), files);
        login = new ReplicationLogin(passwordFile(), files);
    }

    public ReplicationLogin login() {
        return login;
    }

    public CheckpointerProof checkpointer() {
        return checkpointer;
    }

    Path passwordFile() {
        return home.secrets().resolve("pgpass");
    }

    public Path log() {
        return home.logs().resolve("postgresql.log");
    }

    public Configuration configuration(ServerSettings settings) throws IOException {
        return configuration(settings, standbyNames(), isDelayed());
    }

    private Configuration configuration(ServerSettings settings, String standbyNames, boolean delays)
            throws IOException {
        return new Configuration(
                settings,
                parameters.of(settings),
                files.socketDirectory(home.sockets(), settings.cluster().port()),
                passwordFile(),
                standbyNames,
                settings.cluster().sidecars().backups().map(_ -> backrest.archiveCommand(settings)),
                MemberSettings.delay(settings).filter(_ -> delays),
                certificate.files(),
                settings.cluster().sidecars().backups().map(_ -> backrest.restoreCommand(settings)),
                inheritedParameters(),
                SitePair.isIn(settings.cluster()) && poolerRenamesStatements());
    }

    /** The version is cached, because the configuration is also written while clients wait for a promotion. */
    private boolean poolerRenamesStatements() {
        var version = pooler.or(() -> PoolerVersion.installed(new ProgramRunner(account, Path.of("/"))));
        pooler = version;
        return version.filter(PoolerVersion::tracksPreparedStatements).isPresent();
    }

    /** Inherited parameters replace all defaults, so they have to include those that a major upgrade has added. */
    private Optional<SortedMap<String, String>> inheritedParameters() throws IOException {
        var inherited = InheritedConfiguration.of(home);
        if (inherited.isEmpty()) {
            return Optional.empty();
        }
        var values = UpgradeSettings.storedIn(home.data());
        values.putAll(inherited.get().parameters());
        return Optional.of(values);
    }

    /**
     * A standby's delay begins when it first streams, and then survives restarts. PostgreSQL requests WAL only after
     * replaying all that it has, so a clone that was delayed from the start would not stream until the delay had
     * passed.
     */
    private boolean isDelayed() throws IOException {
        var file = home.data().resolve("postgresql.conf");
        return Files.exists(file) && Configuration.isDelayedIn(Files.readString(file));
    }

    /** The value of synchronous_standby_names in postgresql.conf. */
    public String standbyNames() throws IOException {
        var file = home.data().resolve("postgresql.conf");
        return Files.exists(file) ? Configuration.standbyNamesIn(Files.readString(file)) : Configuration.NO_STANDBYS;
    }

    /** Creates the directories, certificates and password file outside the data directory. */
    public void prepare(ServerSettings settings) throws IOException {
        installCertificate(settings);
        login.writeFile(settings);
    }

    /** Writes the certificates that TLS clients are shown. */
    public void ensureCertificates(ServerSettings settings) throws IOException {
        installCertificate(settings);
        certificate.createIfMissing(settings);
    }

    /** The issued certificate, and the roots that other members are verified with. */
    public synchronized void installCertificate(ServerSettings settings) throws IOException {
        directories();
        new ServerTls(settings, home.secrets()).write(files);
    }

    private void directories() throws IOException {
        files.directory(home.directory());
        files.directory(home.logs());
        files.directory(home.secrets());
    }

    /**
     * Writes all of Matriarch's files in the data directory, for a start in this role. A primary keeps its
     * synchronous_standby_names. A standby of a primary in quorum mode gets a value that blocks all commits.
     */
    public void configure(ServerSettings settings, StartAs role) throws IOException {
        var standbyNames = role instanceof StartAs.Standby(var upstream, var _)
                ? upstream.epoch().isPresent() ? Configuration.BLOCK_ALL_COMMITS : Configuration.NO_STANDBYS
                : standbyNames();
        configure(settings, role, standbyNames);
    }

    /** The same, with this synchronous_standby_names. */
    public void configure(ServerSettings settings, StartAs role, String standbyNames) throws IOException {
        configure(settings, role, standbyNames, isDelayed());
    }

    /** Changes synchronous_standby_names. The settings are read under the lock, so that newer ones are never overwritten. */
    synchronized void setStandbyNames(String standbyNames, Supplier<ServerSettings> settings) throws IOException {
        configure(settings.get(), configuredRole(), standbyNames);
    }

    /** Changes synchronous_standby_names and keeps what an operator has edited. Fails while an editor is writing the file. */
    synchronized void setStandbyNamesInPause(String standbyNames, Waiting waiting) throws IOException {
        var file = home.data().resolve("postgresql.conf");
        var text = readSettled(file, waiting);
        checkpointer.configured(standbyNames);
        setInPause = Optional.of(standbyNames);
        files.update(file, hold.filledIn(Configuration.withStandbyNames(text, standbyNames)));
    }

    /** Changes the standbys that logical consumers wait for. Returns whether the server has to reload. */
    public boolean holdConsumers(ConsumerHold next, Waiting waiting) throws IOException {
        hold = next;
        var file = home.data().resolve("postgresql.conf");
        var found = ServerFiles.text(file);
        // A standby's file is written without the lock, and gets the list with its promotion.
        if (isStandby() || next.filledIn(found).equals(found)) {
            return false;
        }
        synchronized (this) {
            files.update(file, next.filledIn(readSettled(file, waiting)));
        }
        return true;
    }

    public boolean holdsConsumers() throws IOException {
        return !alterations().overridden().contains(ConsumerHold.PARAMETER)
                && ConsumerHold.isIn(ServerFiles.text(home.data().resolve("postgresql.conf")));
    }

    /** An editor may save a copy from before {@link #setStandbyNamesInPause}. Returns whether the server has to read its configuration. */
    public synchronized boolean restoreStandbyNames(Waiting waiting) throws IOException {
        var wanted = setInPause;
        if (wanted.isEmpty() || wanted.get().equals(standbyNames())) {
            return false;
        }
        setStandbyNamesInPause(wanted.get(), waiting);
        return true;
    }

    /** An editor truncates the file before it writes, so the text has to be the same at two readings. */
    static String readSettled(Path file, Waiting waiting) throws IOException {
        var text = Files.readString(file);
        waiting.until(waiting.deadline(EDITOR_SETTLE_TIME), EDITOR_SETTLE_TIME, () -> false);
        if (text.isEmpty() || !text.equals(Files.readString(file))) {
            throw new IOException(file + " is being written");
        }
        return text;
    }

    /** A pause has begun or ended. */
    public void forgetPause() {
        setInPause = Optional.empty();
    }

    /** Changes the settings, and keeps the role and synchronous_standby_names. */
    public synchronized void reconfigure(ServerSettings settings) throws IOException {
        configure(settings, configuredRole(), standbyNames());
    }

    /** Removes the delay until the standby next begins to stream. */
    public void endDelay(ServerSettings settings) throws IOException {
        configure(settings, configuredRole(), standbyNames(), false);
    }

    /** Called when a standby streams: from now on it replays with its declared delay. */
    public void beginDelay(ServerSettings settings) throws IOException {
        if (MemberSettings.delay(settings).isPresent() && isStandby() && !isDelayed()) {
            configure(settings, configuredRole(), standbyNames(), true);
        }
    }

    private void configure(ServerSettings settings, StartAs role, String standbyNames, boolean delays)
            throws IOException {
        ensureCertificates(settings);
        new OwnerId(home, files).repeatInData(settings.instance().cluster());
        var configuration = configuration(settings, standbyNames, delays);
        // libpq reads the file at every connection, so even a WAL receiver that is just starting cannot log in.
        if (role instanceof StartAs.DetachedStandby) {
            login.emptyFile();
        } else {
            login.writeFile(settings);
        }
        configureBackups(settings, configuration.sockets());
        var ignored = configuration.ignoredParameters();
        if (!ignored.isEmpty()) {
            LOG.warn(
                    "ignoring pg_parameters that Matriarch manages or that are not valid parameter names: {}", ignored);
        }
        var rules = AccessRules.of(
                settings, account.name(), role instanceof StartAs.Primary || role instanceof StartAs.PromotedAtStart);
        checkpointer.configured(standbyNames);
        var major = DataLayout.majorVersion(home.data()).orElse(0);
        var rendered = ConsumerHold.addTo(
                Configuration.respecting(alterations().overridden(), configuration.render(role)),
                settings.cluster(),
                major);
        var text = hold.filledIn(rendered) + DiscardedWalFile.include(home) + DiskOverrides.include(home, role);
        if (delays) {
            // Only this file says that the delay has begun. No promotion waits for it.
            files.update(home.data().resolve("postgresql.conf"), text);
        } else {
            files.updateWithoutSync(home.data().resolve("postgresql.conf"), text);
        }
        parameters.setHeld(List.copyOf(configuration.held(role).keySet()));
        LdapPasswordFile.write(home.data(), files, settings);
        files.updateWithoutSync(access(), hbaText(rules.inForce(AcceptedRules.of(home)), settings));
        files.updateWithoutSync(
                home.data().resolve("pg_ident.conf"),
                rules.identText(OsAccount.ofThisProcess().name())
                        + InheritedConfiguration.of(home)
                                .map(InheritedConfiguration::identText)
                                .orElse(""));
        // The adopted settings of a cluster that was released before may still name the key file.
        if (configuration.inherited().isEmpty()) {
            configuration.tls().deleteUnusedKey();
        }
        altered.clean(configuration.minimums(role));
        signal("standby.signal", role instanceof StartAs.Standby || role instanceof StartAs.DetachedStandby);
        signal("recovery.signal", role instanceof StartAs.PromotedAtStart);
    }

    /** Undoes ALTER SYSTEM of parameters that Matriarch manages. Returns whether a running server has to reload. */
    public boolean undoAlterSystem() throws IOException {
        return altered.cleanWhileRunning();
    }

    public void forgetUndoneAlterations() {
        altered.forgetRemoved();
    }

    /** What ALTER SYSTEM has set. */
    public AutoConfiguration.Alterations alterations() {
        return altered.alterations();
    }

    /** Writes pgBackRest's configuration. The data directory need not exist. */
    public void configureBackups(ServerSettings settings) throws IOException {
        directories();
        configureBackups(settings, configuration(settings).sockets());
    }

    private void configureBackups(ServerSettings settings, Path sockets) throws IOException {
        var backups = settings.cluster().sidecars().backups();
        if (backups.isPresent()) {
            backrest.write(files, settings, backups.get(), sockets);
        }
    }

    private String hbaText(AccessRules rules, ServerSettings settings) throws IOException {
        var pools = settings.cluster().sidecars().pooler().isPresent();
        return InheritedConfiguration.of(home)
                .map(inherited -> LdapPasswordFile.withFullPath(rules.hbaText(inherited.hbaText(), pools), home.data()))
                .orElseGet(rules::hbaText);
    }

    private Path access() {
        return home.data().resolve("pg_hba.conf");
    }

    /** Writes pg_hba.conf for the server's present role, and returns whether it has changed. */
    synchronized boolean refreshAccess(ServerSettings settings) throws IOException {
        var wanted = hbaText(AccessRules.of(settings, account.name(), !isStandby()), settings);
        var hasNewPassword = LdapPasswordFile.write(home.data(), files, settings);
        var changes = !Files.readString(access()).equals(wanted);
        if (changes) {
            files.write(access(), wanted);
        }
        return changes || hasNewPassword;
    }

    /** Records what PostgreSQL has said about the declared rules, and takes rejected ones out of the file. */
    synchronized void recordAccessCheck(ServerSettings settings, boolean isAccepted) throws IOException {
        var rules = AccessRules.of(settings, account.name(), !isStandby());
        AcceptedRules.of(home).after(rules.declared(), isAccepted).store(home, files);
        if (!isAccepted) {
            files.write(access(), hbaText(rules.inForce(AcceptedRules.of(home)), settings));
        }
    }

    /** Whether pg_hba.conf has the declared rules, so that checking the file checks those. */
    synchronized boolean hasDeclaredAccess(ServerSettings settings) throws IOException {
        return Files.readString(access())
                .equals(hbaText(AccessRules.of(settings, account.name(), !isStandby()), settings));
    }

    /** For rules that were accepted once and are no longer, as after the loss of a file that they include. */
    synchronized void closeAccess(ServerSettings settings) throws IOException {
        new AcceptedRules(Optional.empty(), AcceptedRules.of(home).rejected()).store(home, files);
        recordAccessCheck(settings, false);
    }

    /**
     * Deletes the socket lock of a dead postmaster. If its process ID were reused, the lock would prevent the next
     * start.
     */
    public void deleteSocketLock(ServerSettings settings) throws IOException {
        Files.deleteIfExists(configuration(settings)
                .sockets()
                .resolve(".s.PGSQL." + settings.cluster().port() + ".lock"));
    }

    /** The role that the data directory was last configured for. */
    public StartAs configuredRole() throws IOException {
        var file = home.data().resolve("postgresql.conf");
        Optional<Upstream> upstream =
                Files.exists(file) ? Configuration.upstreamIn(Files.readString(file)) : Optional.empty();
        if (!isStandby()) {
            return new StartAs.Primary();
        }
        return upstream.isPresent() ? new StartAs.Standby(upstream.get()) : new StartAs.DetachedStandby();
    }

    public boolean isStandby() {
        return Files.exists(home.data().resolve("standby.signal"));
    }

    /**
     * The role of a running server according to its files. The end of recovery first writes the history file of a new
     * timeline, with the highest known number, and only then removes standby.signal.
     */
    public Role role() {
        return isStandby()
                ? new Role(ServerRole.STANDBY, Optional.empty())
                : new Role(ServerRole.PRIMARY, newestTimeline());
    }

    private Optional<Timeline> newestTimeline() {
        try {
            return Optional.of(new HistoryFiles(home.data(), files).newest());
        } catch (IOException | UncheckedIOException unreadable) {
            LOG.warn("cannot determine the timeline of {}: {}", home.data(), unreadable.toString());
            return Optional.empty();
        }
    }

    private void signal(String name, boolean wanted) throws IOException {
        var file = home.data().resolve(name);
        if (wanted && !Files.exists(file)) {
            files.write(file, "");
        } else if (!wanted) {
            Files.deleteIfExists(file);
        }
    }
}
