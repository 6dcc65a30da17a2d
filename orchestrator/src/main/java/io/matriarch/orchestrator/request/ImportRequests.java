package io.matriarch.orchestrator.request;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.matriarch.protocol.value.Range;
import io.matriarch.protocol.value.Schema;
import java.util.List;
import java.util.Optional;

/** The bodies of the commands of an import. */
public final class ImportRequests {

    public static final int MOST_JOBS = 32;
    public static final int LONGEST_PAUSE_SECONDS = 600;

    private ImportRequests() {}

    /**
     * Starts the import of one database.
     *
     * @param from {@code postgresql://USER@HOST[:PORT]/DATABASE}, optionally with {@code sslmode} and {@code sslrootcert}
     * @param password of that user; it is stored encrypted until the import has ended
     * @param jobs how many tables are copied at once; 4 by default
     * @param trust the owners whose code may run as the superuser
     * @param skipTables the tables that arrive empty, each as {@code schema.table}
     * @param skipSchemas the schemas that are left out
     * @param acceptLocale accept that the two databases have different locales
     * @param dryRun end after the check, which lists the obstacles
     */
    @Schema("ImportStartRequest")
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record Start(
            @JsonProperty(required = true) String from,
            Optional<String> password,
            @Range(min = 1, max = MOST_JOBS) Optional<Integer> jobs,
            Optional<List<String>> trust,
            Optional<List<String>> skipTables,
            Optional<List<String>> skipSchemas,
            Optional<Boolean> acceptLocale,
            Optional<Boolean> dryRun) {

        @Override
        public String toString() {
            return "Start[***]";
        }
    }

    /**
     * Names an import.
     *
     * @param database may be absent while only one is imported
     */
    @Schema("ImportRequest")
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record Which(Optional<String> database) {}

    /**
     * Switches from the source to this cluster.
     *
     * @param database may be absent while only one is imported
     * @param ignoreRoles the roles that do not write, and whose sessions at the source are left alone
     * @param maxPauseSeconds after which the source is reopened instead; 10 by default
     */
    @Schema("ImportSwitchRequest")
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record Switch(
            Optional<String> database,
            Optional<List<String>> ignoreRoles,
            @Range(min = 1, max = LONGEST_PAUSE_SECONDS) Optional<Integer> maxPauseSeconds) {}
}
