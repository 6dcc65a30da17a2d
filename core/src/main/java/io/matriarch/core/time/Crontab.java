package io.matriarch.core.time;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import io.matriarch.protocol.backup.BackupSchedule;
import io.matriarch.protocol.backup.BackupType;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Times as crontab(5) has them, and the lines of {@code pg_crontab} that take a backup. */
public final class Crontab {

    private static final CronParser PARSER = new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX));

    /** Five time fields, an optional user, and {@code pg-backup} with an optional type. */
    private static final Pattern BACKUP = Pattern.compile(
            "\\s*(\\S+(?:\\s+\\S+){4})(?:\\s+[a-z_][a-z0-9_-]*)?\\s+(?:/\\S*/)?pg-backup(?:\\s+(full|diff|incr))?\\s*");

    private Crontab() {}

    /** Whether these are five fields as crontab(5) has them. */
    public static boolean isValid(String times) {
        try {
            PARSER.parse(times);
            return true;
        } catch (IllegalArgumentException refused) {
            return false;
        }
    }

    /** The last of these times up to {@code now}, in UTC. */
    public static Optional<Instant> last(String times, Instant now) {
        return ExecutionTime.forCron(PARSER.parse(times))
                .lastExecution(now.plusNanos(1).atZone(ZoneOffset.UTC))
                .map(ZonedDateTime::toInstant);
    }

    /** The backup schedule of a crontab line; empty if it runs another program. */
    public static Optional<BackupSchedule.Entry> backup(String line) {
        var match = BACKUP.matcher(line);
        return match.matches()
                ? Optional.of(new BackupSchedule.Entry(match.group(1).replaceAll("\\s+", " "), type(match.group(2))))
                : Optional.empty();
    }

    /** Without a type, {@code pg-backup} takes an incremental backup. */
    private static BackupType type(@Nullable String word) {
        return switch (word) {
            case "full" -> BackupType.FULL;
            case "diff" -> BackupType.DIFF;
            case null, default -> BackupType.INCR;
        };
    }

    /** The first of these times after {@code now}, in UTC. */
    public static Optional<Instant> next(String times, Instant now) {
        return ExecutionTime.forCron(PARSER.parse(times))
                .nextExecution(now.truncatedTo(ChronoUnit.SECONDS).atZone(ZoneOffset.UTC))
                .map(ZonedDateTime::toInstant);
    }
}
