package io.matriarch.http.wire;

import java.util.Optional;

/** The body of a command that has no other option. */
public record DryRunRequest(Optional<Boolean> dryRun) {}
