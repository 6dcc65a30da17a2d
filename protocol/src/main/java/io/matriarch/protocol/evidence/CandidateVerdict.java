package io.matriarch.protocol.evidence;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.value.Withers;
import java.util.Optional;

/**
 * How one instance was judged as a candidate for promotion.
 *
 * @param reason the message that explains the verdict
 * @param received the end of the WAL it has, when known
 * @param lagBytes how far that is behind the old primary's highest known position, if known
 */
@Withers
public record CandidateVerdict(
        InstanceId instance,
        Verdict verdict,
        String reason,
        Optional<Lsn> received,
        Optional<Timeline> timeline,
        Optional<Long> lagBytes)
        implements CandidateVerdictBuilder.With {

    public enum Verdict {
        /** It is to be promoted. */
        CHOSEN,
        /** It was eligible, but another was better. */
        ELIGIBLE,
        /** It may not be promoted. */
        REJECTED
    }
}
