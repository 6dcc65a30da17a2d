package io.matriarch.protocol.job;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.value.NameList;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What a job has found. It has passed if there is neither a finding nor a failure.
 *
 * @param findings damage and failed assertions, one line each; at most {@link #MOST_FINDINGS}
 * @param failure why it could not be carried out to its end
 * @param port where a branch accepts connections
 * @param unchecked the indexes that a check has skipped, if there are any
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record JobResult(
        Duration took,
        Optional<Restored> restored,
        List<String> findings,
        Optional<String> failure,
        Optional<Integer> port,
        Optional<NameList> unchecked) {

    public static final int MOST_FINDINGS = 20;
    public static final int MOST_UNCHECKED = 100;

    public JobResult {
        findings = List.copyOf(findings);
    }

    /** Of a job that has skipped no index. */
    public JobResult(
            Duration took,
            Optional<Restored> restored,
            List<String> findings,
            Optional<String> failure,
            Optional<Integer> port) {
        this(took, restored, findings, failure, port, Optional.empty());
    }

    /**
     * The copy of a drill or a branch.
     *
     * @param bytes of the backup's database
     * @param walBytes replayed
     */
    public record Restored(
            String backup,
            long bytes,
            long walBytes,
            Duration copying,
            Duration replaying,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Instant> reached) {
        /** The measured time to restore. */
        public Duration total() {
            return copying.plus(replaying);
        }
    }

    public static JobResult failed(Duration took, String why) {
        return new JobResult(took, Optional.empty(), List.of(), Optional.of(why), Optional.empty());
    }

    public boolean passed() {
        return findings.isEmpty() && failure.isEmpty();
    }

    /** The failure, or else the first finding; empty text if it has passed. */
    public String problem() {
        return failure.or(() -> findings.stream().findFirst()).orElse("");
    }
}
