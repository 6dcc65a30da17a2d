package io.matriarch.protocol.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.backup.ArchiveHealth;
import io.matriarch.protocol.host.Software;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.job.JobPreparation;
import io.matriarch.protocol.job.JobStatus;
import io.matriarch.protocol.leadership.DurabilityReport;
import java.util.List;
import java.util.Optional;

/**
 * What an agent knows of the soundness of its data and its backups.
 *
 * @param pageDamage the first sign of a damaged page in this data directory
 * @param archive on a primary with backups
 * @param software once the server that runs now has been asked
 * @param durability absent while that is not known, and from an agent of release 0.4.0
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record IntegrityReport(
        Optional<String> pageDamage,
        Optional<ArchiveHealth> archive,
        List<JobStatus> jobs,
        List<JobPreparation> prepared,
        Optional<Software> software,
        Optional<DurabilityReport> durability) {

    public static final IntegrityReport NONE = damaged(Optional.empty());

    public IntegrityReport {
        jobs = List.copyOf(jobs);
        prepared = List.copyOf(prepared);
    }

    public IntegrityReport(
            Optional<String> pageDamage,
            Optional<ArchiveHealth> archive,
            List<JobStatus> jobs,
            List<JobPreparation> prepared) {
        this(pageDamage, archive, jobs, prepared, Optional.empty(), Optional.empty());
    }

    /** One with nothing but page damage. */
    public static IntegrityReport damaged(Optional<String> pageDamage) {
        return new IntegrityReport(pageDamage, Optional.empty(), List.of(), List.of());
    }

    public Optional<JobStatus> job(OperationId id) {
        return jobs.stream().filter(job -> job.id().equals(id)).findFirst();
    }

    /** Empty if it says nothing. */
    public Optional<IntegrityReport> unlessEmpty() {
        return equals(NONE) ? Optional.empty() : Optional.of(this);
    }
}
