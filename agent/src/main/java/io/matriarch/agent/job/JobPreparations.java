package io.matriarch.agent.job;

import io.matriarch.agent.backup.Archiver;
import io.matriarch.agent.backup.BackupExpiry;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.job.JobPreparation;
import io.matriarch.protocol.job.SideJob;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** The primary's part of each job: a restore point for a copy, amcheck for a check. */
final class JobPreparations {

    static final Duration TIMEOUT = Duration.ofMinutes(15);

    private final JobHost host;
    private final BackupExpiry expiry;
    private final Runnable changed;
    private final Map<OperationId, FutureTask<JobPreparation>> tasks = new LinkedHashMap<>();

    JobPreparations(JobHost host, BackupExpiry expiry, Runnable changed) {
        this.host = host;
        this.expiry = expiry;
        this.changed = changed;
    }

    synchronized void follow(List<SideJob> wanted, ServerSettings settings) {
        var ids = wanted.stream().map(SideJob::id).toList();
        tasks.forEach((id, task) -> {
            if (!ids.contains(id)) {
                task.cancel(true);
            }
        });
        tasks.keySet().retainAll(ids);
        for (var job : wanted) {
            if (!tasks.containsKey(job.id())) {
                var task = new FutureTask<>(() -> prepare(job, settings));
                tasks.put(job.id(), task);
                Thread.ofVirtual().name("prepare").start(() -> {
                    task.run();
                    changed.run();
                });
            }
        }
    }

    synchronized List<JobPreparation> done() {
        return tasks.values().stream()
                .filter(task -> task.state() == Future.State.SUCCESS)
                .map(FutureTask::resultNow)
                .toList();
    }

    private JobPreparation prepare(SideJob job, ServerSettings settings) {
        try {
            if (job.work() instanceof SideJob.Check) {
                new AmcheckExtension(host, settings).create();
                return new JobPreparation(job.id(), Optional.empty(), Optional.empty());
            }
            if (job.work() instanceof SideJob.Branch branch
                    && branch.restoration().isPresent()) {
                return new JobPreparation(job.id(), Optional.empty(), Optional.empty());
            }
            if (!host.waiting()
                    .until(host.waiting().deadline(TIMEOUT), Duration.ofMillis(200), () -> !expiry.isRunning())) {
                throw new IOException("old backups are still being deleted");
            }
            return new JobPreparation(
                    job.id(),
                    Optional.of(new Archiver(host.home(), host.waiting())
                            .archiveRestorePoint(settings, JobPreparation.nameOf(job.id()), TIMEOUT)),
                    Optional.empty());
        } catch (IOException | RuntimeException e) {
            return new JobPreparation(
                    job.id(),
                    Optional.empty(),
                    Optional.of("on %s: %s".formatted(settings.instance(), e.getMessage())));
        }
    }
}
