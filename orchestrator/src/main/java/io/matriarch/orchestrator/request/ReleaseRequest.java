package io.matriarch.orchestrator.request;

import io.matriarch.protocol.value.Schema;
import java.util.Optional;

/**
 * The options of a release; both are false by default.
 *
 * @param toPatroni restore, start and resume the Patroni that the cluster was adopted from
 * @param dryRun only examine the hosts
 */
@Schema("ReleaseRequest")
public record ReleaseRequest(Optional<Boolean> toPatroni, Optional<Boolean> dryRun) {}
