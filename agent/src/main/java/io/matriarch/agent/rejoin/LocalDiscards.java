package io.matriarch.agent.rejoin;

import io.matriarch.agent.directory.ControlFile;
import io.matriarch.agent.postgres.DiscardRule;
import io.matriarch.agent.postgres.DiscardedWalParameter;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.TimelineCompatibility;
import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.agent.postgres.WalStorage;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.Waiting;
import io.matriarch.agent.wal.DiscardedWalFile;
import io.matriarch.agent.wal.LocalWal;
import io.matriarch.agent.wal.UpstreamSession;
import io.matriarch.agent.wal.WalCommits;
import io.matriarch.agent.wal.WalFiles;
import io.matriarch.agent.wal.WalPages;
import io.matriarch.agent.wal.WalRecords;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.wal.DiscardableWal;
import io.matriarch.protocol.wal.DiscardedWal;
import io.matriarch.protocol.wal.WalPosition;
import java.io.IOException;
import java.time.Duration;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of {@link WalStorage} that concerns discarding WAL: it reads the facts for {@link DiscardRule}, and
 * publishes which WAL was discarded.
 */
public record LocalDiscards(
        Home home,
        LocalWal wal,
        TimelineComparison comparison,
        Rewinder rejoining,
        DiscardedWalFile published,
        Waiting waiting) {

    private static final Logger LOG = LoggerFactory.getLogger(LocalDiscards.class);
    private static final Duration SCAN = Duration.ofMinutes(1);

    WalStorage.Discard assess(Upstream upstream, DiscardRule.Grounds grounds) {
        try (var source = comparison.sessionWith(upstream)) {
            var answer = source.walHistory();
            if (!(answer instanceof Sql.Answer.Value<TimelineCompatibility.WalHistory>(var theirs))) {
                return new WalStorage.Discard.Unknown(upstream.instance() + ": " + answer.problem());
            }
            return assess(source, theirs, grounds);
        }
    }

    private WalStorage.Discard assess(
            UpstreamSession source, TimelineCompatibility.WalHistory theirs, DiscardRule.Grounds grounds) {
        try {
            var survey = wal.survey();
            var control = survey.control();
            var ours = new TimelineCompatibility.WalHistory(
                    control.system(), wal.history(), survey.end(), survey.wasStandby());
            var fit = comparison.unlessForked(TimelineCompatibility.of(ours, theirs), ours, theirs, source);
            var facts = new WalFacts(this, source, ours, theirs, Optional.of(control));
            return withDamage(survey.damage(), new DiscardRule(ours, theirs, grounds, facts).assess(fit));
        } catch (IOException e) {
            var discard = wal.lastNoted(theirs.system())
                    .map(end -> discardedUpTo(end, source, theirs, grounds))
                    .orElseGet(() -> new WalStorage.Discard.Known(Optional.empty(), Optional.empty()));
            return withDamage(Optional.of("cannot read pg_wal: " + e), discard);
        }
    }

    private static WalStorage.Discard withDamage(Optional<String> damage, WalStorage.Discard discard) {
        return discard instanceof WalStorage.Discard.Known known
                ? new WalStorage.Discard.Known(known.wal(), damage)
                : discard;
    }

    /**
     * Uses only the recorded position, and assumes that the server reached it along the upstream's timeline history.
     */
    private WalStorage.Discard discardedUpTo(
            WalPosition end,
            UpstreamSession source,
            TimelineCompatibility.WalHistory theirs,
            DiscardRule.Grounds grounds) {
        var earlier = theirs.history().ancestors().stream()
                .filter(ancestor -> ancestor.timeline().compareTo(end.timeline()) < 0)
                .toList();
        var ours = new TimelineCompatibility.WalHistory(
                theirs.system(), new TimelineHistory(earlier, end.timeline()), end.lsn(), true);
        var facts = new WalFacts(this, source, ours, theirs, Optional.empty());
        return new DiscardRule(ours, theirs, grounds, facts).assess(TimelineCompatibility.of(ours, theirs));
    }

    Outcome quarantine(DiscardedWal discarded) {
        try {
            return rejoining.quarantineTail(
                    discarded.from(),
                    lastTimeline(discarded),
                    discarded.commits().isPresent());
        } catch (IOException e) {
            return new Outcome.Failed("cannot quarantine the diverged WAL: " + e.getMessage());
        }
    }

    /** A damaged history file must not keep a reinit from replacing it. */
    private Timeline lastTimeline(DiscardedWal discarded) {
        try {
            return wal.history().current();
        } catch (IOException unreadable) {
            return discarded.timeline();
        }
    }

    Outcome publish(Timeline timeline, DiscardableWal discardable) {
        try {
            published.write(DiscardedWalParameter.value(timeline, discardable));
            return new Outcome.Done();
        } catch (IOException e) {
            return new Outcome.Failed(e.toString());
        }
    }

    Outcome relay(Timeline timeline, Upstream upstream) {
        try (var source = comparison.sessionWith(upstream)) {
            return source.walHistory()
                    .toOptional()
                    .filter(theirs -> theirs.history().current().equals(timeline))
                    .flatMap(theirs -> publishedBy(source, theirs))
                    .map(discardable -> publish(timeline, discardable))
                    .orElseGet(() -> new Outcome.Failed(
                            "%s has published nothing for timeline %s yet".formatted(upstream.instance(), timeline)));
        }
    }

    private static Optional<DiscardableWal> publishedBy(
            UpstreamSession source, TimelineCompatibility.WalHistory theirs) {
        return source.setting(DiscardedWalParameter.NAME)
                .toOptional()
                .flatMap(value -> DiscardedWalParameter.read(value, theirs));
    }

    /** @param control absent where pg_wal cannot be read */
    private record WalFacts(
            LocalDiscards local,
            UpstreamSession source,
            TimelineCompatibility.WalHistory ours,
            TimelineCompatibility.WalHistory theirs,
            Optional<ControlFile> control)
            implements DiscardRule.Facts {

        @Override
        public Optional<Lsn> recordEnd(Lsn start) {
            if (control.isEmpty()) {
                return Optional.empty();
            }
            try {
                var run = new WalFiles(local.home.data()).read(control.get(), start, new Lsn(start.value() + 1));
                return Optional.of(run.end()).filter(end -> !end.equals(start));
            } catch (IOException unreadable) {
                return Optional.empty();
            }
        }

        /** Two promotions differ even in their first records. */
        @Override
        public boolean isOfAnotherPromotion() {
            var start = recordEnd(ours.history().begin())
                    .filter(_ -> ours.history().equals(theirs.history()))
                    .map(first -> new TimelineCompatibility.WalHistory(ours.system(), ours.history(), first));
            try {
                return start.isPresent()
                        && local.comparison.unlessForked(new Fit.CanStream(), start.get(), theirs, source)
                                instanceof Fit.OtherFork;
            } catch (IOException unreadable) {
                return false;
            }
        }

        @Override
        public DiscardedWal counted(DiscardedWal discarded) {
            if (control.isEmpty() || discarded.from().equals(Lsn.ZERO)) {
                return discarded;
            }
            var commits = new LongSummaryStatistics();
            var visitor = new WalCommits(
                    discarded.from(), commit -> commits.accept(commit.lsn().value()));
            try (var pages = new WalPages(local.home.data().resolve("pg_wal"), ours.history(), control.get())) {
                return new WalRecords(pages, visitor)
                        .endAfter(discarded.from(), local.waiting.deadline(SCAN))
                        .filter(end -> end.isAtLeast(discarded.to()))
                        // A client relies on a prepared transaction as on a commit.
                        .filter(_ -> commits.getCount() > 0 || !visitor.hasSeenPrepare())
                        .map(_ -> discarded.holding(
                                commits.getCount(),
                                Optional.of(new Lsn(commits.getMax())).filter(_ -> commits.getCount() > 0)))
                        .orElse(discarded);
            } catch (IOException e) {
                LOG.warn("cannot count the transactions in the diverged WAL: {}", e.toString());
                return discarded;
            }
        }

        @Override
        public Optional<DiscardableWal> published() {
            return publishedBy(source, theirs);
        }
    }
}
