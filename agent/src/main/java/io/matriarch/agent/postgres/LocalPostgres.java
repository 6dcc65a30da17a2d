package io.matriarch.agent.postgres;

import io.matriarch.agent.deadman.internal.StoppedProcesses;
import io.matriarch.agent.postgres.PostgresServer.CatchUp;
import io.matriarch.agent.postgres.PostgresServer.Counted;
import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.internal.WalStorage;
import io.matriarch.agent.postgres.internal.backup.AsyncArchiver;
import io.matriarch.agent.postgres.internal.backup.BackrestFiles;
import io.matriarch.agent.postgres.internal.catalog.CatalogGuard;
import io.matriarch.agent.postgres.internal.catalog.CatalogWork;
import io.matriarch.agent.postgres.internal.catalog.Convergence;
import io.matriarch.agent.postgres.internal.catalog.Drift;
import io.matriarch.agent.postgres.internal.catalog.DriftWatch;
import io.matriarch.agent.postgres.internal.directory.DataLayout;
import io.matriarch.agent.postgres.internal.directory.WalVolume;
import io.matriarch.agent.postgres.internal.discard.GivenUpFile;
import io.matriarch.agent.postgres.internal.disk.DiskGuard;
import io.matriarch.agent.postgres.internal.parameter.DeclaredParameters;
import io.matriarch.agent.postgres.internal.parameter.Libraries;
import io.matriarch.agent.postgres.internal.parameter.ParameterCheck;
import io.matriarch.agent.postgres.internal.parameter.PendingParameters;
import io.matriarch.agent.postgres.internal.parameter.StandbyLimits;
import io.matriarch.agent.postgres.internal.rejoin.Comparison;
import io.matriarch.agent.postgres.internal.rejoin.WalArchive;
import io.matriarch.agent.postgres.internal.server.Configuration;
import io.matriarch.agent.postgres.internal.server.Configuration.StartAs;
import io.matriarch.agent.postgres.internal.server.DiskSpace;
import io.matriarch.agent.postgres.internal.server.Durations;
import io.matriarch.agent.postgres.internal.server.InheritedConfiguration;
import io.matriarch.agent.postgres.internal.server.InstalledVersion;
import io.matriarch.agent.postgres.internal.server.Mounts;
import io.matriarch.agent.postgres.internal.server.Postmaster;
import io.matriarch.agent.postgres.internal.server.ProgramRunner;
import io.matriarch.agent.postgres.internal.server.Quoting;
import io.matriarch.agent.postgres.internal.server.RecoveryProgress;
import io.matriarch.agent.postgres.internal.server.ReplayBlockers;
import io.matriarch.agent.postgres.internal.server.ScramVerifier;
import io.matriarch.agent.postgres.internal.server.ServerFiles;
import io.matriarch.agent.postgres.internal.server.ServerProcesses;
import io.matriarch.agent.postgres.internal.server.Shutdown;
import io.matriarch.agent.postgres.internal.server.Signal;
import io.matriarch.agent.postgres.internal.server.Sql;
import io.matriarch.agent.postgres.internal.upgrade.LocalUpgrade;
import io.matriarch.agent.postgres.internal.upgrade.UpgradeDirectories;
import io.matriarch.agent.postgres.internal.wal.DataInspection;
import io.matriarch.agent.postgres.internal.wal.HistoryFiles;
import io.matriarch.agent.postgres.internal.wal.OwnWal;
import io.matriarch.agent.postgres.internal.wal.Quarantine;
import io.matriarch.agent.postgres.internal.wal.Rewind;
import io.matriarch.agent.postgres.internal.wal.WalFiles;
import io.matriarch.agent.postgres.internal.wal.WalMark;
import io.matriarch.protocol.agent.ContentsReport;
import io.matriarch.protocol.agent.ContentsReport.Shortfall;
import io.matriarch.protocol.agent.DriftReport;
import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.agent.PostgresReport.ServerState;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.cluster.StandbySet;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.internal.catalog.CatalogObject;
import io.matriarch.protocol.internal.site.SiteRecord;
import io.matriarch.protocol.internal.site.SiteRole;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.runtime.Deadline;
import io.matriarch.runtime.Pause;
import io.matriarch.runtime.Ticker;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A PostgreSQL server on this machine, with the programs of its distribution. */
public final class LocalPostgres implements PostgresServer {

    private static final Logger LOG = LoggerFactory.getLogger(LocalPostgres.class);

    private static final Duration ANSWER = Duration.ofSeconds(3);
    private static final Duration CHECKPOINT = Duration.ofMinutes(10);
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(5);

    private final Home home;
    private final Ticker ticker;
    private final Waiting waiting;
    private final ServerFiles files;
    private final Installation installation;

    private final ServerProcesses processes;
    private final Postmaster postmaster;
    private final ProgramRunner commands;
    private final Rewind rewind;
    private final DataInspection inspection;
    private final Provisioning provisioning;

    private final OwnWal wal;
    private final HistoryFiles histories;
    private final Comparison comparison;
    private final Rejoining rejoining;
    private final Sql working;
    private final Sql observing;
    private final Canaries canaries;
    private final ServerLog log;
    private final UserSlots slots;
    private final DiskGuard disks;
    private final LocalUpgrade upgrade;
    private final WalStorage storage;
    private final DeclaredParameters parameters;
    private final PendingParameters pending = new PendingParameters();
    private final Look look = new Look(pending);
    private final InstalledVersion installed;
    private final ExtensionSupply extensions;
    private final CatalogGuard guard;
    private final CatalogWork catalog;
    private final DriftWatch differences;
    private final Mounts mounts;
    private final DependencyWatch watch = new DependencyWatch();
    private volatile ServerSettings settings;
    private volatile @Nullable ServerState activity;
    private volatile boolean answered;
    private volatile Deadline quarantineDue;
    private volatile boolean handsOff;
    private volatile boolean endedOnPurpose;
    private volatile @Nullable ContentsReport contents;

    /** One whose host has the extensions that people have installed. */
    public LocalPostgres(
            Home home, ServerSettings settings, OsAccount account, Ticker ticker, Pause pause, InstantSource clock) {
        this(home, settings, account, ExtensionSupply.NONE, ticker, pause, clock);
    }

    /**
     * @param account under which PostgreSQL runs
     * @param extensions who gets those that the host lacks
     * @param ticker for every patience
     * @param clock for the names of directories that are put aside
     */
    public LocalPostgres(
            Home home,
            ServerSettings settings,
            OsAccount account,
            ExtensionSupply extensions,
            Ticker ticker,
            Pause pause,
            InstantSource clock) {
        this.home = home;
        this.extensions = extensions;
        this.settings = settings;
        this.ticker = ticker;

        waiting = new Waiting(ticker, pause);
        files = new ServerFiles(account);
        quarantineDue = waiting.deadline(Quarantine.AGE_STEP);
        commands = new ProgramRunner(account, home.directory());
        working = new Sql(() -> superuser().forCatalogWork(), ticker);
        catalog = new CatalogWork(clock);
        differences = new DriftWatch(working, this::insideOf, ticker);
        guard = new CatalogGuard(home, working, commands, files, ticker, catalog);
        mounts = new Mounts(home, files);
        rewind = new Rewind(commands, files, home.data());
        inspection = new DataInspection(home.data(), commands, rewind, this::programs);
        var check = new ParameterCheck(home.directory(), files, commands);
        parameters = new DeclaredParameters(
                home, files, check, new Libraries(working), () -> programs(inspection.version()));
        installation = new Installation(home, account, files, commands, parameters);
        installed = new InstalledVersion(() -> programs(inspection.version()), commands);
        processes = new ServerProcesses(home.data(), waiting);
        log = new ServerLog(home.data(), installation.log());
        slots = new UserSlots(home, files, installation, ticker);
        postmaster = new Postmaster(
                account,
                home.data(),
                () -> InheritedConfiguration.spelledData(home),
                installation.log(),
                processes,
                waiting);

        wal = new OwnWal(
                home.data(), new WalMark(home.directory().resolve("wal-position")), inspection, postmaster, waiting);
        histories = new HistoryFiles(home.data(), files);
        disks = new DiskGuard(home, files, postmaster, () -> this.settings, () -> handsOff, waiting, clock);
        comparison = new Comparison(
                home,
                () -> this.settings,
                installation.login(),
                inspection,
                wal,
                () -> postmaster
                        .running()
                        .flatMap(process ->
                                working.ask(ANSWER, new Look(pending)::at).toOptional()),
                new RecoveryProgress(postmaster, processes, waiting),
                new WalArchive(commands, new BackrestFiles(home)),
                histories,
                ticker);
        provisioning = new Provisioning(home, account, installation, inspection, comparison, clock);
        rejoining = new Rejoining(home, files, installation, inspection, wal, comparison, rewind, waiting, clock);
        upgrade = new LocalUpgrade(home, account, waiting, () -> {
            parameters.forgetVersion();
            wasReplaced();
        });
        var replay = new ReplayWait(working, installation, postmaster, processes, waiting);
        storage = new LocalWalStorage(
                home,
                files,
                inspection,
                wal,
                comparison,
                log,
                new RecoveryProgress(postmaster, processes, waiting),
                target -> replay.until(target, this.settings),
                new LocalDiscards(home, wal, comparison, rejoining, new GivenUpFile(home, files, postmaster), waiting),
                waiting);
        observing = new Sql(() -> superuser(), ticker);
        Thread.startVirtualThread(() -> {
            Signal.prepare();
            wal.rehearse();
        });
        canaries = new Canaries(() -> new Sql(() -> superuser(), ticker), ticker);
    }

    /** For a new agent, before any other work: the last one may have died right after pg_rewind. */
    public void finishRewind() {
        rejoining.finishRewind();
    }

    /** Makes the certificate that clients are shown, unless it is there: a pooler needs it before there is a server. */
    public void certify() throws IOException {
        installation.certify(settings);
    }

    /** From now on repairs what Matriarch relies on, and reports by subject what it cannot repair. */
    public void watchDependencies(BiConsumer<String, Optional<String>> report) {
        watch.start(() -> !installation.isStandby(), this::checkCatalog, this::checkLayout, report);
    }

    List<String> checkCatalog() {
        if (activity != null || postmaster.running().isEmpty()) {
            return List.of();
        }
        var current = settings;
        var isPrimary = !installation.isStandby();
        var problems = guard.check(current, isPrimary, !handsOff);
        if (isPrimary && guard.isResumed(current)) {
            differences.check(current);
        }
        return problems;
    }

    List<String> checkLayout() {
        try {
            mounts.requireMounted();
            if (postmaster.running().isEmpty()) {
                return List.of();
            }
            mounts.record();
            var problems = new ArrayList<>(new DataLayout(home.data(), files).problems());
            WalVolume.comingMove(home.data(), settings).ifPresent(problems::add);
            return problems;
        } catch (IOException e) {
            return List.of(ServerFiles.describe(e));
        }
    }

    /** From now on a filling disk is reported and acted on. */
    public void guardDisks() {
        disks.start();
    }

    /** Deletes the reserve files and lifts a refusal of writes, for good. */
    public void releaseDisks() {
        disks.retire();
    }

    @Override
    public DataDirectory inspect() {
        return inspection.look();
    }

    @Override
    public Outcome initialize(Consumer<Progress> progress) {
        var outcome =
                during(ServerState.INITIALIZING, programs -> provisioning.initialize(settings, programs, progress));
        if (outcome instanceof Outcome.Done) {
            catalog.built(settings);
        }
        return outcome;
    }

    @Override
    public Outcome cloneFrom(Upstream source, Upstream leader, Consumer<Progress> progress) {
        return during(ServerState.CLONING, programs -> {
            disks.requireSpaceForClone();
            var outcome = provisioning.cloneFrom(source, leader, settings, programs, progress);
            if (outcome instanceof Outcome.Done) {
                wasReplaced();
                installation.configure(settings, new StartAs.Standby(leader));
            }
            return outcome;
        });
    }

    @Override
    public UpgradeSteps upgrade() {
        return upgrade;
    }

    @Override
    public WalStorage storage() {
        return storage;
    }

    private void wasReplaced() throws IOException {
        catalog.forget();
        differences.reset();
        slots.forget();
        rewind.forget();
        wal.wasReplaced();
    }

    @Override
    public void discardReplaced() {
        try {
            provisioning.discardReplaced();
        } catch (IOException e) {
            LOG.warn("cannot delete a replaced data directory: {}", e.getMessage());
        }
    }

    @Override
    public Outcome rewindTo(Upstream leader) {
        slots.forget();
        return during(ServerState.REWINDING, programs -> rejoining.follow(leader, settings, programs));
    }

    @Override
    public Fit fitFor(Upstream leader) {
        return comparison.with(leader);
    }

    @Override
    public Outcome startPrimary() {
        return start(installation.isStandby() ? new StartAs.PromotedAtStart() : new StartAs.Primary());
    }

    @Override
    public Outcome startStandby(Upstream leader) {
        return start(new StartAs.Standby(leader));
    }

    @Override
    public Outcome startAlone() {
        return start(new StartAs.StandbyOfNobody());
    }

    private Outcome start(StartAs role) {
        var fences = postmaster.fences();
        return during(null, programs -> {
            var found = inspect();
            if (!(found instanceof DataDirectory.Present)) {
                return new Outcome.Failed("there is no usable data directory"
                        + (found instanceof DataDirectory.Unusable(var why) ? ": " + why : ""));
            }
            parameters.primaryHas(inspection.control().settings());
            installation.forgetSocketLock(settings);
            installation.forgetUndoneAlterations();
            slots.beforeStart(role instanceof StartAs.Standby);
            if (role instanceof StartAs.Standby(var leader, var _)) {
                comparison.passOverTornRecord(leader);
            }
            new WalFiles(home.data()).extendTruncated(inspection.control());
            histories.dropUnusedPlaceholders();
            guard.suspend();
            answered = false;
            endedOnPurpose = false;
            working.hangUp();
            observing.hangUp();
            log.skipToEnd();
            if (role instanceof StartAs.StandbyOfNobody && isCrashedPrimaryOfAFencedSite()) {
                installation.configure(settings, new StartAs.RewindTarget());
                postmaster.forgetDeadPredecessor();
                CrashRecovery.run(home.data(), programs, commands);
            }
            LOG.debug("starting PostgreSQL as {}", role);
            return parameters.start(settings, () -> {
                installation.configure(settings, role);
                wal.grows();
                if (role instanceof StartAs.Primary && postmaster.fences() == fences) {
                    guard.regainAccess(programs);
                }
                var started = postmaster.start(programs, fences);
                if (started instanceof Outcome.Done) {
                    installation.checkpointer().started(installation.waitsFor());
                }
                wal.grows();
                return started;
            });
        });
    }

    /** Not with damaged WAL, where the recovery would write over the commits behind the damage. */
    private boolean isCrashedPrimaryOfAFencedSite() throws IOException {
        return SiteRecord.of(settings.cluster()).role() == SiteRole.FENCED
                && !installation.isStandby()
                && !inspection.control().wasStandby()
                && !inspection.control().isCleanlyShutDown()
                && wal.survey().damage().isEmpty();
    }

    @Override
    public Outcome follow(Upstream leader) {
        try {
            if (!installation.isStandby()) {
                return new Outcome.Failed("PostgreSQL is not a standby");
            }
            histories.dropUnusedPlaceholders();
            log.skipToEnd();
            installation.configure(settings, new StartAs.Standby(leader, true));
            postmaster.signal(Signal.HUP);
            if (leader.catchUp() == CatchUp.UNBLOCK_REPLAY) {
                new ReplayBlockers(working, waiting)
                        .clear("commits on " + leader.instance() + " wait for this standby");
            }
            return new Outcome.Done();
        } catch (IOException e) {
            return new Outcome.Failed("cannot write the PostgreSQL configuration: " + e.getMessage());
        }
    }

    @Override
    public Outcome detach() {
        try {
            if (!installation.isStandby()) {
                return new Outcome.Failed("PostgreSQL is not a standby");
            }
            installation.configure(settings, new StartAs.StandbyOfNobody());
        } catch (IOException e) {
            return new Outcome.Failed("cannot write the PostgreSQL configuration: " + e.getMessage());
        }
        postmaster.signal(Signal.HUP);
        return waiting.until(
                        waiting.deadline(ANSWER),
                        BETWEEN_LOOKS,
                        () -> postmaster.running().stream().allMatch(processes::haveNoReceiver))
                ? new Outcome.Done()
                : new Outcome.TimedOut("the WAL receiver did not exit");
    }

    @Override
    public Counted count(Epoch epoch, StandbySet standbys, boolean first) {
        return new Counting(installation, postmaster, waiting, this::newConnection)
                .by(Configuration.waitingFor(epoch, standbys), first, () -> settings);
    }

    private Sql newConnection() {
        return new Sql(this::superuser, ticker);
    }

    @Override
    public Outcome promote(Duration patience) {
        contents = null; // a standby was brought to what is declared without its roles and databases
        catalog.forget();
        differences.reset();
        guard.suspend();
        return new Promoting(home.data(), files, installation, postmaster, processes, working, waiting)
                .within(patience);
    }

    @Override
    public Outcome promote(Duration patience, Timeline least) {
        try {
            if (installation.isStandby()) {
                histories.skipTo(least, wal.history());
            }
        } catch (IOException e) {
            return new Outcome.Failed("cannot write timeline history files: " + e.getMessage());
        }
        return promote(patience);
    }

    @Override
    public Outcome stop(Duration patience, Optional<InstanceId> successor) {
        endedOnPurpose = true;
        postmaster.adopt();
        activity = ServerState.STOPPING;
        var deadline = waiting.deadline(patience);
        try {
            var end = successor.flatMap(next -> new GivingWay(postmaster, processes, working, waiting).to(next));
            working.forget();
            if (end.isPresent()) {
                wal.saw(end.get());
                // The postmaster stands still, and starts no others.
                postmaster
                        .running()
                        .map(processes::childrenOf)
                        .orElse(List.of())
                        .forEach(ServerProcesses::kill);
                return postmaster.kill();
            }
            return new Shutdown(postmaster, processes, this::isShutDownOnDisk, waiting)
                    .within(
                            deadline.leftOrAtLeast(Duration.ZERO),
                            successor.isPresent(),
                            successor.isPresent() || !UpgradeDirectories.isRehearsed(home.data()),
                            upgrade::awaitsLinking);
        } finally {
            activity = null;
        }
    }

    private boolean isShutDownOnDisk() {
        try {
            return inspection.control().isCleanlyShutDown();
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public Outcome kill() {
        endedOnPurpose = true;
        return postmaster.kill();
    }

    @Override
    public boolean isFrozen() {
        return processes.all().stream().noneMatch(StoppedProcesses::mayRun);
    }

    @Override
    public Outcome checkpoint(boolean endsFile) {
        var archives = settings.cluster().around().backups().isPresent();
        try (var sql = new Sql(() -> superuser(), ticker)) {
            return switch (sql.ask(
                    CHECKPOINT,
                    connection -> (!endsFile || !archives || execute(connection, "SELECT pg_catalog.pg_switch_wal()"))
                            && execute(connection, "CHECKPOINT"))) {
                case Sql.Answer.Value<Boolean> done -> new Outcome.Done();
                case Sql.Answer.TimedOut<Boolean>() ->
                    new Outcome.TimedOut("the checkpoint took more than " + Durations.text(CHECKPOINT));
                case Sql.Answer.Rejected<Boolean> rejected -> new Outcome.Failed(rejected.problem());
                case Sql.Answer.Unreachable<Boolean> unreachable -> new Outcome.Failed(unreachable.problem());
            };
        }
    }

    @Override
    public Outcome commit() {
        return canaries.commit();
    }

    @Override
    public Outcome commit(Epoch epoch, StandbySet standbys) {
        return canaries.commit(Configuration.waitingFor(epoch, standbys));
    }

    @Override
    public PostgresReport observe(Duration patience) {
        var current = activity;
        if (current != null) {
            return PostgresReport.of(current);
        }
        if (postmaster.running().isEmpty() && !postmaster.adopt()) {
            return observeEnded(patience);
        }
        var answer = observing.ask(patience, look::at);
        if (answer instanceof Sql.Answer.Value<PostgresReport>(var said)) {
            answered = true;
            try {
                return completed(said, patience);
            } catch (RuntimeException bug) {
                if (!said.isWritable()) {
                    throw bug;
                }
                // The pg_rpo guard and the synchronous set need only the server's own answer. The handler shows a
                // warning.
                Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), bug);
                return said;
            }
        }
        if (postmaster.running().isEmpty()) {
            return observeEnded(patience);
        }
        return log.explaining(Observation.silent(answer, answered, installation.role()));
    }

    private PostgresReport completed(PostgresReport said, Duration patience) {
        if (!handsOff) {
            takeBackAlterations();
            expireQuarantine();
            installation.login().observed(said, settings);
        }
        var report = rejoining.withQuarantine(wal.complete(explainPause(said, patience), patience));
        wal.saw(report);
        var complete = log.explaining(onItsDisks(slots.complete(report, settings, !handsOff)));
        return installed.addTo(parameters.complete(
                complete,
                settings.cluster().majorVersion(),
                Optional.ofNullable(contents)
                        .map(made -> report.mayBeWritable()
                                ? made.with(catalog.report(differences.differences()))
                                : confirmingPasswords(made)),
                installation.alterations()));
    }

    @Override
    public void handsOff(boolean on) {
        if (handsOff && !on) {
            wal.grows();
        }
        handsOff = on;
    }

    private PostgresReport explainPause(PostgresReport report, Duration timeout) {
        if (!report.isReplayPaused()) {
            return report;
        }
        try {
            var ofPrimary = inspection.control().settings();
            var exceeded = observing.ask(timeout, connection -> StandbyLimits.exceeded(connection, ofPrimary));
            return StandbyLimits.explain(report, exceeded.toOptional().orElse(List.of()));
        } catch (IOException unreadable) {
            return report;
        }
    }

    private void expireQuarantine() {
        if (quarantineDue.hasPassed()) {
            quarantineDue = waiting.deadline(Quarantine.AGE_STEP);
            var retention =
                    settings.cluster().value(NamedSetting.QUARANTINE_RETENTION).orElseThrow();
            Thread.startVirtualThread(() -> new Quarantine(home.quarantine(), files).age(retention));
        }
    }

    private void takeBackAlterations() {
        try {
            if (installation.takeBackAlterations()) {
                postmaster.signal(Signal.HUP);
            }
        } catch (IOException unreadable) {
            LOG.warn("cannot read the ALTER SYSTEM settings: {}", unreadable.toString());
        }
    }

    private PostgresReport onItsDisks(PostgresReport report) {
        return report.with(disks.complete(report.supplies())
                .on(DiskSpace.at(home.data()), DiskSpace.at(home.data().resolve("pg_wal"))));
    }

    private PostgresReport observeEnded(Duration patience) {
        try {
            // The next primary pushes the same files, perhaps to the same path.
            new AsyncArchiver(home).kill();
        } catch (IOException e) {
            LOG.debug("cannot end the asynchronous archive-push: {}", e.toString());
        }
        var left = processes.all();
        if (!left.isEmpty()) {
            return Observation.leftovers(left);
        }
        var directory = inspect();
        var ended = onItsDisks(Observation.ended(
                directory,
                endedOnPurpose,
                directory instanceof DataDirectory.Present ? wal.end(patience) : Optional.empty()));
        return directory instanceof DataDirectory.Present ? log.explainingExit(ended) : ended;
    }

    @Override
    public boolean adopt() {
        var found = postmaster.adopt();
        // One that starts says so. One that says nothing may have accepted writes.
        answered = found;
        if (found) {
            log.skipToEnd();
        }
        return found;
    }

    @Override
    public boolean isAsync() {
        try {
            // Only quorum mode has an epoch in the standbys' names.
            return !installation.waitsFor().contains("@");
        } catch (IOException unreadable) {
            return false;
        }
    }

    @Override
    public void onExit(Runnable listener) {
        postmaster.onExit(listener);
    }

    @Override
    public Optional<String> exitCause() {
        return endedOnPurpose ? Optional.empty() : log.killedProcess();
    }

    @Override
    public Optional<Lsn> endOfWal() {
        return wal.end();
    }

    @Override
    public Outcome converge() {
        var before = catalog.report(List.of());
        try {
            return applyDeclarations();
        } finally {
            if (!catalog.report(List.of()).equals(before)) {
                differences.reset();
            }
            guard.resume(settings);
        }
    }

    @Override
    public List<String> longTransactions() {
        return look.longTransactions();
    }

    @Override
    public void order(ToAgent.ChangeCatalog order) {
        catalog.order(order);
    }

    private Outcome applyDeclarations() {
        try {
            installation.beginDelay(settings);
            if (installation.isStandby() && !installation.waitsFor().equals(Configuration.NOBODY)) {
                // Now, so that no promotion has to wait for it.
                installation.checkpointer().request(this::newConnection);
            }
        } catch (IOException e) {
            return new Outcome.Failed("cannot write the PostgreSQL configuration: " + e.getMessage());
        }
        // It may have been started, and told, by an agent that did not have this configuration.
        if (reconfigure(settings) instanceof Outcome.Failed failed) {
            return failed;
        }
        var moreToCome = programs(inspection.version()) instanceof Programs.Search.Found(var programs)
                && extensions.mayCome(settings.cluster().extensions(), programs);
        var access = access().follow(settings);
        var primary = working.ask(ANSWER, Sql::acceptsWrites);
        if (!(primary instanceof Sql.Answer.Value<Boolean>(var writes))) {
            return new Outcome.Failed(primary.problem());
        }
        var convergence = new Convergence(working, this::insideOf);
        var inside = writes ? convergence.ofPrimary(settings, catalog) : convergence.ofStandby(settings);
        // The databases of a standby are those of its primary.
        var shortfalls = writes ? convergence.shortfalls() : Optional.of(List.<Shortfall>of());
        shortfalls
                .filter(found -> !moreToCome || found.stream().noneMatch(Shortfall::wantsSoftware))
                .ifPresent(found ->
                        contents = writes ? confirmingPasswords(contents(found, access)) : contents(found, access));
        return inside instanceof Outcome.Done ? access : inside;
    }

    /** A standby confirms the passwords that it knows, a primary those that it has set. */
    private ContentsReport confirmingPasswords(ContentsReport made) {
        return settings.passwordChange().map(made::confirming).orElse(made);
    }

    private ContentsReport contents(List<Shortfall> inside, Outcome access) {
        var all = new ArrayList<>(inside);
        if (access instanceof Outcome.Failed(var why)) {
            all.add(new Shortfall(why));
        }
        return new ContentsReport(settings.cluster().contentsMark(), all);
    }

    @Override
    public DriftReport drift(Duration patience) {
        return drift(patience, List.of());
    }

    @Override
    public DriftReport drift(Duration patience, List<CatalogObject> drops) {
        var made = contents;
        return made == null
                ? DriftReport.unknown("roles and databases are being applied")
                : new Drift(this::insideOf, settings, made.shortfalls()).by(Deadline.in(patience, ticker), drops);
    }

    private Sql insideOf(DatabaseName database) {
        return new Sql(() -> Sql.Target.inside(home, settings, database.value()).forCatalogWork(), ticker);
    }

    @Override
    public Outcome takeRestored(OperationId restore) {
        return during(null, programs -> {
            var there = inspect();
            if (there instanceof DataDirectory.Present present
                    && present.restoredBy().filter(restore::equals).isPresent()) {
                return new Outcome.Done();
            }
            var outcome = provisioning.takeRestored(restore, there);
            if (outcome instanceof Outcome.Done) {
                wasReplaced();
                installation.configure(settings, new StartAs.Primary(), Configuration.NOBODY);
            }
            return outcome;
        });
    }

    @Override
    public Outcome deleteData() {
        return during(null, programs -> {
            provisioning.deleteAll();
            mounts.forget();
            files.deleteTree(installation.configuration(settings).sockets());
            wasReplaced();
            LOG.info("deleted the data directory");
            return new Outcome.Done();
        });
    }

    @Override
    public Outcome reconfigure(ServerSettings fresh) {
        guard.suspend();
        try {
            if (!fresh.postgresPassword().equals(settings.postgresPassword())) {
                changeSuperuserPassword(fresh);
            }
            installation.installCertificate(fresh);
            settings = fresh;
            if (inspect() instanceof DataDirectory.Present) {
                parameters.primaryHas(inspection.control().settings());
                installation.reconfigure(fresh);
                // Nothing else is done before a configuration is taken over, so a wrong rule may not hold it up.
                if (access().check(fresh) instanceof Outcome.Failed wrong) {
                    LOG.warn("{}", wrong.why());
                }
                postmaster.signal(Signal.HUP);
            }
            return new Outcome.Done();
        } catch (IOException e) {
            return new Outcome.Failed("cannot write the PostgreSQL configuration: " + e.getMessage());
        }
    }

    private AccessChange access() {
        return new AccessChange(installation, postmaster, working);
    }

    /** With the session we still have; on a standby it comes with the WAL. */
    private void changeSuperuserPassword(ServerSettings fresh) {
        var statement = "ALTER ROLE " + Configuration.SUPERUSER + " PASSWORD "
                + Quoting.literal(ScramVerifier.of(fresh.postgresPassword().value()));
        var answer = working.ask(ANSWER, connection -> Sql.acceptsWrites(connection) && execute(connection, statement));
        if (answer.toOptional().isEmpty() && postmaster.running().isPresent()) {
            LOG.warn("cannot change the superuser's password: {}", answer.problem());
        }
    }

    @Override
    public void close() {
        watch.close();
        working.close();
        observing.close();
        canaries.close();
        slots.close();
        disks.close();
    }

    /** Work on a server of which no process may be left. */
    private Outcome during(@Nullable ServerState state, Work work) {
        var left = processes.all();
        if (!left.isEmpty()) {
            return new Outcome.Failed("processes are still running in the data directory: " + left);
        }
        return switch (programs(inspection.version())) {
            case Programs.Search.Missing(var where) -> new Outcome.Failed(where);
            case Programs.Search.Found(var programs) -> {
                activity = state;
                try {
                    mounts.requireMounted();
                    new AsyncArchiver(home).kill();
                    yield work.with(programs);
                } catch (IOException e) {
                    yield new Outcome.Failed(String.valueOf(e.getMessage()));
                } finally {
                    activity = null;
                }
            }
        };
    }

    @FunctionalInterface
    private interface Work {
        Outcome with(Programs programs) throws IOException;
    }

    /** Those that data need; before there are any the declared ones, or else the newest (ADR 16). */
    private Programs.Search programs(Optional<Integer> ofData) {
        var directories = home.binDirectories();
        if (ofData.isPresent()) {
            return Programs.find(directories, ofData);
        }
        return Programs.find(directories, settings.cluster().majorVersion()) instanceof Programs.Search.Found declared
                ? declared
                : Programs.find(directories, Optional.empty());
    }

    private Sql.Target superuser() {
        return Sql.Target.superuser(home, settings);
    }

    private static boolean execute(Connection connection, String sql) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute(sql);
            return true;
        }
    }
}
