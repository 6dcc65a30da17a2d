package io.matriarch.agent.rejoin;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.config.Configuration.StartAs;
import io.matriarch.agent.directory.DataLayout;
import io.matriarch.agent.directory.DataReplacement;
import io.matriarch.agent.installation.Installation;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.system.Waiting;
import io.matriarch.agent.wal.DataInspection;
import io.matriarch.agent.wal.LocalWal;
import io.matriarch.agent.wal.Quarantine;
import io.matriarch.agent.wal.QuarantineSummary;
import io.matriarch.agent.wal.Rewind;
import io.matriarch.agent.wal.UpstreamSession;
import io.matriarch.agent.wal.WalFiles;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.PostgresReport;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rewinds a stopped server to the point where its upstream's timeline diverged. Its own WAL from there on is
 * quarantined.
 */
public final class Rewinder {

    private static final Logger LOG = LoggerFactory.getLogger(Rewinder.class);

    /** The wait for a new primary's first checkpoint. Afterwards other tasks may run before the next attempt. */
    private static final Duration CHECKPOINT_WAIT = Duration.ofSeconds(5);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private static final String PRESERVED = "wal";

    private final Home home;
    private final ServerFiles files;
    private final Installation installation;
    private final DataInspection inspection;
    private final LocalWal wal;
    private final TimelineComparison comparison;
    private final Rewind rewind;
    private final Waiting waiting;
    private final InstantSource clock;
    private final QuarantineSummary summary;

    public Rewinder(
            Home home,
            ServerFiles files,
            Installation installation,
            DataInspection inspection,
            LocalWal wal,
            TimelineComparison comparison,
            Rewind rewind,
            Waiting waiting,
            InstantSource clock) {
        this.home = home;
        this.files = files;
        this.installation = installation;
        this.inspection = inspection;
        this.wal = wal;
        this.comparison = comparison;
        this.rewind = rewind;
        this.waiting = waiting;
        this.clock = clock;
        this.summary = new QuarantineSummary(home.quarantine(), files, waiting);
    }

    /** Adds the recently quarantined WAL to {@code report}. */
    public PostgresReport withQuarantine(PostgresReport report) {
        return summary.addTo(report, clock);
    }

    public Outcome follow(Upstream leader, ServerSettings settings, Programs programs) throws IOException {
        try (var history = comparison.sessionWith(leader)) {
            return follow(leader, history, settings, programs);
        }
    }

    private Outcome follow(Upstream leader, UpstreamSession history, ServerSettings settings, Programs programs)
            throws IOException {
        return switch (comparison.compare(leader, history)) {
            case Fit.CanStream _, Fit.InArchive _, Fit.BlocksCommits _ -> new Outcome.Done();
            case Fit.WalRemoved(var why) -> new Outcome.Failed(why);
            case Fit.Foreign(var theirs) ->
                new Outcome.Failed(leader.instance() + " has a different system identifier: " + theirs);
            case Fit.Unknown(var why, var _) -> new Outcome.TimedOut(why);
            case Fit.Untold _ -> {
                // The primary may lack any part of it.
                var kept = quarantineTail(Lsn.ZERO, inspection.control().timeline(), false);
                yield kept instanceof Outcome.Done ? new Outcome.Failed("cannot read the local WAL to its end") : kept;
            }
            case Fit.Ahead(var there, var _) ->
                new Outcome.TimedOut(leader.instance() + " is still a standby, at " + there);
            case Fit.Diverged diverged -> rewind(diverged, leader, history, settings, programs);
            case Fit.OtherFork fork -> {
                var kept = quarantineTail(fork.forkedAt(), wal.history().current(), false);
                yield kept instanceof Outcome.Done
                        ? new Outcome.Failed(wal.survey().damage().orElseGet(() -> notRewindable(fork, leader)))
                        : kept;
            }
        };
    }

    private Outcome rewind(
            Fit.Diverged diverged, Upstream leader, UpstreamSession history, ServerSettings settings, Programs programs)
            throws IOException {
        if (!isReadyFor(history)) {
            return new Outcome.TimedOut(leader.instance() + " has not confirmed a checkpoint since its promotion");
        }
        var kept = quarantineTail(diverged.forkedAt(), wal.history().current(), true, Optional.of(diverged.ours()));
        if (!(kept instanceof Outcome.Done)) {
            return kept;
        }
        comparison.reserveWal(leader, history);
        installation.configure(settings, new StartAs.RewindTarget());
        var outcome = rewindKeepingWal(diverged.forkedAt(), leader, history, settings, programs);
        if (!(outcome instanceof Outcome.Done)
                && !rewind.wasInterrupted()
                && inspection.control().wasStandby()) {
            // Nothing was changed. Without standby.signal it would be no candidate, and a forced start would continue
            // its timeline.
            installation.configure(settings, new StartAs.DetachedStandby());
        }
        if (outcome instanceof Outcome.Done) {
            wal.wasReplaced();
            installation.configure(settings, new StartAs.Standby(leader));
            LOG.info(
                    "rewound from {} to {}, where the timeline of {} diverged",
                    diverged.ours(),
                    diverged.forkedAt(),
                    leader.instance());
        }
        return outcome;
    }

    private Outcome rewindKeepingWal(
            Lsn fork, Upstream leader, UpstreamSession history, ServerSettings settings, Programs programs)
            throws IOException {
        var control = inspection.control();
        var aside = besideWal().fresh(PRESERVED);
        var layout = new DataLayout(home.data(), files);
        var links = layout.foreignLinks();
        try (var common = new RewindWal(home.data(), aside, files, fork, control.segmentBytes())) {
            if (control.checkpoint().isAtLeast(fork)) {
                // A checkpoint after the divergence may have removed the WAL of the last one before it.
                common.fetchOlder(history);
            }
            common.preserve();
            common.reuse(history, control);
            // Not left idle for as long as pg_rewind runs.
            history.close();
            // pg_rewind fails on a link where the source has a directory.
            for (var name : links.keySet()) {
                Files.delete(home.data().resolve(name));
            }
            var configuration = installation.configuration(settings);
            var outcome = rewind.from(
                    configuration.connectionTo(leader) + " dbname=" + Configuration.SUPERUSER,
                    programs,
                    configuration.restoreCommand().isPresent(),
                    common.launcher(home.directory()));
            if (outcome instanceof Outcome.Done) {
                common.putBack(inspection.control());
            }
            return outcome;
        } finally {
            layout.relink(links);
        }
    }

    /** Hard links need the file system of the WAL. */
    private DataReplacement besideWal() throws IOException {
        var link = home.data().resolve("pg_wal");
        var real = (Files.isSymbolicLink(link) ? link : home.data()).toRealPath();
        return new DataReplacement(files.mayRename(real) ? real : home.data(), files);
    }

    /** Puts back what recovery needs of the WAL that an earlier agent has preserved, and deletes the rest. */
    public void finishRewind() {
        try {
            if (!Files.exists(home.data())) {
                return;
            }
            var aside = besideWal().unfinished(PRESERVED);
            if (!Files.isDirectory(aside)) {
                return;
            }
            if (!rewind.wasInterrupted() && Files.exists(home.data().resolve("backup_label"))) {
                var control = inspection.control();
                var start = WalFiles.recoveryStart(home.data(), control);
                new RewindWal(home.data(), aside, files, start, control.segmentBytes()).putBack(control);
            }
            files.deleteTree(aside);
        } catch (IOException e) {
            LOG.warn("cannot put back the WAL that was preserved for pg_rewind: {}", e.toString());
        }
    }

    /** Until the primary's pg_control shows its new timeline, pg_rewind produces a standby that does not start. */
    private boolean isReadyFor(UpstreamSession leader) {
        var shown = new AtomicBoolean();
        waiting.until(waiting.deadline(CHECKPOINT_WAIT), POLL_INTERVAL, () -> {
            var answer = leader.showsTimeline().toOptional();
            shown.set(answer.orElse(false));
            return answer.orElse(true);
        });
        return shown.get();
    }

    /** @param isExact whether the timelines diverge at {@code fork}, rather than somewhere after it */
    Outcome quarantineTail(Lsn fork, Timeline timeline, boolean isExact) throws IOException {
        return quarantineTail(fork, timeline, isExact, Optional.empty());
    }

    private Outcome quarantineTail(Lsn fork, Timeline timeline, boolean isExact, Optional<Lsn> end) throws IOException {
        var segmentBytes = inspection.control().segmentBytes();
        var quarantine = new Quarantine(home.quarantine(), files);
        var now = clock.instant();
        var outcome = quarantine.saveTail(home.data(), timeline, fork, end, segmentBytes, now);
        if (outcome instanceof Outcome.Done) {
            summary.describe(
                    quarantine.placeOf(timeline, now),
                    timeline,
                    Optional.of(fork).filter(_ -> isExact),
                    segmentBytes,
                    now);
        }
        return outcome;
    }

    private static String notRewindable(Fit.OtherFork fork, Upstream leader) {
        return "%s diverged at or after %s under the same timeline ID, which pg_rewind cannot detect"
                .formatted(leader.instance(), fork.forkedAt());
    }
}
