package io.matriarch.agent.rejoin;

import io.matriarch.agent.config.ServerTls;
import io.matriarch.agent.postgres.MemberSettings;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postgres.TimelineCompatibility;
import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.agent.postgres.Timelines;
import io.matriarch.agent.postmaster.RecoveryProgress;
import io.matriarch.agent.sql.ReplicationLogin;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.wal.DataInspection;
import io.matriarch.agent.wal.HistoryFiles;
import io.matriarch.agent.wal.LocalWal;
import io.matriarch.agent.wal.Quarantine;
import io.matriarch.agent.wal.TornRecord;
import io.matriarch.agent.wal.UpstreamSession;
import io.matriarch.agent.wal.WalDifference;
import io.matriarch.agent.wal.WalFiles;
import io.matriarch.agent.wal.WalSample;
import io.matriarch.agent.wal.WalSurvey;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.report.PostgresReport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether the local data can stream from an upstream. It compares their timeline histories, and the WAL itself
 * where both still have it.
 */
public final class TimelineComparison {

    /** SQLSTATEs: no rule in pg_hba.conf, no privilege, no such database, a closed database. */
    private static final List<String> REFUSALS = List.of("28000", "42501", "3D000", "55000");

    private static final Logger LOG = LoggerFactory.getLogger(TimelineComparison.class);

    /** Twice the default {@code wal_decode_buffer_size}. */
    private static final long READ_AHEAD_BYTES = 1 << 20;

    private final Home home;
    private final Supplier<ServerSettings> settings;
    private final ReplicationLogin login;
    private final DataInspection inspection;
    private final LocalWal wal;
    private final Supplier<Optional<PostgresReport>> localStatus;
    private final RecoveryProgress recovery;
    private final WalArchive archive;
    private final HistoryFiles histories;
    private final Ticker ticker;

    /**
     * The upstream and its timeline history, if the last comparison of the stopped server has found a {@link
     * TornRecord}.
     */
    private volatile Optional<Map.Entry<Upstream, TimelineCompatibility.WalHistory>> tornBefore = Optional.empty();

    /** @param localStatus the local server's status; empty unless it runs */
    public TimelineComparison(
            Home home,
            Supplier<ServerSettings> settings,
            ReplicationLogin login,
            DataInspection inspection,
            LocalWal wal,
            Supplier<Optional<PostgresReport>> localStatus,
            RecoveryProgress recovery,
            WalArchive archive,
            HistoryFiles histories,
            Ticker ticker) {
        this.home = home;
        this.settings = settings;
        this.login = login;
        this.inspection = inspection;
        this.wal = wal;
        this.localStatus = localStatus;
        this.recovery = recovery;
        this.archive = archive;
        this.histories = histories;
        this.ticker = ticker;
    }

    /** Opens a session with the upstream. The caller closes it. */
    public UpstreamSession sessionWith(Upstream leader) {
        var now = settings.get();
        return new UpstreamSession(leader, new ServerTls(now, home.secrets()).towards(leader), settings, login, ticker);
    }

    public Fit compare(Upstream leader) {
        try (var history = sessionWith(leader)) {
            return compare(leader, history);
        }
    }

    /** Uses a session that the caller keeps, because a login costs a new agent more than all the queries. */
    public Fit compare(Upstream leader, UpstreamSession history) {
        try {
            var report = localStatus.get();
            // Before the upstream is asked: a streaming standby would otherwise seem to be ahead of it.
            var ours = report.flatMap(this::ownPast);
            var theirs = report.isEmpty() ? history.walHistoryAfterBoot() : history.walHistory();
            if (!(theirs instanceof Sql.Answer.Value<TimelineCompatibility.WalHistory>(var past))) {
                return unknown(leader, theirs);
            }
            if (report.isEmpty() && wal.isStopped()) {
                return whenStopped(leader, past, history);
            }

            if (ours.isEmpty()) {
                return whenEndIsUnknown(leader, past, history);
            }
            var fit = unlessForked(TimelineCompatibility.of(ours.get(), past), ours.get(), past, history);
            if (!(fit instanceof Fit.CanStream)) {
                return fit;
            }
            var replayed = report.flatMap(PostgresReport::replayed);
            if (replayed.isPresent()
                    && hasSkippedRecords(replayed.get(), ours.get().end())) {
                return new Fit.OtherFork(replayed.get(), ours.get().end());
            }
            var kept = ifWalIsKept(ours.get().end(), leader, past, history);
            return kept instanceof Fit.CanStream
                            && report.filter(PostgresReport::replayIsBlocked).isPresent()
                            && waitsForUs(leader, history)
                    ? new Fit.BlocksCommits()
                    : kept;
        } catch (IOException e) {
            return new Fit.Unknown("cannot read the local data directory: " + e.getMessage());
        }
    }

    /** Part of a start, because a comparison can run beside other work. The WAL is read again for the same reason. */
    public void passOverTornRecord(Upstream leader) throws IOException {
        var theirs = tornBefore.filter(found -> found.getKey().equals(leader)).map(Map.Entry::getValue);
        tornBefore = Optional.empty();
        if (theirs.isPresent() && wal.isStopped()) {
            var survey = wal.survey();
            var ours = new TimelineCompatibility.WalHistory(survey.control().system(), wal.history(), survey.end());
            if (survey.isWhole() && TimelineCompatibility.of(ours, theirs.get()) instanceof Fit.CanStream) {
                new TornRecord(histories, wal)
                        .passOver(survey, ours.history().current(), theirs.get().history());
            }
        }
    }

    /** Whether recovery has skipped records. Streaming would rewrite that page, and recovery would go on after them. */
    private boolean hasSkippedRecords(Lsn replayed, Lsn end) throws IOException {
        return !replayed.isAtLeast(end)
                && new WalFiles(home.data())
                        .read(inspection.control(), replayed, end.min(new Lsn(replayed.value() + READ_AHEAD_BYTES)))
                        .skipsRecords();
    }

    /** A standby fetches unreadable WAL again by streaming. Anything else with such WAL is cloned: pg_rewind would miss the changes in it. */
    private Fit whenStopped(Upstream leader, TimelineCompatibility.WalHistory theirs, UpstreamSession history)
            throws IOException {
        WalSurvey survey;
        TimelineCompatibility.WalHistory ours;
        try {
            survey = wal.survey();
            ours = new TimelineCompatibility.WalHistory(survey.control().system(), wal.history(), survey.end());
        } catch (IOException e) {
            LOG.warn("cannot read the timeline history and WAL of the data directory: {}", e.getMessage());
            return new Fit.Untold();
        }
        var fit = unlessForked(TimelineCompatibility.of(ours, theirs), ours, theirs, history);
        // WAL of an unknown format may stream on, but is rewound only if all of it was read.
        if (survey.isWhole() || (!survey.isKnownFormat() && fit instanceof Fit.CanStream)) {
            tornBefore = Optional.of(Map.entry(leader, theirs))
                    .filter(_ -> fit instanceof Fit.CanStream
                            && !survey.run().end().isAtLeast(survey.run().split()));
            return fit instanceof Fit.CanStream
                    ? ifWalIsKept(wal.gap().orElse(ours.end()), leader, theirs, history)
                    : fit;
        }
        survey.damage().ifPresent(why -> LOG.warn("{}", why));
        if (fit instanceof Fit.CanStream) {
            return survey.wasStandby() && !survey.run().skipsRecords()
                    ? ifWalIsKept(survey.run().end(), leader, theirs, history)
                    : new Fit.OtherFork(survey.run().end(), ours.end());
        }
        return fit instanceof Fit.Diverged(var fork, var end) ? new Fit.OtherFork(fork, end) : fit;
    }

    private Optional<TimelineCompatibility.WalHistory> ownPast(PostgresReport report) {
        try {
            return wal.walHistory(report);
        } catch (IOException e) {
            LOG.warn("cannot read the timeline history and WAL of the data directory: {}", e.getMessage());
            return Optional.empty();
        }
    }

    private boolean waitsForUs(Upstream leader, UpstreamSession history) {
        return leader.epoch().isPresent()
                && history.waitsFor(StandbyName.of(settings.get().instance(), leader.epoch()));
    }

    /**
     * A standby that is not consistent yet may lack WAL for that. Then the WAL that it needs is known, although its end
     * is not.
     */
    private Fit whenEndIsUnknown(Upstream leader, TimelineCompatibility.WalHistory theirs, UpstreamSession history) {
        try {
            var gap = wal.gap();
            var fits = wal.walHistoryToConsistency()
                    .filter(ours -> TimelineCompatibility.of(ours, theirs) instanceof Fit.CanStream);
            if (gap.isPresent() && fits.isPresent()) {
                var kept = ifWalIsKept(gap.get(), leader, theirs, history);
                if (!(kept instanceof Fit.CanStream)) {
                    return kept;
                }
            }
        } catch (IOException e) {
            LOG.debug("cannot determine which WAL recovery needs: {}", e.getMessage());
        }
        return new Fit.Untold(recovery.hasAdvanced());
    }

    /** Compares the WAL itself, as far as both still have it. */
    public Fit unlessForked(
            Fit fit,
            TimelineCompatibility.WalHistory ours,
            TimelineCompatibility.WalHistory theirs,
            UpstreamSession leader)
            throws IOException {
        var same = TimelineCompatibility.sameUpTo(fit, ours);
        var piece = same.isEmpty()
                ? Optional.<WalSample>empty()
                : wal.pieceBefore(same.get(), ours.history().current());
        if (piece.isEmpty()) {
            return fit;
        }
        var answer = leader.sameRange(piece.get(), theirs.history().current());
        if (answer instanceof Sql.Answer.TimedOut || answer instanceof Sql.Answer.Unreachable) {
            return new Fit.Unknown(answer.problem());
        }
        if (!(answer instanceof Sql.Answer.Value<ByteBuffer>(var bytes))
                || !bytes.hasRemaining()
                || bytes.equals(piece.get().bytes())) {
            return fit;
        }
        return new WalDifference(home, piece.get(), bytes, inspection.control().segmentBytes())
                .isFork(leader, theirs.history().current())
                .map(isFork -> isFork ? TimelineCompatibility.forked(ours, theirs) : fit)
                .orElseGet(() -> new Fit.Unknown(
                        "cannot fetch the WAL segment " + piece.get().file()));
    }

    private static Fit unknown(Upstream leader, Sql.Answer<?> answer) {
        return new Fit.Unknown(
                leader.instance() + ": " + answer.problem(),
                answer instanceof Sql.Answer.Rejected<?>(var state, var _) && REFUSALS.contains(state));
    }

    /**
     * Streaming begins with the segment in which the local WAL ends. A member that does not answer is assumed to have
     * it; an external upstream's refusal is reported. If the WAL is available and this standby's slot there is lost,
     * the slot is recreated.
     */
    private Fit ifWalIsKept(Lsn end, Upstream leader, TimelineCompatibility.WalHistory theirs, UpstreamSession history)
            throws IOException {
        var now = settings.get();
        var slot = now.instance().slotName();
        var needed = Quarantine.segmentName(
                        new Timeline(1), end, inspection.control().segmentBytes())
                .substring(Quarantine.TIMELINE_DIGITS);
        var answer = history.keptFor(slot, needed);
        if (!(answer instanceof Sql.Answer.Value<UpstreamSession.Kept>(var kept))) {
            return MemberSettings.isMember(now, leader) ? new Fit.CanStream() : unknown(leader, answer);
        }
        var there = kept.segment();
        if (!there && !isArchived(end, theirs.history())) {
            return new Fit.WalRemoved(leader.instance() + " has removed the WAL after " + end);
        }
        if (kept.slotLost() && MemberSettings.isMember(now, leader) && !MemberSettings.isNostream(now)) {
            reserve(leader, history, slot);
        }
        if (!there || MemberSettings.isNostream(now)) {
            histories.learn(theirs.history());
        }
        return there ? new Fit.CanStream() : new Fit.InArchive();
    }

    private boolean isArchived(Lsn position, TimelineHistory leader) throws IOException {
        var bytes = inspection.control().segmentBytes();
        var segment = position.value() / bytes;
        return archive.mayHave(
                WalFiles.fileName(Timelines.timelineOfSegment(leader, segment, bytes), segment, bytes), settings.get());
    }

    /** Creates this standby's slot on the upstream, so that the WAL is retained until it streams. */
    public void reserveWal(Upstream leader) {
        try (var history = sessionWith(leader)) {
            reserveWal(leader, history);
        }
    }

    public void reserveWal(Upstream leader, UpstreamSession history) {
        var now = settings.get();
        if (MemberSettings.isMember(now, leader) && !MemberSettings.isNostream(now)) {
            reserve(leader, history, now.instance().slotName());
        }
    }

    private static void reserve(Upstream leader, UpstreamSession history, String slot) {
        var answer = history.reserve(slot);
        if (!(answer instanceof Sql.Answer.Value<Boolean>)) {
            LOG.warn("cannot create a replication slot on {}: {}", leader.instance(), answer.problem());
        }
    }
}
