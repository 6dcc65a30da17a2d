package io.matriarch.agent.server;

import io.matriarch.agent.backup.AsyncArchiver;
import io.matriarch.agent.disk.DiskGuard;
import io.matriarch.agent.parameter.PendingParameters;
import io.matriarch.agent.parameter.StandbyLimits;
import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postmaster.InstalledVersion;
import io.matriarch.agent.postmaster.ServerLog;
import io.matriarch.agent.rejoin.Rewinder;
import io.matriarch.agent.slot.UserSlots;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.DiskSpace;
import io.matriarch.agent.system.Signal;
import io.matriarch.agent.wal.LocalWal;
import io.matriarch.agent.wal.Quarantine;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.spec.NamedSetting;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls a server, and completes its answer with what the disks and the server log show. */
final class ServerObserver implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ServerObserver.class);

    private static final Duration EARLY_EXIT = Duration.ofMinutes(5);

    private final ManagedServer server;
    private final DeclaredState declarations;
    private final LocalWal wal;
    private final Rewinder rewinder;
    private final UserSlots slots;
    private final DiskGuard disks;
    private final ServerLog log;
    private final Sql observing;
    private final InstalledVersion installed;
    private final StatusQuery statusQuery;
    private volatile List<String> slotNames = List.of();
    private volatile boolean answered;
    private volatile boolean endedOnPurpose;
    private volatile boolean endedEarlyBefore;
    private volatile Deadline quarantineDue;
    private volatile Deadline startedRecently;

    ServerObserver(
            ManagedServer server,
            DeclaredState declarations,
            LocalWal wal,
            Rewinder rewinder,
            UserSlots slots,
            DiskGuard disks,
            PendingParameters pending) {
        this.server = server;
        this.declarations = declarations;
        this.wal = wal;
        this.rewinder = rewinder;
        this.slots = slots;
        this.disks = disks;
        log = new ServerLog(server.home.data(), server.installation.log());
        observing = server.newConnection();
        installed = new InstalledVersion(server::programs, server.commands);
        statusQuery = new StatusQuery(pending);
        startedRecently = server.waiting.deadline(Duration.ZERO);
        quarantineDue = server.waiting.deadline(Quarantine.AGE_STEP);
    }

    ServerLog log() {
        return log;
    }

    /** Whether the last two postmasters have each exited by themselves, soon after this agent had started them. */
    boolean isCrashLooping() {
        return endedEarlyBefore && hasEndedEarly();
    }

    private boolean hasEndedEarly() {
        return !endedOnPurpose && !startedRecently.hasPassed();
    }

    /** Forgets the previous postmaster, with its sessions and its log entries. */
    void beforeStart() {
        endedEarlyBefore = hasEndedEarly();
        startedRecently = server.waiting.deadline(EARLY_EXIT);
        answered = false;
        endedOnPurpose = false;
        server.session.disconnect();
        observing.disconnect();
        log.skipToEnd();
    }

    /** The agent is about to stop or kill the server, so its exit is not a crash. */
    void expectExit() {
        endedOnPurpose = true;
    }

    PostgresReport observe(Duration timeout) {
        var current = server.activity;
        if (current != null) {
            return PostgresReport.of(current);
        }
        if (server.postmaster.running().isEmpty() && !server.postmaster.adopt()) {
            return observeEnded(timeout);
        }
        var answer = observing.ask(timeout, statusQuery::run);
        if (answer instanceof Sql.Answer.Value<PostgresReport>(var said)) {
            answered = true;
            slotNames = said.userSlots().ready();
            try {
                return completed(said, timeout);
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
        if (server.postmaster.running().isEmpty()) {
            return observeEnded(timeout);
        }
        return log.explaining(FallbackReports.unanswered(answer, answered, server.installation.role()));
    }

    private PostgresReport completed(PostgresReport said, Duration timeout) {
        // In a hands-off pause nothing is compared, and after a release no agent would open the gate.
        server.installation.login().gate(server.settings, gate -> server.handsOff ? gate.permit() : gate.after(said));
        if (server.handsOff) {
            restoreSynchronousStandbys();
        } else {
            undoAlterSystem();
            expireQuarantine();
            server.installation.login().observed(said, server.settings);
        }
        var report = rewinder.withQuarantine(wal.complete(explainPause(said, timeout), timeout));
        wal.observed(report);
        var complete = log.explaining(withDiskUsage(slots.complete(report, server.settings, !server.handsOff)));
        return installed.addTo(server.parameters.complete(
                complete,
                server.settings.cluster().majorVersion(),
                declarations.contentsOf(report),
                server.installation.alterations()));
    }

    private void restoreSynchronousStandbys() {
        try {
            if (server.installation.restoreStandbyNames(server.waiting)) {
                server.postmaster.signal(Signal.HUP);
            }
        } catch (IOException e) {
            LOG.warn("cannot restore synchronous_standby_names in postgresql.conf: {}", e.getMessage());
        }
    }

    private PostgresReport explainPause(PostgresReport report, Duration timeout) {
        if (!report.isReplayPaused()) {
            return report;
        }
        try {
            var ofPrimary = server.inspection.control().settings();
            var exceeded = observing.ask(timeout, connection -> StandbyLimits.exceeded(connection, ofPrimary));
            return StandbyLimits.explain(report, exceeded.toOptional().orElse(List.of()));
        } catch (IOException unreadable) {
            return report;
        }
    }

    private void expireQuarantine() {
        if (quarantineDue.hasPassed()) {
            quarantineDue = server.waiting.deadline(Quarantine.AGE_STEP);
            var retention = server.settings
                    .cluster()
                    .value(NamedSetting.QUARANTINE_RETENTION)
                    .orElseThrow();
            Thread.startVirtualThread(() -> new Quarantine(server.home.quarantine(), server.files).age(retention));
        }
    }

    private void undoAlterSystem() {
        try {
            if (server.installation.undoAlterSystem()) {
                server.postmaster.signal(Signal.HUP);
            }
        } catch (IOException unreadable) {
            LOG.warn("cannot read the ALTER SYSTEM settings: {}", unreadable.toString());
        }
    }

    private PostgresReport withDiskUsage(PostgresReport report) {
        return report.withSupplies(disks.complete(report.supplies())
                .withDisks(
                        DiskSpace.at(server.home.data()),
                        DiskSpace.at(server.home.data().resolve("pg_wal"))));
    }

    private PostgresReport observeEnded(Duration timeout) {
        try {
            // The next primary pushes the same files, perhaps to the same path.
            new AsyncArchiver(server.home).kill();
        } catch (IOException e) {
            LOG.debug("cannot end the asynchronous archive-push: {}", e.toString());
        }
        var left = server.processes.all();
        if (!left.isEmpty()) {
            return FallbackReports.orphaned(left);
        }
        var directory = server.inspection.inspect();
        var ended = withDiskUsage(FallbackReports.exited(
                directory,
                endedOnPurpose,
                directory instanceof DataDirectory.Present ? wal.end(timeout) : Optional.empty()));
        return directory instanceof DataDirectory.Present ? log.explainingExit(ended) : ended;
    }

    boolean adopt() {
        var found = server.postmaster.adopt();
        // A server that is starting says so. One that does not answer may have accepted writes.
        answered = found;
        if (found) {
            log.skipToEnd();
        }
        return found;
    }

    Optional<String> exitCause() {
        return endedOnPurpose
                ? Optional.empty()
                : log.killedProcess()
                        .or(() -> Optional.of(PostgresReport.SUBSCRIPTIONS_AHEAD)
                                .filter(_ -> declarations.subscriptions().areSynchronous()));
    }

    /** The names of all slots that are not lost, as of the last answer. */
    List<String> slotNames() {
        return slotNames;
    }

    List<String> longTransactions() {
        return statusQuery.longTransactions();
    }

    @Override
    public void close() {
        observing.close();
    }
}
