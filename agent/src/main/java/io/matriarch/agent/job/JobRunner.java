package io.matriarch.agent.job;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.job.JobOrders;
import io.matriarch.protocol.job.JobStatus;
import io.matriarch.protocol.job.SideJob;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs each ordered job on a thread of its own, and cleans up after it however it ends. */
final class JobRunner {

    private static final Logger LOG = LoggerFactory.getLogger(JobRunner.class);
    private static final Duration CLEANUP = Duration.ofMinutes(5);

    private final JobHost host;
    private final Runnable changed;
    private final Map<OperationId, Started> started = new LinkedHashMap<>();

    /** Only {@code worker} is ever interrupted; {@code cleaner} waits for it. */
    private record Started(JobRun run, Thread worker, Thread cleaner) {}

    @FunctionalInterface
    private interface Work {
        void in(JobRun run) throws IOException;
    }

    JobRunner(JobHost host, Runnable changed) {
        this.host = host;
        this.changed = changed;
    }

    /** An open branch goes on. Any other job of an earlier agent has failed. */
    synchronized void resume(Supplier<ServerSettings> settings) {
        try {
            for (var directory : JobDirectory.found(host)) {
                start(directory.id(), settings, run -> {
                    if (!Files.exists(directory.branchFile())) {
                        throw new IOException("the agent was restarted during the job");
                    }
                    new BranchJob(run).resume();
                });
            }
        } catch (IOException e) {
            LOG.warn("cannot look for the jobs of an earlier agent: {}", e.toString());
        }
    }

    synchronized void follow(JobOrders orders, Supplier<ServerSettings> settings) {
        var wanted = orders.run().stream().map(SideJob::id).toList();
        started.forEach((id, job) -> {
            if (!wanted.contains(id)) {
                job.worker().interrupt();
            }
        });
        started.entrySet()
                .removeIf(job -> !wanted.contains(job.getKey())
                        && job.getValue().run().status().phase().equals("ended"));
        orders.run().stream()
                .filter(job -> !started.containsKey(job.id()))
                .toList()
                .forEach(job -> start(job.id(), settings, run -> perform(job, run)));
        orders.prepared()
                .forEach(answer -> Optional.ofNullable(started.get(answer.id()))
                        .ifPresent(job -> job.run().prepared(answer)));
    }

    synchronized List<JobStatus> statuses() {
        return started.values().stream().map(job -> job.run().status()).toList();
    }

    synchronized void dropAll() {
        started.values().forEach(job -> job.worker().interrupt());
        host.waiting()
                .until(
                        host.waiting().deadline(CLEANUP),
                        Duration.ofMillis(50),
                        () -> started.values().stream()
                                .noneMatch(job -> job.cleaner().isAlive()));
    }

    private void perform(SideJob job, JobRun run) throws IOException {
        LOG.info("starting {} {}", job.work().word(), job.id());
        host.files().directory(run.directory().root());
        switch (job.work()) {
            case SideJob.Check _ -> new CheckJob(run).perform();
            case SideJob.Drill drill -> new DrillJob(run, drill).perform();
            case SideJob.Branch branch -> new BranchJob(run).perform(branch);
        }
    }

    private void start(OperationId id, Supplier<ServerSettings> settings, Work work) {
        var run = new JobRun(new JobDirectory(host, id), settings, changed);
        var ended = new CompletableFuture<List<String>>();
        var worker = Thread.ofVirtual().name("job").start(() -> {
            try {
                ended.complete(failureOf(run, work));
            } finally {
                ended.complete(List.of("internal error; see the agent's log"));
            }
        });
        var cleaner = Thread.ofVirtual().name("job-cleanup").start(() -> {
            var failures = new ArrayList<>(ended.join());
            var left = failureOf(run, _ -> {
                run.begin("cleaning-up");
                run.directory().delete();
            });
            left.forEach(why -> failures.add("cannot clean up: " + why));
            var result = run.ended(failures);
            LOG.info(
                    "job {} has ended with {} findings{}",
                    id,
                    result.findings().size(),
                    result.failure().map(": %s"::formatted).orElse(""));
            run.report("ended", result);
            if (!left.isEmpty()) {
                host.waiting()
                        .until(
                                host.waiting().deadline(Duration.ofDays(1)),
                                CLEANUP,
                                () -> failureOf(run, _ -> run.directory().delete())
                                        .isEmpty());
            }
        });
        started.put(id, new Started(run, worker, cleaner));
    }

    private static List<String> failureOf(JobRun run, Work work) {
        try {
            work.in(run);
            return List.of();
        } catch (IOException e) {
            return List.of(ServerFiles.describe(e));
        } catch (RuntimeException bug) {
            LOG.error("internal error in job {}", run.directory().id(), bug);
            return List.of(bug.toString());
        }
    }
}
