package io.matriarch.core.failover;

import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.NodeView;
import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.report.PostgresReport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The observations about the primary that a suspicion or a failover decision quotes in the journal. */
final class LeaderEvidence {

    private LeaderEvidence() {}

    /** The evidence for a suspicion of the primary. */
    static List<Evidence> of(Leadership leader, LeaderCondition condition, Observations observed, Instant now) {
        var evidence = new ArrayList<Evidence>();
        switch (condition) {
            case LeaderCondition.Healthy w -> {}
            case LeaderCondition.Pending w -> {}
            case LeaderCondition.Stopped s ->
                evidence.add(new Evidence.PostgresStopped(leader.instance(), s.endOfWal(), s.seenAt()));
            case LeaderCondition.Unhealthy u ->
                evidence.add(new Evidence.PostgresUnhealthy(leader.instance(), u.what(), u.seenAt()));
            case LeaderCondition.Unreachable u ->
                evidence.add(new Evidence.AgentUnreachable(leader.instance(), u.silence(), now));
        }
        evidence.add(leaderKey(observed, now));
        observed.node(leader.instance())
                .fencedAt()
                .ifPresent(at -> evidence.add(new Evidence.FencedOverSsh(leader.instance(), at)));
        return evidence;
    }

    static Evidence leaderKey(Observations observed, Instant now) {
        return switch (observed.key()) {
            case LeaderKey.Held held -> new Evidence.LeaderKeyHeld(held.holder(), held.revision(), now);
            case LeaderKey.Absent absent -> new Evidence.LeaderKeyAbsent(absent.revision(), now);
            case LeaderKey.Unknown u -> new Evidence.LeaderKeyUnknown(Duration.between(observed.keySince(), now), now);
        };
    }

    /** {@code reason}, and why the primary has crashed if its agent knows. */
    static String withCause(String reason, NodeView primary) {
        return primary.postgres()
                .flatMap(PostgresReport::crashCause)
                .filter(cause -> !reason.contains(cause))
                .map(cause -> reason + "; the primary ended: " + cause)
                .orElse(reason);
    }

    static Assessment withCause(Assessment assessment, NodeView primary) {
        return switch (assessment) {
            case Assessment.Promote a -> a.withReason(withCause(a.reason(), primary));
            case Assessment.Detach a ->
                new Assessment.Detach(a.standbys(), withCause(a.reason(), primary), a.evidence());
            case Assessment.RestartLeader a ->
                new Assessment.RestartLeader(withCause(a.reason(), primary), a.evidence(), a.candidates());
            case Assessment.Nothing _, Assessment.Wait _, Assessment.Refuse _ -> assessment;
        };
    }
}
