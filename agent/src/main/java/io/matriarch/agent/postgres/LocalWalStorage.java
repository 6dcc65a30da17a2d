package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.internal.DiscardRule;
import io.matriarch.agent.postgres.internal.WalStorage;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.internal.DiscardedWal;
import io.matriarch.protocol.internal.RecordedHistory;
import io.matriarch.protocol.internal.WalDamage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks and repairs the WAL of a server on this machine. */
record LocalWalStorage(
        Home home,
        ServerFiles files,
        DataInspection inspection,
        OwnWal wal,
        Comparison comparison,
        ServerLog log,
        RecoveryProgress recovery,
        Function<Lsn, WalStorage.Replay> replay,
        Waiting waiting)
        implements WalStorage {
    private static final Logger LOG = LoggerFactory.getLogger(LocalWalStorage.class);

    /** Clients wait this long for a primary's restart while a member's host is down. */
    private static final Duration BEFORE_START = Duration.ofSeconds(1);

    private static final Duration FOR_REPAIR = Duration.ofSeconds(3);
    private static final Duration DOWNLOAD = Duration.ofSeconds(10);
    private static final Duration SCAN = Duration.ofMinutes(1);

    @Override
    public WalStorage.Replay awaitReplay(Lsn target) {
        return replay.apply(target);
    }

    @Override
    public WalStorage.Check repair(Optional<Lsn> replayed, Optional<Lsn> target, List<Upstream> members) {
        try {
            var control = inspection.control();
            new WalFiles(home.data()).extendTruncated(control.segmentBytes());
            if (replayed.isPresent() && target.isPresent()) {
                return repair(control, replayed.get(), target.get(), members)
                        .orElseGet(() -> damaged(
                                replayed,
                                "WAL is readable only up to %s, and no reachable member has the next record"
                                        .formatted(replayed.get())));
            }
            if (replayed.isEmpty() && recovery.hasAdvanced()) {
                return new WalStorage.Check.Readable();
            }
            var survey = wal.survey();
            if (survey.damage().isEmpty()) {
                return new WalStorage.Check.Readable();
            }
            // With the end of its WAL lost, another standby's copy would only hide that it may have acknowledged more.
            var repaired = survey.lost().isEmpty()
                            && !survey.run().covers(survey.end())
                            && survey.last().isAtLeast(survey.end())
                    ? repair(control, survey.run().end(), survey.end(), members)
                    : Optional.<WalStorage.Check>empty();
            return repaired.orElseGet(() -> damaged(replayed, survey.damage().orElseThrow()));
        } catch (IOException e) {
            return damaged(replayed, "cannot read or repair pg_wal: " + e);
        }
    }

    /** Empty if the record at {@code from} stays unreadable. */
    private Optional<WalStorage.Check> repair(ControlFile control, Lsn from, Lsn target, List<Upstream> members)
            throws IOException {
        var found = examine(control, from, target);
        if (found.isPresent()) {
            return found;
        }
        var ours = new Fitness.Past(control.system(), wal.history(), target);
        var poll = new MemberPoll(members, comparison, waiting.deadline(FOR_REPAIR));
        for (var answer = poll.next(); answer.isPresent(); answer = poll.next()) {
            var member = answer.get().member();
            var limit = Fitness.commonEnd(ours, answer.get().past());
            if (from.isAtLeast(limit)) {
                continue;
            }
            try (var source = comparison.historyOf(member)) {
                new WalPatch(home, files, control, ours.history())
                        .copy(source, answer.get().past().history(), from, limit, waiting.deadline(DOWNLOAD))
                        .ifPresent(end -> LOG.warn(
                                "replaced unreadable WAL from {} to {} by the copy on {}{}",
                                from,
                                end,
                                member.instance(),
                                quotation()));
            }
            found = examine(control, from, target);
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private Optional<WalStorage.Check> examine(ControlFile control, Lsn from, Lsn target) throws IOException {
        var run = firstRecord(control, from);
        if (from.isAtLeast(target) || !run.end().equals(from)) {
            return Optional.of(new WalStorage.Check.Readable());
        }
        return run.covers(target) ? Optional.of(new WalStorage.Check.EndsInRecord(from)) : Optional.empty();
    }

    private WalRecords.Run firstRecord(ControlFile control, Lsn start) throws IOException {
        return new WalFiles(home.data()).read(control, start, new Lsn(start.value() + 1));
    }

    private WalStorage.Check damaged(Optional<Lsn> readable, String cause) {
        return new WalStorage.Check.Damaged(new WalDamage(readable, cause + quotation()));
    }

    private String quotation() {
        return log.lastWalError().map("; PostgreSQL: %s"::formatted).orElse("");
    }

    @Override
    public WalStorage.Check verify(List<Upstream> members) {
        var poll = new MemberPoll(members, comparison, waiting.deadline(BEFORE_START));
        try {
            var survey = wal.survey();
            var history = wal.history();
            var damage = survey.damage()
                    .or(() -> Stream.generate(poll::next)
                            .takeWhile(Optional::isPresent)
                            .flatMap(Optional::stream)
                            .filter(answer -> answer.past().receives()
                                    && answer.past()
                                            .system()
                                            .equals(survey.control().system())
                                    && answer.past().history().equals(history)
                                    && !survey.run().covers(answer.past().end()))
                            .findFirst()
                            .map(answer -> "WAL ends at %s, but %s has received it up to %s"
                                    .formatted(
                                            survey.run().end(),
                                            answer.member().instance(),
                                            answer.past().end())));
            return damage.<WalStorage.Check>map(
                            cause -> new WalStorage.Check.Damaged(new WalDamage(survey.readable(), cause)))
                    .orElseGet(WalStorage.Check.Readable::new);
        } catch (IOException e) {
            return new WalStorage.Check.Damaged(new WalDamage(Optional.empty(), "cannot read pg_wal: " + e));
        }
    }

    @Override
    public WalStorage.Discard assess(Upstream upstream, Optional<RecordedHistory> recorded) {
        try (var source = comparison.historyOf(upstream)) {
            var answer = source.past();
            if (!(answer instanceof Sql.Answer.Value<Fitness.Past>(var theirs))) {
                return new WalStorage.Discard.Unknown(upstream.instance() + ": " + answer.problem());
            }
            var survey = wal.survey();
            var control = survey.control();
            var ours = new Fitness.Past(control.system(), wal.history(), survey.end(), survey.wasStandby());
            var fit = comparison.unlessForked(Fitness.of(ours, theirs), ours, theirs, source);
            var discard = DiscardRule.assess(fit, ours, theirs, recorded, start -> firstRecordEnd(control, start));
            return discard instanceof WalStorage.Discard.Known(var discarded, var _)
                    ? new WalStorage.Discard.Known(
                            fit instanceof Fit.Diverged && discarded.isPresent()
                                    ? Optional.of(counted(discarded.get(), ours.history(), control))
                                    : discarded,
                            survey.damage())
                    : discard;
        } catch (IOException e) {
            return new WalStorage.Discard.Known(Optional.empty(), Optional.of("cannot read pg_wal: " + e));
        }
    }

    private Optional<Lsn> firstRecordEnd(ControlFile control, Lsn start) {
        try {
            return Optional.of(firstRecord(control, start).end()).filter(end -> !end.equals(start));
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    private DiscardedWal counted(DiscardedWal discarded, TimelineHistory history, ControlFile control) {
        var commits = new LongSummaryStatistics();
        try (var pages = new WalPages(home.data().resolve("pg_wal"), history, control)) {
            return new WalRecords(
                            pages,
                            new WalCommits(
                                    discarded.from(),
                                    commit -> commits.accept(commit.lsn().value())))
                    .endAfter(discarded.from(), waiting.deadline(SCAN))
                    .filter(end -> end.isAtLeast(discarded.to()))
                    .map(_ -> discarded.holding(
                            commits.getCount(),
                            Optional.of(new Lsn(commits.getMax())).filter(_ -> commits.getCount() > 0)))
                    .orElse(discarded);
        } catch (IOException e) {
            LOG.warn("cannot count the transactions in the diverged WAL: {}", e.toString());
            return discarded;
        }
    }
}
