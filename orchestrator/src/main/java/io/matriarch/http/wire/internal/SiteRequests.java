package io.matriarch.http.wire.internal;

import java.util.Optional;

/** The bodies of the {@code site} commands. */
public final class SiteRequests {

    private SiteRequests() {}

    /** Of a switchover and a demotion. */
    public record Planned(Optional<Boolean> dropSlots, Optional<Boolean> dryRun) {}

    /** At most one of {@code token} and {@code force}. */
    public record Promote(Optional<String> token, Optional<Boolean> force, Optional<Boolean> dryRun) {}

    /** Of the refusal of a token. */
    public record Refuse(String token, Optional<Boolean> dryRun) {}
}
