package io.matriarch.orchestrator.explain;

import io.matriarch.core.text.Amounts;
import io.matriarch.orchestrator.event.EventSentences;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderPromoted;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.evidence.PossibleLoss;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.wal.DiscardedWal;
import io.matriarch.protocol.wal.QuarantinedWal;
import io.matriarch.protocol.wal.Rebuild;
import io.matriarch.protocol.wal.WalPosition;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What an incident lost: as bounded at the decision, and as found later in quarantined WAL. */
final class IncidentLoss {

    private IncidentLoss() {}

    static Incident.Loss of(IncidentEvents events) {
        if (events.kind() == IncidentEvents.Kind.SITE_PROMOTION) {
            return SiteIncident.forcedLoss(events);
        }
        if (SiteIncident.endsWrites(events)) {
            return ofFormerSite(events);
        }
        var ofUpgrade = UpgradeIncident.loss(events);
        if (ofUpgrade.isPresent()) {
            return ofUpgrade.get();
        }
        if (events.kind() == IncidentEvents.Kind.RESTORE) {
            return unknown("everything after the recovery target was discarded on purpose");
        }
        if (events.isInterrupted() && events.newPrimary().isEmpty()) {
            return unknown("unknown");
        }
        if (events.before().isStandby()) {
            return none("none: a standby cluster fetches missing WAL from its upstream");
        }
        var beyond = beyondDecision(events);
        if (beyond.isPresent()) {
            return beyond.get();
        }
        var promotions = promotions(events);
        if (promotions.isEmpty()) {
            return none(events.isOpen() ? "none so far" : "none");
        }
        if (promotions.size() == 1 && hasRejoinedWhole(events, promotions.getFirst())) {
            return new Incident.Loss(
                    Optional.of(0L),
                    Optional.of(0L),
                    Optional.of(0L),
                    Optional.of(0L),
                    Optional.of(true),
                    "none: %s had all WAL, and %s rejoined without discarding any"
                            .formatted(promotions.getFirst().to(), events.oldPrimary()));
        }
        var losses = promotions.stream()
                .flatMap(promotion -> atDecision(promotion).stream())
                .toList();
        var known = losses.stream().mapToLong(PossibleLoss::knownBytes).sum();
        var atMost = Optional.of(losses)
                .filter(all -> all.size() == promotions.size()
                        && all.stream().allMatch(loss -> loss.atMostBytes().isPresent()))
                .map(all -> all.stream()
                        .mapToLong(loss -> loss.atMostBytes().orElseThrow())
                        .sum());
        return measured(events, new PossibleLoss(known, atMost));
    }

    /** An old primary that streams without a rewind or clone has no WAL that its successor lacks. */
    private static boolean hasRejoinedWhole(IncidentEvents events, FailoverStarted promotion) {
        return events.rebuilds().values().stream()
                        .allMatch(rebuild ->
                                rebuild.wal().flatMap(DiscardedWal::commits).equals(Optional.of(0L)))
                && events.rejoin().map(IncidentStep::event).orElse(null) instanceof InstanceJoined joined
                && joined.lastRebuiltIn()
                        .filter(epoch -> epoch.isBefore(promotion.epoch()))
                        .isPresent();
    }

    /** A demoted site has WAL to discard only if the other one was promoted by force. */
    private static Incident.Loss ofFormerSite(IncidentEvents events) {
        if (!events.rebuilds().isEmpty() || !events.quarantine().isEmpty()) {
            return measured(events, new PossibleLoss(0, Optional.empty()));
        }
        return events.kind() == IncidentEvents.Kind.SITE_FENCE
                        && events.rejoin().isEmpty()
                ? unknown("the commits that the other site lacks; `matriarch site rejoin` counts them")
                : none("none");
    }

    /** The decisions by which another instance became primary. One that took the leader key late is confirmed by a decision without a lag. */
    private static List<FailoverStarted> promotions(IncidentEvents events) {
        var started = new TreeMap<InstanceId, FailoverStarted>();
        var effective = new LinkedHashSet<FailoverStarted>();
        for (var step : events.steps()) {
            switch (step.event()) {
                case FailoverStarted e
                when !e.from().equals(Optional.of(e.to())) || e.possibleLoss().isPresent() ->
                    started.merge(
                            e.to(), e, (earlier, later) -> atDecision(later).isPresent() ? later : earlier);
                case LeaderPromoted e when started.containsKey(e.leader()) -> effective.add(started.get(e.leader()));
                case FailoverCompleted e when started.containsKey(e.leader()) -> effective.add(started.get(e.leader()));
                default -> {}
            }
        }
        return List.copyOf(effective);
    }

    /** Earlier releases did not state it; it follows from the candidate's lag as far as that goes. */
    private static Optional<PossibleLoss> atDecision(FailoverStarted failover) {
        if (failover.possibleLoss().isPresent()) {
            return failover.possibleLoss();
        }
        var facts = failover.evidence().stream().map(Evidence::fact).toList();
        if (facts.stream().anyMatch(Evidence.Pledged.class::isInstance)) {
            return Optional.of(PossibleLoss.NONE);
        }
        var endIsKnown = facts.stream()
                .anyMatch(fact -> fact instanceof Evidence.PostgresStopped stopped
                        && stopped.endOfWal().isPresent());
        return failover.candidates().stream()
                .filter(verdict -> verdict.instance().equals(failover.to()))
                .findFirst()
                .flatMap(CandidateVerdict::lagBytes)
                .map(lag -> endIsKnown ? PossibleLoss.exactly(lag) : new PossibleLoss(lag, Optional.empty()));
    }

    /** The largest amount of WAL that a member had and the primary lacked, although no decision accepted its loss. */
    private static Optional<Incident.Loss> beyondDecision(IncidentEvents events) {
        var rpo = events.before().settings().rpoBytes();
        return Stream.concat(events.rebuilds().keySet().stream(), events.quarantine().keySet().stream())
                .flatMap(id ->
                        discardedBy(id, events)
                                .filter(DiscardedWal::beyondDecision)
                                .map(wal -> Map.entry(id, wal))
                                .stream())
                .max(Comparator.comparing(entry -> entry.getValue().to()))
                .map(entry -> {
                    var wal = entry.getValue();
                    var isKept = Optional.ofNullable(events.rebuilds().get(entry.getKey()))
                            .filter(rebuild -> rebuild.method() == Rebuild.Method.KEEP)
                            .isPresent();
                    var withinRpo = rpo == 0
                            ? Optional.of(wal.commits().equals(Optional.of(0L)))
                            : committedBytes(wal).map(bytes -> bytes <= rpo);
                    return new Incident.Loss(
                            Optional.empty(),
                            Optional.empty(),
                            committedBytes(wal),
                            wal.commits(),
                            withinRpo,
                            "%s, which no decision gave up; %s %s"
                                    .formatted(
                                            wal.words(), entry.getKey(), isKept ? "still has it" : "has discarded it"));
                });
    }

    /** Earlier releases recorded only the quarantine, when the member rejoined. */
    private static Optional<DiscardedWal> discardedBy(InstanceId id, IncidentEvents events) {
        return Optional.ofNullable(events.rebuilds().get(id))
                .flatMap(Rebuild::wal)
                .or(() -> Optional.ofNullable(events.quarantine().get(id))
                        .flatMap(wal -> wal.contents()
                                .map(found -> new DiscardedWal(
                                        wal.timeline(),
                                        found.from(),
                                        found.to(),
                                        Optional.of(found.commits()),
                                        found.last().map(QuarantinedWal.Commit::lsn),
                                        wal.timeline().equals(events.leader().timeline())
                                                && events.reliedOn()
                                                        .filter(required ->
                                                                !found.from().isAtLeast(required)
                                                                        && !WalPosition.maySplitRecord(required))
                                                        .isPresent()))));
    }

    private static boolean isQuarantined(InstanceId id, IncidentEvents events) {
        return events.quarantine().containsKey(id)
                || Optional.ofNullable(events.rebuilds().get(id))
                        .filter(rebuild -> rebuild.method() == Rebuild.Method.REWIND)
                        .isPresent();
    }

    private static Optional<Long> committedBytes(DiscardedWal wal) {
        return wal.commits()
                .map(_ -> wal.lastCommit()
                        .map(last -> last.bytesAheadOf(wal.from()))
                        .orElse(0L));
    }

    private static Incident.Loss measured(IncidentEvents events, PossibleLoss bound) {
        var rpo = events.before().settings().rpoBytes();
        var member = Stream.concat(Stream.of(events.oldPrimary()), events.rebuilds().keySet().stream())
                .max(Comparator.comparing(id ->
                        discardedBy(id, events).flatMap(DiscardedWal::commits).orElse(-1L)))
                .orElseThrow();
        // Only the old primary's whole WAL shows everything that was committed.
        var isAll = member.equals(events.oldPrimary())
                && Optional.ofNullable(events.rebuilds().get(member))
                        .flatMap(Rebuild::unreadable)
                        .isEmpty();
        var found =
                discardedBy(member, events).filter(wal -> isAll || wal.commits().orElse(0L) > 0);
        var committed = found.flatMap(IncidentLoss::committedBytes);
        var commits = found.flatMap(DiscardedWal::commits);
        var unacknowledged = events.before().isQuorum() && bound.equals(PossibleLoss.NONE);
        var withinRpo = committed
                .filter(_ -> !unacknowledged)
                .map(bytes -> bytes <= rpo && (rpo > 0 || commits.orElseThrow() == 0))
                .filter(within -> isAll || !within)
                .or(() -> verdict(bound, rpo));
        var text = EventSentences.words(bound);
        if (commits.isPresent()) {
            text = (isAll || unacknowledged ? "" : "at least ")
                    + words(commits.get(), committed.orElseThrow(), unacknowledged, isQuarantined(member, events));
        }
        return new Incident.Loss(
                Optional.of(bound.knownBytes()), bound.atMostBytes(), committed, commits, withinRpo, text);
    }

    /** An upper bound leaves out what was written since the last lag check, so it proves nothing. */
    private static Optional<Boolean> verdict(PossibleLoss bound, long rpoBytes) {
        if (bound.knownBytes() > rpoBytes) {
            return Optional.of(false);
        }
        return Optional.of(true).filter(_ -> bound.equals(PossibleLoss.exactly(bound.knownBytes())));
    }

    private static String words(long commits, long bytes, boolean unacknowledged, boolean quarantined) {
        if (commits == 0) {
            return "none: the discarded WAL has no committed transaction";
        }
        var transactions = commits == 1 ? "1 transaction" : commits + " transactions";
        return unacknowledged
                ? "no acknowledged commit, unless a client canceled it or lowered synchronous_commit; %s that no standby had confirmed %s"
                        .formatted(transactions, quarantined ? "went to quarantine" : "went with a clone")
                : "%s committed in %s of WAL, %s"
                        .formatted(
                                transactions,
                                Amounts.bytes(bytes),
                                quarantined ? "kept in quarantine" : "discarded by a clone");
    }

    private static Incident.Loss none(String text) {
        return new Incident.Loss(
                Optional.of(0L), Optional.of(0L), Optional.empty(), Optional.empty(), Optional.of(true), text);
    }

    private static Incident.Loss unknown(String text) {
        return new Incident.Loss(
                Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), text);
    }
}
