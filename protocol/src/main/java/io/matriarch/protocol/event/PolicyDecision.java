package io.matriarch.protocol.event;

import io.matriarch.protocol.evidence.DecisionInputs;
import java.util.Optional;

/** An event that records a decision about the primary, and can carry the inputs of that decision. */
public interface PolicyDecision {

    /** Absent in events of earlier releases, and where no policy was asked, as for a restore. */
    Optional<DecisionInputs> inputs();

    /** The same event with these inputs. */
    ClusterEvent decidedOn(DecisionInputs recorded);

    /** The same event, short enough for a log line. */
    ClusterEvent withoutInputs();
}
