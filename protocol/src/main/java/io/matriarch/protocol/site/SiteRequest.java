package io.matriarch.protocol.site;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.matriarch.protocol.id.SystemIdentifier;
import java.util.Optional;

/** What a cluster is asked as one of two sites. Those that carry a token may be repeated. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
    @JsonSubTypes.Type(value = SiteRequest.Check.class, name = "check"),
    @JsonSubTypes.Type(value = SiteRequest.Demote.class, name = "demote"),
    @JsonSubTypes.Type(value = SiteRequest.Promote.class, name = "promote"),
    @JsonSubTypes.Type(value = SiteRequest.Refuse.class, name = "refuse"),
    @JsonSubTypes.Type(value = SiteRequest.Rejoin.class, name = "rejoin"),
    @JsonSubTypes.Type(value = SiteRequest.Supersede.class, name = "supersede")
})
public sealed interface SiteRequest {

    /** Whether the standby site is ready for a planned switch. Changes nothing. */
    record Check(boolean dropSlots) implements SiteRequest {}

    /**
     * Stop writing and issue a token.
     *
     * @param coordinated the other site is a cluster of this installation, and gets the token from the orchestrator
     * @param dropSlots accepts the loss of users' replication slots that the other site lacks
     */
    record Demote(boolean coordinated, boolean dropSlots) implements SiteRequest {}

    /** @param token if absent, the one that the other site's servers show */
    record Promote(Optional<SiteToken> token, Force force) implements SiteRequest {}

    /** Never promote with this token. */
    record Refuse(SiteToken token) implements SiteRequest {}

    /** Give up the WAL that the writable site lacks, and follow it. */
    record Rejoin() implements SiteRequest {}

    /** The other site of this installation has that record. */
    record Supersede(SystemIdentifier system, SiteRecord record) implements SiteRequest {}

    /** When a site is promoted without a token. */
    enum Force {
        NEVER,
        /** If no server of the other site answers. */
        IF_UNREACHABLE,
        /** Unless a primary answers there. */
        WITHOUT_PRIMARY
    }

    /** For messages and records. */
    default String word() {
        return "site "
                + switch (this) {
                    case Check _ -> "switchover";
                    case Demote demote -> demote.coordinated() ? "switchover" : "demote";
                    case Promote _, Supersede _ -> "promote";
                    case Refuse _ -> "refuse";
                    case Rejoin _ -> "rejoin";
                };
    }
}
