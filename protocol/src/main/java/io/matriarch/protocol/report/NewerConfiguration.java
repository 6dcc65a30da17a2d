package io.matriarch.protocol.report;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.Member;
import java.time.Instant;
import java.util.List;

/**
 * An agent's configuration file that this journal has not issued: proof that the journal is older than the cluster.
 * Holds no secret.
 *
 * @param instance on whose host it was found
 * @param issuedAt by the orchestrator's clock; the file's modification time where the file does not say
 * @param differences descriptions of what it has that the journal lacks
 */
public record NewerConfiguration(
        InstanceId instance,
        Instant issuedAt,
        List<Member> members,
        boolean paused,
        boolean handsOff,
        List<String> differences) {

    public NewerConfiguration {
        members = List.copyOf(members);
        differences = List.copyOf(differences);
    }

    /** Whether an adoption that replaces all configurations issued up to {@code limit} replaces this one. */
    public boolean isReplacedBy(Instant limit) {
        return !issuedAt.isAfter(limit);
    }
}
