package io.matriarch.http.wire;

import java.util.Optional;

/** @param at when to start it; see {@link DueTimes} */
public record MinorUpgradeRequest(Optional<String> at, Optional<Boolean> dryRun) {}
