package io.matriarch.http.wire;

import java.util.Optional;

/** Both are false when absent. */
public record ReleaseRequest(Optional<Boolean> toPatroni, Optional<Boolean> dryRun) {}
