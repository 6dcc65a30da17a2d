package io.matriarch.protocol.spec;

import java.util.List;

/** When backups are taken by themselves. */
public record BackupSchedule(List<Entry> entries) {

    public static final BackupSchedule NIGHTLY = new BackupSchedule(List.of(new Entry("00 01 * * *", BackupType.FULL)));

    public BackupSchedule {
        entries = List.copyOf(entries);
    }

    /**
     * One kind of backup, over and over.
     *
     * @param times five fields as crontab(5) has them, in UTC
     */
    public record Entry(String times, BackupType type) {}
}
