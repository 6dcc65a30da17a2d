package io.matriarch.agent.recovery;

import io.matriarch.agent.config.InheritedConfiguration;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.system.ServerFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Keeps the copy of a drill, a branch or a {@code pg_pitr} cluster from acting as its source. It is applied in single-user mode, before any
 * server runs on the data. That server then has no background workers, and so no scheduled jobs.
 */
public record CopyIsolation(Path data) {

    /** What an operator needs to resume the subscriptions after a true recovery. */
    private static final String SUBSCRIPTIONS = "matriarch.subscriptions.csv";

    /** What ALTER SYSTEM or an adoption has left of the source's archiving. */
    private static final Pattern NOT_INHERITED = Pattern.compile(
            "(?is)\\s*(archive_(command|cleanup_command|library|mode)|recovery_end_command|restore_command)[\\s='].*");

    private static final Pattern WORKERS = Pattern.compile("(?is)\\s*max_worker_processes[\\s='].*");

    /**
     * One statement on each line. With its slot's name, even DROP SUBSCRIPTION in the copy would drop the slot that the
     * source reads.
     */
    String statements() {
        return """
                COPY (SELECT datname, subname, subslotname, subenabled FROM pg_subscription s JOIN pg_database d ON d.oid = s.subdbid) TO %s (FORMAT csv, HEADER)
                UPDATE pg_subscription SET subenabled = false, subslotname = NULL
                """.formatted(Quoting.literal(data.resolve(SUBSCRIPTIONS).toString()));
    }

    /** After the statements have run. */
    void finish() throws IOException {
        ServerFiles.sync(data.resolve(SUBSCRIPTIONS));
        forgetSettings();
    }

    /** A standby that is made from the source's backup needs only this, because it replays the statements. */
    public void forgetSettings() throws IOException {
        var altered = data.resolve("postgresql.auto.conf");
        BackupRecovery.removeLines(altered, NOT_INHERITED);
        BackupRecovery.removeLines(altered, WORKERS);
        var adopted = data.resolve(InheritedConfiguration.IN_DATA_DIRECTORY).resolve(InheritedConfiguration.SETTINGS);
        if (Files.exists(adopted)) {
            BackupRecovery.removeLines(adopted, NOT_INHERITED);
        }
    }
}
