package io.matriarch.http.wire;

import java.util.Optional;

/**
 * Asks for data of another time.
 *
 * @param to {@code time}, {@code lsn}, {@code xid}, {@code name}, {@code immediate} (as early as the backup allows) or {@code latest} (as
 *     late as the archive allows)
 * @param target the time, such as {@code 2026-01-02T03:04:05Z}, the position, the transaction or the restore point; none for the last two
 * @param backup the label of the backup to begin with; chosen by the target when absent
 * @param timeline by whose history to go; when absent, the one that was live at the target time, or else the current one
 * @param exclusive whether to stop just before the time, the position or the transaction; no when absent
 * @param instance where; who has the backups when absent, first of all the leader
 */
public record RestoreRequest(
        String to,
        Optional<String> target,
        Optional<String> backup,
        Optional<Integer> timeline,
        Optional<Boolean> exclusive,
        Optional<String> instance) {}
