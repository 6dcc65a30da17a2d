package io.matriarch.agent.rejoin;

import io.matriarch.agent.directory.ControlFile;
import io.matriarch.agent.postgres.DiscardRule;
import io.matriarch.agent.postgres.DiscardedWalParameter;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.TimelineCompatibility;
import io.matriarch.agent.postgres.WalStorage;
import io.matriarch.agent.postmaster.RecoveryProgress;
import io.matriarch.agent.postmaster.ServerLog;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.system.Waiting;
import io.matriarch.agent.wal.DataInspection;
import io.matriarch.agent.wal.LocalWal;
import io.matriarch.agent.wal.WalFiles;
import io.matriarch.agent.wal.WalPatch;
import io.matriarch.agent.wal.WalRecords;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.wal.DiscardableWal;
import io.matriarch.protocol.wal.DiscardedWal;
import io.matriarch.protocol.wal.WalDamage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks and repairs the WAL of a server on this machine. */
public record LocalWalStorage(
        Home home,
        ServerFiles files,
        DataInspection inspection,
        LocalWal wal,
        TimelineComparison comparison,
        ServerLog log,
        RecoveryProgress recovery,
        Function<Lsn, WalStorage.Replay> replay,
        LocalDiscards discards,
        Waiting waiting)
        implements WalStorage {
    private static final Logger LOG = LoggerFactory.getLogger(LocalWalStorage.class);

    /** Clients wait this long for a primary's restart while a member's host is down. */
    private static final Duration VERIFY_POLL_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration REPAIR_POLL_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration DOWNLOAD_TIMEOUT = Duration.ofSeconds(10);

    @Override
    public WalStorage.Replay awaitReplay(Lsn target) {
        return replay.apply(target);
    }

    @Override
    public WalStorage.Check repair(Optional<Lsn> replayed, Optional<Lsn> target, List<Upstream> members) {
        var isKnown = wal.isKnownFormat();
        var check = checkAndRepair(replayed, target, isKnown ? members : List.of());
        // Even in an unknown WAL format, a promotion has to learn that the WAL ends within a record.
        return isKnown || !(check instanceof WalStorage.Check.Damaged) ? check : new WalStorage.Check.Intact();
    }

    private WalStorage.Check checkAndRepair(Optional<Lsn> replayed, Optional<Lsn> target, List<Upstream> members) {
        try {
            var control = inspection.control();
            new WalFiles(home.data()).extendTruncated(control);
            if (replayed.isPresent() && target.isPresent()) {
                return repair(
                        control,
                        replayed.get(),
                        target.get(),
                        members,
                        end -> damaged(
                                Optional.of(end),
                                "WAL is readable only up to %s, and no reachable member has the next record"
                                        .formatted(end)));
            }
            if (replayed.isEmpty() && recovery.hasAdvanced()) {
                return new WalStorage.Check.Intact();
            }
            var survey = wal.survey();
            if (survey.damage().isEmpty()) {
                return new WalStorage.Check.Intact();
            }
            // If the end of its WAL is lost, another standby's copy would only hide that it may have acknowledged more.
            var isRepairable = survey.lost().isEmpty()
                    && !survey.run().covers(survey.end())
                    && survey.last().isAtLeast(survey.end());
            var damaged = damaged(replayed, survey.damage().orElseThrow());
            return isRepairable ? repair(control, survey.run().end(), survey.end(), members, _ -> damaged) : damaged;
        } catch (IOException e) {
            return damaged(replayed, "cannot read or repair pg_wal: " + e);
        }
    }

    /**
     * Repairs the first unreadable record within a segment's length of {@code from}: recovery reads ahead, and can stop before it.
     *
     * @param unrepaired the result if the record at that position stays unreadable
     */
    private WalStorage.Check repair(
            ControlFile control,
            Lsn from,
            Lsn target,
            List<Upstream> members,
            Function<Lsn, WalStorage.Check> unrepaired)
            throws IOException {
        var horizon = target.min(new Lsn(from.value() + control.segmentBytes()));
        var run = new WalFiles(home.data()).read(control, from, horizon);
        if (run.end().isAtLeast(horizon)) {
            return new WalStorage.Check.Intact();
        }
        if (run.skipsRecords()) {
            return damaged(Optional.of(from), "the WAL page at %s has a wrong timeline ID".formatted(run.split()));
        }
        if (run.covers(target)) {
            return new WalStorage.Check.EndsInRecord(run.end());
        }
        var ours = new TimelineCompatibility.WalHistory(control.system(), wal.history(), target);
        var poll = new MemberPoll(members, comparison, waiting.deadline(REPAIR_POLL_TIMEOUT));
        for (var answer = poll.next(); answer.isPresent(); answer = poll.next()) {
            copy(answer.get(), ours, control, run.end());
            var next = firstRecord(control, run.end());
            if (!next.end().equals(run.end())) {
                return new WalStorage.Check.Intact();
            }
            if (next.covers(target)) {
                return new WalStorage.Check.EndsInRecord(run.end());
            }
        }
        return unrepaired.apply(run.end());
    }

    private void copy(MemberPoll.Answer other, TimelineCompatibility.WalHistory ours, ControlFile control, Lsn from)
            throws IOException {
        var limit = TimelineCompatibility.commonEnd(ours, other.past());
        if (from.isAtLeast(limit)) {
            return;
        }
        try (var source = comparison.sessionWith(other.member())) {
            new WalPatch(home, files, control, ours.history())
                    .copy(source, other.past().history(), from, limit, waiting.deadline(DOWNLOAD_TIMEOUT))
                    .ifPresent(end -> LOG.warn(
                            "replaced unreadable WAL from {} to {} by the copy on {}{}",
                            from,
                            end,
                            other.member().instance(),
                            logErrorSuffix()));
        }
    }

    private WalRecords.Run firstRecord(ControlFile control, Lsn start) throws IOException {
        return new WalFiles(home.data()).read(control, start, new Lsn(start.value() + 1));
    }

    private WalStorage.Check damaged(Optional<Lsn> readable, String cause) {
        return new WalStorage.Check.Damaged(new WalDamage(readable, cause + logErrorSuffix()));
    }

    private String logErrorSuffix() {
        return log.lastWalError().map("; PostgreSQL: %s"::formatted).orElse("");
    }

    @Override
    public WalStorage.Check verify(List<Upstream> members) {

        try {
            var survey = wal.survey();
            var ours = new TimelineCompatibility.WalHistory(survey.control().system(), wal.history(), survey.end());
            if (survey.damage().isPresent()) {
                return new WalStorage.Check.Damaged(
                        new WalDamage(survey.readable(), survey.damage().orElseThrow()));
            }
            var successors = new ArrayList<Timeline>();
            var poll = new MemberPoll(
                    members,
                    comparison,
                    waiting.deadline(VERIFY_POLL_TIMEOUT),
                    theirs ->
                            theirs.history().current().compareTo(ours.history().current()) > 0);
            for (var answer = poll.next(); answer.isPresent(); answer = poll.next()) {
                var theirs = answer.get().past();
                if (survey.isKnownFormat()
                        && theirs.receives()
                        && theirs.system().equals(ours.system())
                        && theirs.history().equals(ours.history())
                        && !survey.run().covers(theirs.end())) {
                    var cause = "WAL ends at %s, but %s has received it up to %s"
                            .formatted(survey.run().end(), answer.get().member().instance(), theirs.end());
                    return new WalStorage.Check.Damaged(new WalDamage(survey.readable(), cause));
                }
                DiscardedWalParameter.successorOf(ours, answer.get().published(), theirs)
                        .ifPresent(successors::add);
            }
            return WalStorage.Check.undamaged(successors);
        } catch (IOException e) {
            return new WalStorage.Check.Damaged(new WalDamage(Optional.empty(), "cannot read pg_wal: " + e));
        }
    }

    @Override
    public WalStorage.Discard assess(Upstream upstream, DiscardRule.Grounds grounds) {
        return discards.assess(upstream, grounds);
    }

    @Override
    public Outcome quarantine(DiscardedWal discarded) {
        return discards.quarantine(discarded);
    }

    @Override
    public Outcome publish(Timeline timeline, DiscardableWal discardable) {
        return discards.publish(timeline, discardable);
    }

    @Override
    public Outcome relay(Timeline timeline, Upstream source) {
        return discards.relay(timeline, source);
    }
}
