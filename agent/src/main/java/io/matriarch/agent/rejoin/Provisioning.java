package io.matriarch.agent.rejoin;

import io.matriarch.agent.backup.ArchiveGate;
import io.matriarch.agent.backup.PageDamage;
import io.matriarch.agent.backup.Repositories;
import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.config.Configuration.StartAs;
import io.matriarch.agent.directory.DataLayout;
import io.matriarch.agent.directory.DataReplacement;
import io.matriarch.agent.directory.OwnerId;
import io.matriarch.agent.directory.RestoredData;
import io.matriarch.agent.directory.WalVolume;
import io.matriarch.agent.installation.Installation;
import io.matriarch.agent.postgres.MemberSettings;
import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postgres.TimelineCompatibility;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.recovery.BackrestRestore;
import io.matriarch.agent.recovery.CopyIsolation;
import io.matriarch.agent.recovery.RestoreSources;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.wal.DataInspection;
import io.matriarch.agent.wal.Quarantine;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.backup.PitrSource;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.spec.NamedSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a stopped server a data directory: by initdb, as a clone, or from a backup. {@link DataReplacement} moves the
 * previous one aside.
 */
public final class Provisioning {

    private static final Logger LOG = LoggerFactory.getLogger(Provisioning.class);

    /** The operation ID that marks the data with which a cluster was created. */
    private static final OperationId FIRST = AgentReport.Outcome.FIRST;

    private final Home home;
    private final ServerFiles files;
    private final ProgramRunner commands;
    private final Installation installation;
    private final DataInspection inspection;
    private final TimelineComparison comparison;
    private final InstantSource clock;
    private final DataReplacement replacement;
    private final BackrestRestore restore;
    private final WalVolume walVolume;
    private final OwnerId owner;

    /**
     * A replica from a backup that never streamed may need WAL that no archive has, so the next attempt clones a
     * member.
     */
    private volatile boolean backupWasTried;

    public Provisioning(
            Home home,
            OsAccount account,
            Installation installation,
            DataInspection inspection,
            TimelineComparison comparison,
            InstantSource clock) {
        this.home = home;
        this.installation = installation;
        this.inspection = inspection;
        this.comparison = comparison;
        this.clock = clock;
        files = new ServerFiles(account);
        commands = new ProgramRunner(account, home.directory());
        replacement = new DataReplacement(home.data(), files);
        restore = new BackrestRestore(
                home, account, new RestoreSources(new Repositories(home, account, Ticker.system()), inspection));
        walVolume = new WalVolume(home.data(), files);
        owner = new OwnerId(home, files);
    }

    public Outcome initialize(ServerSettings settings, Programs programs, Consumer<Progress> progress)
            throws IOException {
        if (!(inspection.inspect() instanceof DataDirectory.Absent there)) {
            return new Outcome.Failed("a data directory already exists");
        }
        installation.prepare(settings);
        var origin = settings.cluster().databaseSettings().origin();
        if (origin.isPresent()) {
            return initialize(settings, origin.get(), there, progress);
        }
        var stamp = Quarantine.stamp(clock.instant());
        var fresh = replacement.fresh(stamp);
        new DataLayout(home.data(), files).prepare(fresh);
        var wal = walVolume.create(settings, stamp);
        var outcome = new InitDb(commands, files, home.secrets()).into(fresh, wal, programs, settings);
        if (!(outcome instanceof Outcome.Done)) {
            discard(fresh, wal.stream().toList());
            return outcome;
        }
        if (settings.former().isPresent()) {
            owner.succeed();
        }
        replacement.replaceBy(fresh, there, stamp);
        installation.configure(settings, new StartAs.Primary());
        LOG.info("initialized a new data directory");
        return outcome;
    }

    private Outcome initialize(
            ServerSettings settings, PitrSource origin, DataDirectory.Absent there, Consumer<Progress> progress)
            throws IOException {
        owner.renew();
        installation.configureBackups(settings);
        var outcome = restore.make(settings, origin.cluster(), FIRST, origin.restoration(), progress);
        if (outcome instanceof Outcome.Done) {
            replacement.replaceBy(RestoredData.of(home.data(), FIRST), there, Quarantine.stamp(clock.instant()));
            installation.configure(settings, new StartAs.Primary(), Configuration.NO_STANDBYS);
            LOG.info("initialized from a backup of {}", origin.cluster());
        }
        return outcome;
    }

    /** The caller configures the new data directory. */
    public Outcome cloneFrom(
            Upstream preferred,
            Upstream leader,
            ServerSettings settings,
            Programs programs,
            Consumer<Progress> progress)
            throws IOException {
        // A rollback empties members that stay synchronous. Only a copy of the primary is sure to have every commit.
        var needsEveryCommit = replacement.keepsRolledBackData();
        if (needsEveryCommit) {
            LOG.info("cloning the upstream {}, because a major upgrade was rolled back", leader.instance());
        }
        var source = needsEveryCommit ? leader : preferred;
        Sql.Answer<TimelineCompatibility.WalHistory> answer;
        Sql.Answer<Map<String, Path>> tablespaces;
        Optional<Integer> version;
        try (var history = comparison.sessionWith(source)) {
            answer = history.walHistory();
            tablespaces = answer.toOptional().isPresent()
                    ? history.tablespaces()
                    : new Sql.Answer.Unreachable<>(answer.problem());
            version =
                    tablespaces.toOptional().flatMap(_ -> history.majorVersion().toOptional());
        }
        if (!(answer instanceof Sql.Answer.Value<TimelineCompatibility.WalHistory>(var theirs)
                && tablespaces instanceof Sql.Answer.Value<Map<String, Path>>(var locations))) {
            return new Outcome.Failed(source.instance() + " cannot be cloned: " + tablespaces.problem());
        }
        var there = inspection.inspect();
        if (there instanceof DataDirectory.Present present
                && !present.system().equals(theirs.system())
                && !settings.former().equals(Optional.of(present.system()))) {
            return new Outcome.Failed("the local data directory has system identifier " + present.system()
                    + "; that of " + source.instance() + " is " + theirs.system());
        }
        installation.prepare(settings);
        comparison.reserveWal(leader);
        var stamp = Quarantine.stamp(clock.instant());
        var fresh = replacement.fresh(stamp);
        // pg_basebackup refuses a newer server, and the inventory need not name the version.
        var matching = version.isPresent()
                        && Programs.find(home.binDirectories(), version) instanceof Programs.Search.Found(var found)
                ? found
                : programs;
        var outcome = !needsEveryCommit && fromBackup(settings, source, theirs, fresh, stamp, progress)
                ? new Outcome.Done()
                : fromMember(source, settings, matching, locations, stamp, progress);
        if (outcome instanceof Outcome.Done) {
            assignOwnerId(settings, source, fresh);
            replacement.replaceBy(fresh, there, stamp);
            forgetDamage();
        }
        return outcome;
    }

    /** A standby cluster is a copy of its upstream. Two sites are not: only one of them is writable, so they may share a stanza. */
    private void assignOwnerId(ServerSettings settings, Upstream source, Path fresh) throws IOException {
        if (MemberSettings.isMember(settings, source)
                || (MemberSettings.isOtherSite(settings, source) && owner.read().isEmpty())) {
            owner.inherit(fresh, settings.instance().cluster());
        } else {
            owner.renewIfAbsent();
        }
    }

    private boolean fromBackup(
            ServerSettings settings,
            Upstream source,
            TimelineCompatibility.WalHistory past,
            Path fresh,
            String stamp,
            Consumer<Progress> progress)
            throws IOException {
        var cluster = settings.cluster();
        if (backupWasTried
                || cluster.sidecars().backups().isEmpty()
                || cluster.value(NamedSetting.CLONE_FROM)
                        .filter("backup"::equals)
                        .isEmpty()) {
            return false;
        }
        backupWasTried = true;
        if (!cluster.databaseSettings().runsWorkers()) {
            // A standby has to start with as many background workers as the server had that the backup was taken of.
            LOG.info("pg_clone_from is backup, but falling back to pg_basebackup: pg_pitr lacks workers: true");
            return false;
        }
        Optional<String> id;
        try (var history = comparison.sessionWith(source)) {
            id = MemberSettings.isMember(settings, source) || MemberSettings.isOtherSite(settings, source)
                    ? history.ownerId(settings.instance().cluster())
                    : Optional.of(OwnerId.ORIGINAL);
        }
        if (id.isEmpty()) {
            LOG.warn(
                    "pg_clone_from is backup, but falling back to pg_basebackup: {} did not answer", source.instance());
            return false;
        }
        installation.configureBackups(settings);
        if (restore.asReplica(settings.instance(), past, fresh, progress) instanceof Outcome.Failed(var why)) {
            LOG.warn("pg_clone_from is backup, but falling back to pg_basebackup: {}", why);
            return false;
        }
        // The backup may have been taken by the cluster that this one is a copy of.
        var taker = fresh.resolve(OwnerId.nameInData(settings.instance().cluster()));
        if (cluster.databaseSettings().origin().isPresent()
                && !OwnerId.read(taker).orElse(OwnerId.ORIGINAL).equals(id.get())) {
            new CopyIsolation(fresh).forgetSettings();
        }
        files.write(taker, id.get() + "\n");
        walVolume.moveOut(fresh, settings, stamp);
        return true;
    }

    private Outcome fromMember(
            Upstream source,
            ServerSettings settings,
            Programs programs,
            Map<String, Path> locations,
            String stamp,
            Consumer<Progress> progress)
            throws IOException {
        var fresh = replacement.fresh(stamp);
        var holdings = replacement.holdingDirectories(fresh, locations, programs.major());
        var wal = walVolume.create(settings, stamp);
        var connection = installation.configuration(settings).connectionTo(source);
        var outcome = new BaseBackup(commands).into(fresh, programs, connection, wal, holdings, progress);
        if (outcome instanceof Outcome.Done) {
            LOG.info("cloned {}", source.instance());
        } else {
            discard(fresh, wal.stream().toList());
            discard(fresh, holdings.values());
        }
        return outcome;
    }

    private void discard(Path fresh, Collection<Path> elsewhere) {
        try {
            replacement.delete(fresh);
            for (var directory : elsewhere) {
                files.deleteTree(directory);
            }
        } catch (IOException e) {
            LOG.warn("cannot delete an incomplete data directory: {}", e.toString());
        }
    }

    /** Called once the new data directory streams. */
    public void discardReplaced() throws IOException {
        backupWasTried = false;
        replacement.discardReplaced();
    }

    /** Puts what that restore has made in place; the caller configures it. */
    public Outcome takeRestored(OperationId operation, DataDirectory there) throws IOException {
        var restored = RestoredData.of(home.data(), operation);
        if (!Files.isDirectory(restored)) {
            return new Outcome.Failed("no restored data found in " + restored);
        }
        var kept = replacement.restore(restored, there, Quarantine.stamp(clock.instant()));
        forgetDamage();
        LOG.info("switched to the restored data; the previous data directory is kept in {}", kept);
        return new Outcome.Done();
    }

    public void deleteAll() throws IOException {
        replacement.deleteAll();
        owner.retire();
        new ArchiveGate(home, files).forgetOwners();
        forgetDamage();
    }

    private void forgetDamage() throws IOException {
        new PageDamage(home, files).clear(clock.instant());
    }
}
