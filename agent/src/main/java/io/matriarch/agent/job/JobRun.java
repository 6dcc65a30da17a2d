package io.matriarch.agent.job;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.protocol.backup.RecoveryProgress;
import io.matriarch.protocol.job.JobPreparation;
import io.matriarch.protocol.job.JobResult;
import io.matriarch.protocol.job.JobStatus;
import io.matriarch.protocol.value.NameList;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** One job while it runs: what it reports, and what it has found so far. */
final class JobRun {

    private static final int LONGEST_FINDING = 500;

    private final JobDirectory directory;
    private final ServerSettings settings;
    private final Supplier<ServerSettings> latestSettings;
    private final Runnable changed;
    private final long startedNanos;
    private final CompletableFuture<JobPreparation> preparation = new CompletableFuture<>();
    private final List<String> findings = new CopyOnWriteArrayList<>();
    private volatile Optional<JobResult.Restored> restored = Optional.empty();
    private volatile NameList unchecked = NameList.NONE;
    private volatile JobStatus status;

    JobRun(JobDirectory directory, Supplier<ServerSettings> settings, Runnable changed) {
        this.directory = directory;
        this.settings = settings.get();
        latestSettings = settings;
        this.changed = changed;
        startedNanos = directory.host().waiting().ticker().nanos();
        status = new JobStatus(directory.id(), "starting", Optional.empty(), Optional.empty());
    }

    JobDirectory directory() {
        return directory;
    }

    JobHost host() {
        return directory.host();
    }

    ServerSettings settings() {
        return settings;
    }

    /** {@link #settings} are those with which the job began. */
    ServerSettings latestSettings() {
        return latestSettings.get();
    }

    JobStatus status() {
        return status;
    }

    Duration elapsed() {
        return Duration.ofNanos(host().waiting().ticker().nanos() - startedNanos)
                .truncatedTo(ChronoUnit.MILLIS);
    }

    /** @throws InterruptedIOException if the job was cancelled */
    synchronized void begin(String phase) throws InterruptedIOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("cancelled");
        }
        status = new JobStatus(directory.id(), phase, Optional.empty(), Optional.empty());
        changed.run();
    }

    /** @param share the completed fraction of the phase, from 0 to 1 */
    synchronized void progress(double share) {
        status = new JobStatus(directory.id(), status.phase(), Optional.of((int) (100 * share)), status.result());
    }

    synchronized void progress(double share, RecoveryProgress recovered) {
        status = new JobStatus(
                directory.id(),
                status.phase(),
                Optional.of((int) (100 * share)),
                status.result(),
                Optional.of(recovered));
    }

    void prepared(JobPreparation answer) {
        preparation.complete(answer);
    }

    JobPreparation awaitPrimary() throws IOException {
        begin("preparing");
        var waiting = host().waiting();
        if (!waiting.until(
                waiting.deadline(JobPreparations.TIMEOUT.multipliedBy(2).plusMinutes(1)),
                Duration.ofMillis(100),
                preparation::isDone)) {
            throw new IOException("the primary has not prepared the job");
        }
        var answer = preparation.join();
        if (answer.failure().isPresent()) {
            throw new IOException(answer.failure().get());
        }
        return answer;
    }

    void restored(JobResult.Restored copy) {
        restored = Optional.of(copy);
    }

    void found(String finding) {
        if (findings.size() < JobResult.MOST_FINDINGS) {
            findings.add(shortened(finding));
        }
    }

    synchronized void skipped(NameList indexes) {
        unchecked = unchecked.plus(indexes, JobResult.MOST_UNCHECKED);
    }

    private static String shortened(String text) {
        var line = text.replaceAll("[\\s\\p{Cntrl}]+", " ").strip();
        return line.length() <= LONGEST_FINDING ? line : line.substring(0, LONGEST_FINDING) + "...";
    }

    List<String> findings() {
        return List.copyOf(findings);
    }

    JobResult opened(int port) {
        return new JobResult(elapsed(), restored, findings, Optional.empty(), Optional.of(port));
    }

    JobResult ended(List<String> failures) {
        return new JobResult(
                elapsed(),
                restored,
                findings,
                failures.stream().map(JobRun::shortened).reduce("%s; %s"::formatted),
                Optional.empty(),
                Optional.of(unchecked).filter(indexes -> indexes.total() > 0));
    }

    synchronized void report(String phase, JobResult result) {
        status = new JobStatus(directory.id(), phase, Optional.empty(), Optional.of(result));
        changed.run();
    }
}
