package io.matriarch.orchestrator.request;

import io.matriarch.protocol.value.Schema;
import java.util.Optional;

/**
 * The options of a minor upgrade.
 *
 * @param at when to start: a time with a UTC offset, or a delay such as {@code +90min}
 * @param dryRun answer with the events that would be recorded, and record nothing
 */
@Schema("MinorUpgradeRequest")
public record MinorUpgradeRequest(Optional<String> at, Optional<Boolean> dryRun) {}
