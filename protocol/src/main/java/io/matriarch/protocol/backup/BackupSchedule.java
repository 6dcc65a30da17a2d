package io.matriarch.protocol.backup;

import java.util.List;

/** The schedule of automatic backups. */
public record BackupSchedule(List<Entry> entries) {

    public static final BackupSchedule NIGHTLY = new BackupSchedule(List.of(new Entry("00 01 * * *", BackupType.FULL)));

    public BackupSchedule {
        entries = List.copyOf(entries);
    }

    /**
     * One recurring backup.
     *
     * @param times five fields as crontab(5) has them, in UTC
     */
    public record Entry(String times, BackupType type) {}
}
