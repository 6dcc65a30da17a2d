package io.matriarch.explain;

import io.matriarch.protocol.event.FailoverCompleted;
import io.matriarch.protocol.event.FailoverStarted;
import io.matriarch.protocol.event.LeaderPromoted;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.evidence.PossibleLoss;
import io.matriarch.protocol.evidence.QuarantinedWal;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.story.EventSentences;
import io.matriarch.text.Amounts;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** What an incident lost: as bounded at the decision, and as found later in quarantined WAL. */
final class IncidentLoss {

    private IncidentLoss() {}

    static Incident.Loss of(IncidentEvents events) {
        if (events.kind() == IncidentEvents.Kind.RESTORE) {
            return unknown("everything after the recovery target was discarded on purpose");
        }
        if (events.isInterrupted() && events.newPrimary().isEmpty()) {
            return unknown("unknown");
        }
        if (events.before().isStandby()) {
            return none("none: a standby cluster fetches missing WAL from its upstream");
        }
        var promotions = promotions(events);
        if (promotions.isEmpty()) {
            return none(events.isOpen() ? "none so far" : "none");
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

    /** The decisions by which another instance became primary. One that took the leader key late is confirmed by a decision without a lag. */
    private static List<FailoverStarted> promotions(IncidentEvents events) {
        var started = new TreeMap<InstanceId, FailoverStarted>();
        var effective = new LinkedHashSet<FailoverStarted>();
        for (var step : events.steps()) {
            switch (step.event()) {
                case FailoverStarted e
                when !e.from().equals(Optional.of(e.to())) ->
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

    private static Incident.Loss measured(IncidentEvents events, PossibleLoss bound) {
        var rpo = events.before().settings().rpoBytes();
        var found = Optional.ofNullable(events.quarantine().get(events.oldPrimary()))
                .flatMap(QuarantinedWal::contents);
        var committed = found.map(wal ->
                wal.last().map(last -> last.lsn().bytesAheadOf(wal.from())).orElse(0L));
        var commits = found.map(QuarantinedWal.Contents::commits);
        var unacknowledged = events.before().isQuorum() && bound.equals(PossibleLoss.NONE);
        var withinRpo = committed
                .filter(_ -> !unacknowledged)
                .map(bytes -> bytes <= rpo && (rpo > 0 || commits.orElseThrow() == 0))
                .or(() -> verdict(bound, rpo));
        var text = EventSentences.words(bound);
        if (commits.isPresent()) {
            text = words(commits.get(), committed.orElseThrow(), unacknowledged);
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

    private static String words(long commits, long bytes, boolean unacknowledged) {
        if (commits == 0) {
            return "none: the discarded WAL has no committed transaction";
        }
        var transactions = commits == 1 ? "1 transaction" : commits + " transactions";
        return unacknowledged
                ? "no acknowledged commit; %s still waited for a standby and went to quarantine".formatted(transactions)
                : "%s committed in %s of WAL, kept in quarantine".formatted(transactions, Amounts.bytes(bytes));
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
