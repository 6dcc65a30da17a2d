package io.matriarch.protocol.job;

import io.matriarch.protocol.backup.ArchiveHealth;
import java.util.List;

/**
 * All that one agent is to do about jobs. It stops and deletes every job that is not listed.
 *
 * @param prepared the primary's answers for {@code run}
 * @param prepare for the primary: the jobs that wait for it, on whichever host
 * @param holdsExpiry for the primary and the mirrors: whether a backup is being restored or a major upgrade is open, so that none may expire
 * @param damagedBackups of this standby's files, in repositories that only the primary may be able to read
 */
public record JobOrders(
        List<SideJob> run,
        List<JobPreparation> prepared,
        List<SideJob> prepare,
        boolean holdsExpiry,
        List<ArchiveHealth.DamagedBackup> damagedBackups) {

    public static final JobOrders NONE = new JobOrders(List.of(), List.of(), List.of(), false, List.of());

    public JobOrders {
        run = List.copyOf(run);
        damagedBackups = List.copyOf(damagedBackups);
        prepared = List.copyOf(prepared);
        prepare = List.copyOf(prepare);
    }
}
