package io.matriarch.protocol.job;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.backup.RestoreSpec;
import java.util.Optional;

/**
 * The restore for which a catalog is read. Of a long catalog, the answer then has the backups that may lead to its target.
 *
 * @param job the drill or branch; absent for a restore of the cluster
 * @param checks whether the agent answers instead with what would make that restore fail before it copies a file
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record RestoreQuery(RestoreSpec restoration, Optional<SideJob.Work> job, boolean checks) {}
