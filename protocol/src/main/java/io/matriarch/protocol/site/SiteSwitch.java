package io.matriarch.protocol.site;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.OperationId;
import java.time.Instant;
import java.util.Optional;

/**
 * One cluster's part in a change of direction. Both clusters use the same operation id.
 *
 * @param coordinated whether this orchestrator delivers the token
 * @param epoch the cluster's when the phase began
 * @param abortedBecause set once the switch is to be undone
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record SiteSwitch(
        OperationId operation,
        Phase phase,
        Instant since,
        boolean coordinated,
        Epoch epoch,
        Optional<SiteToken> token,
        Optional<String> abortedBecause) {

    /** The names are stored. */
    public enum Phase {
        /** The primary still serves. */
        CHECKPOINT,
        /** Clients are held, the primary stops, and nothing fails over. */
        STOPPING,
        /** The token is issued, so the other site may be writable at any moment. */
        DEMOTED,
        /** The other site is asked to refuse the token. */
        WITHDRAWING,
        /** The other site is writable, and the leader connects to it without discarding WAL. */
        FOLLOWING,
        /** The members connect, and are rewound where necessary. */
        REJOINING,
        /** The members have to reach the token's position; also those of the issuer after a refusal. */
        CATCHING_UP,
        /** This site is the writable one, and has yet to acknowledge a commit. */
        PROMOTING
    }

    public SiteSwitch next(Phase next, Epoch in, Instant now) {
        return new SiteSwitch(operation, next, now, coordinated, in, token, abortedBecause);
    }

    public SiteSwitch with(Optional<SiteToken> other) {
        return new SiteSwitch(operation, phase, since, coordinated, epoch, other, abortedBecause);
    }

    /** The first reason stays. */
    public SiteSwitch aborted(String why) {
        return new SiteSwitch(
                operation, phase, since, coordinated, epoch, token, Optional.of(abortedBecause.orElse(why)));
    }
}
