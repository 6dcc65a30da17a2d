package io.matriarch.core.failover;

import io.matriarch.core.observation.StoredStandbys;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.value.Withers;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** The policy's verdict on the primary. Every answer but {@link Nothing} has a reason. */
public sealed interface Assessment {

    /** The primary is healthy, or the policy does not apply now. */
    record Nothing() implements Assessment {}

    /** It is too early to decide; {@code needs} asks for what is missing. */
    record Wait(String code, String reason, List<Evidence> evidence, SortedSet<Need> needs) implements Assessment {
        public Wait {
            evidence = List.copyOf(evidence);
            needs = java.util.Collections.unmodifiableSortedSet(new TreeSet<>(needs));
        }
    }

    /** No standby may be promoted. */
    record Refuse(String code, String reason, List<Evidence> evidence, List<CandidateVerdict> candidates)
            implements Assessment {
        public Refuse {
            evidence = List.copyOf(evidence);
            candidates = List.copyOf(candidates);
        }
    }

    /**
     * {@code candidate} becomes primary in the next epoch.
     *
     * @param standbys in quorum mode, its synchronous standbys
     * @param revokedAt in quorum mode, the revision of etcd's synchronous set for which the promotion is safe
     */
    @Withers
    record Promote(
            InstanceId candidate,
            String reason,
            List<Evidence> evidence,
            List<CandidateVerdict> candidates,
            Optional<StandbySet> standbys,
            Optional<Long> revokedAt)
            implements Assessment, AssessmentPromoteBuilder.With {
        public Promote {
            evidence = List.copyOf(evidence);
            candidates = List.copyOf(candidates);
        }
    }

    /**
     * The synchronous standbys are detached from the primary, in the next epoch.
     *
     * @param standbys its synchronous set, as etcd records it
     */
    record Detach(StoredStandbys standbys, String reason, List<Evidence> evidence) implements Assessment {
        public Detach {
            evidence = List.copyOf(evidence);
        }
    }

    /** The primary is restarted in place, because it has WAL that no standby has. */
    record RestartLeader(String reason, List<Evidence> evidence, List<CandidateVerdict> candidates)
            implements Assessment {
        public RestartLeader {
            evidence = List.copyOf(evidence);
            candidates = List.copyOf(candidates);
        }
    }

    /** What has to be known or done before the policy can go on. */
    enum Need {
        /** Reports of the standbys from after the primary's failure. */
        FRESH_REPORTS,
        /** A fresh read of the leader key. */
        LEADER_KEY,
        /** Killing the primary's PostgreSQL over SSH. */
        FENCE
    }
}
