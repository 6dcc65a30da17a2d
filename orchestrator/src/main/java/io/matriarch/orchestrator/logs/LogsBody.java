package io.matriarch.orchestrator.logs;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Schema;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Entries from the logs of a cluster's members.
 *
 * @param entries the oldest first
 * @param notes what is missing from them, and why
 * @param more whether a limit has left entries unread: older ones, or with a cursor newer ones, which can be requested at once
 * @param cursor requests what is written after this answer; absent with `until`, or if there are too many members
 */
@Schema("Logs")
public record LogsBody(
        @Is(ClusterName.class) String cluster,
        List<Entry> entries,
        List<Note> notes,
        boolean more,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> cursor) {

    public LogsBody {
        entries = List.copyOf(entries);
        notes = List.copyOf(notes);
    }

    /**
     * One message of a program, with all its lines.
     *
     * @param time by the clock of its host
     * @param estimated whether it has no credible timestamp; it was then written at or before `time`
     * @param file below the instance's directory, or absolute
     * @param text without passwords. Users of the database can put any characters there, so show it only as text
     * @param truncated whether the end of the text is missing
     */
    @Schema("LogEntry")
    public record Entry(
            Instant time,
            boolean estimated,
            @Is(InstanceId.class) String instance,

            @OneOf({"postgres", "agent", "watchdog", "haproxy", "pgbouncer", "pgbackrest", "exporter", "other"})
            String source,

            String file,
            String text,
            boolean truncated) {}

    /**
     * Something that could not be read or searched on a member.
     *
     * @param kind `unreachable` if it gave no answer
     */
    @Schema("LogNote")
    public record Note(
            @Is(InstanceId.class) String instance,
            @OneOf({Note.UNREACHABLE, Note.INCOMPLETE}) String kind,
            String message) {

        public static final String UNREACHABLE = "unreachable";
        public static final String INCOMPLETE = "incomplete";
    }
}
