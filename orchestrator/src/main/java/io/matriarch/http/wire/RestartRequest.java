package io.matriarch.http.wire;

import java.util.Optional;

/**
 * A restart of one instance, or a rolling restart of all.
 *
 * @param pending only where a parameter change waits for a restart
 * @param at when to start it; see {@link DueTimes}
 */
public record RestartRequest(
        Optional<String> instance,
        Optional<Boolean> rolling,
        Optional<Boolean> pending,
        Optional<String> at,
        Optional<Boolean> dryRun) {}
