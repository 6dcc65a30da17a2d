package io.matriarch.simulator.node;

import io.matriarch.protocol.host.Software;
import io.matriarch.protocol.job.JobOrders;
import io.matriarch.protocol.job.JobPreparation;
import io.matriarch.protocol.job.JobResult;
import io.matriarch.protocol.job.JobStatus;
import io.matriarch.protocol.job.SideJob;
import io.matriarch.protocol.report.IntegrityReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An agent's answers about checks, drills and branches. A job succeeds as soon as the primary has prepared it; no data are modelled. */
final class VirtualJobs {

    private static final int BRANCH_PORT = 15_432;

    private VirtualJobs() {}

    static IntegrityReport answer(JobOrders orders, @Nullable Software software) {
        return new IntegrityReport(
                Optional.empty(),
                Optional.empty(),
                orders.run().stream().map(job -> status(job, orders)).toList(),
                orders.prepare().stream()
                        .map(job -> new JobPreparation(job.id(), Optional.empty(), Optional.empty()))
                        .toList(),
                Optional.ofNullable(software),
                Optional.empty());
    }

    private static JobStatus status(SideJob job, JobOrders orders) {
        var result = new JobResult(
                Duration.ZERO,
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.of(BRANCH_PORT).filter(_ -> job.work() instanceof SideJob.Branch));
        return new JobStatus(
                job.id(),
                "preparing",
                Optional.empty(),
                Optional.of(result)
                        .filter(_ -> orders.prepared().stream()
                                .anyMatch(done -> done.id().equals(job.id()))));
    }
}
