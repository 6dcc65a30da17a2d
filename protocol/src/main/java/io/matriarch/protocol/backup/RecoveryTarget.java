package io.matriarch.protocol.backup;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.value.Require;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Optional;

/**
 * Up to where archived WAL is applied to a backup that is restored.
 *
 * @see <a href="https://www.postgresql.org/docs/15/runtime-config-wal.html#RUNTIME-CONFIG-WAL-RECOVERY-TARGET">recovery
 *     targets</a>
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
    @JsonSubTypes.Type(value = RecoveryTarget.Moment.class, name = "time"),
    @JsonSubTypes.Type(value = RecoveryTarget.Position.class, name = "lsn"),
    @JsonSubTypes.Type(value = RecoveryTarget.Transaction.class, name = "xid"),
    @JsonSubTypes.Type(value = RecoveryTarget.RestorePoint.class, name = "name"),
    @JsonSubTypes.Type(value = RecoveryTarget.EndOfBackup.class, name = "immediate"),
    @JsonSubTypes.Type(value = RecoveryTarget.EndOfWal.class, name = "latest")
})
public sealed interface RecoveryTarget {

    /** A time as ISO 8601 or PostgreSQL writes it, with its zone. */
    DateTimeFormatter TIME = new DateTimeFormatterBuilder()
            .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
            .appendPattern("[XXX][XX][X]")
            .toFormatter(Locale.ROOT);

    /**
     * Parses a target as a user writes it.
     *
     * @param kind {@code time}, {@code lsn}, {@code xid}, {@code name}, {@code immediate} or {@code latest}
     * @param value absent for the last two kinds
     * @throws IllegalArgumentException with the rule that is broken
     */
    static RecoveryTarget parse(String kind, Optional<String> value) {
        return switch (kind) {
            case "time" -> new Moment(time(needed(kind, value)));
            case "lsn" -> new Position(Lsn.parse(needed(kind, value)));
            case "xid" -> {
                var xid = needed(kind, value);
                Require.that(xid.matches("\\d{1,10}"), "transaction ID '%s' is not a number", xid);
                yield new Transaction(Long.parseLong(xid));
            }
            case "name" -> new RestorePoint(needed(kind, value));
            case "immediate", "latest" -> {
                Require.that(value.isEmpty(), "recovery type %s does not take a target", kind);
                yield kind.equals("latest") ? new EndOfWal() : new EndOfBackup();
            }
            default ->
                throw new IllegalArgumentException(
                        "unknown recovery target type '%s'; expected time, lsn, xid, name, immediate or latest"
                                .formatted(kind));
        };
    }

    private static String needed(
            String kind, @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<String> value) {
        return value.orElseThrow(() -> new IllegalArgumentException(kind + " requires a target"));
    }

    private static Instant time(String text) {
        try {
            return OffsetDateTime.parse(LoggedZones.withOffset(text.strip()).replaceFirst(" ", "T"), TIME)
                    .toInstant();
        } catch (DateTimeParseException wrong) {
            throw new IllegalArgumentException(
                    "'%s' is not a timestamp with time zone, such as 2026-01-02 03:04:05+00".formatted(text), wrong);
        }
    }

    /** The target as it is said after "restored to". */
    default String sentence() {
        return switch (this) {
            case Moment(var at) -> at.toString();
            case Position(var lsn) -> "WAL position " + lsn;
            case Transaction(var xid) -> "transaction " + xid;
            case RestorePoint(var name) -> "restore point " + name;
            case EndOfBackup() -> "the end of the backup";
            case EndOfWal() -> "the end of the archived WAL";
        };
    }

    /** Every commit up to that time. */
    record Moment(Instant at) implements RecoveryTarget {}

    /** All WAL up to that position. */
    record Position(Lsn lsn) implements RecoveryTarget {}

    /**
     * All that was committed up to this transaction, itself included.
     *
     * @param xid its number without the epoch, 3 or more
     */
    record Transaction(long xid) implements RecoveryTarget {
        public Transaction {
            Require.that(
                    xid >= 3 && xid <= 0xFFFF_FFFFL,
                    "transaction ID %s must be a number from 3 to %s",
                    xid,
                    0xFFFF_FFFFL);
        }
    }

    /** The restore point that {@code pg_create_restore_point} has created with this name. */
    record RestorePoint(String name) implements RecoveryTarget {
        public RestorePoint {
            Require.that(
                    name.matches("[^'\\\\\\p{Cntrl}]{1,63}"),
                    "restore point '%s' must be 1 to 63 characters without quotes, backslashes or control characters",
                    name);
        }
    }

    /** As early as the backup allows. */
    record EndOfBackup() implements RecoveryTarget {}

    /** As late as the archive allows. */
    record EndOfWal() implements RecoveryTarget {}
}
