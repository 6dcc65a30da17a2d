package io.matriarch.orchestrator.request;

import io.matriarch.protocol.value.Schema;
import java.util.Optional;

/** The bodies of the {@code site} commands. */
public final class SiteRequests {

    private SiteRequests() {}

    /**
     * The options of a site switchover or a demotion.
     *
     * @param dropSlots accept the loss of users' replication slots that are not ready at the standby site
     * @param dryRun answer with the events that would be recorded, and record nothing
     */
    @Schema("SiteSwitchRequest")
    public record Planned(Optional<Boolean> dropSlots, Optional<Boolean> dryRun) {}

    /**
     * At most one of {@code token} and {@code force}.
     *
     * @param force promote without a token. The {@code reason} of {@code site-role-changed} states the possible loss
     * @param dryRun answer with the events that would be recorded, and record nothing
     */
    @Schema("SitePromoteRequest")
    public record Promote(Optional<String> token, Optional<Boolean> force, Optional<Boolean> dryRun) {}

    /**
     * The token to refuse.
     *
     * @param dryRun answer with the events that would be recorded, and record nothing
     */
    @Schema("SiteRefuseRequest")
    public record Refuse(String token, Optional<Boolean> dryRun) {}
}
