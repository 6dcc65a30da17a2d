package io.matriarch.orchestrator.dns;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.protocol.id.ClusterName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the Prometheus targets and DNS records of all clusters up to date, on its own thread. The files of a cluster
 * whose actor does not answer stay as they are, because its instances may well be running.
 */
public final class ServiceDiscovery implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ServiceDiscovery.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    private static final int MOST_NAMES = 10;

    /** No cluster has a dot in its name. */
    private static final String OTHER_NAMES = "other.names";

    private final ClusterGateway clusters;
    private final List<ClusterFiles> directories;
    private final Path otherNames;
    private final OrchestratorTargets orchestrators;
    private final LongSupplier journalEnd;
    private final Pause pause;
    private final Thread thread;
    private Optional<String> problem = Optional.empty();
    private List<Map.Entry<ClusterName, Long>> otherNamesAsOf = List.of();
    private String otherNamesText = "";

    private ServiceDiscovery(
            ClusterGateway clusters,
            List<ClusterFiles> directories,
            Path otherNames,
            OrchestratorTargets orchestrators,
            LongSupplier journalEnd,
            Pause pause) {
        this.journalEnd = journalEnd;
        this.clusters = clusters;
        this.directories = directories;
        this.otherNames = otherNames;
        this.orchestrators = orchestrators;
        this.pause = pause;
        this.thread = Thread.ofVirtual().name("signposts").unstarted(this::run);
    }

    /**
     * Keeps the files current until it is closed, with little work while {@code journalEnd} does not change.
     *
     * @param targets for Prometheus' targets; created if missing
     * @param hosts for the names and addresses that dnsmasq serves; created if missing
     */
    public static ServiceDiscovery start(
            ClusterGateway clusters,
            Path targets,
            Path hosts,
            OrchestratorTargets orchestrators,
            LongSupplier journalEnd,
            Pause pause) {
        var directories = List.of(
                new ClusterFiles(targets, ".yml", ScrapeTargets::of), new ClusterFiles(hosts, "", DnsRecords::of));
        var keeper = new ServiceDiscovery(
                clusters, directories, hosts.resolve(OTHER_NAMES), orchestrators, journalEnd, pause);
        keeper.thread.start();
        return keeper;
    }

    private void run() {
        try {
            var schedule = new PollSchedule();
            var complete = false;
            while (true) {
                if (schedule.isDue(readJournalEnd(), complete)) {
                    complete = refresh();
                }
                pause.pause(POLL_INTERVAL);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private OptionalLong readJournalEnd() {
        try {
            return OptionalLong.of(journalEnd.getAsLong());
        } catch (RuntimeException unread) {
            LOG.debug("cannot read the end of the journal", unread);
            return OptionalLong.empty();
        }
    }

    /** Returns whether every file is up to date. */
    private boolean refresh() throws InterruptedException {
        try {
            var asked = clusters.each().toCompletableFuture().get();
            var answered = new ArrayList<ClusterView>();
            var silent = new TreeSet<ClusterName>();
            awaitMost(asked.values());
            asked.forEach((cluster, answer) -> {
                var view = answer.toCompletableFuture();
                if (view.isDone() && !view.isCompletedExceptionally()) {
                    view.join().ifPresent(answered::add);
                } else {
                    silent.add(cluster);
                }
            });
            var unchanged = new TreeSet<>(silent);
            answered.stream()
                    .filter(ServiceDiscovery::mayBeOutdated)
                    .forEach(view -> unchanged.add(view.state().name()));
            answered.removeIf(ServiceDiscovery::mayBeOutdated);
            var kept = Stream.<Update>concat(
                    directories.stream().map(files -> () -> files.update(answered, unchanged)),
                    Stream.of(orchestrators::update, () -> updateOtherNames(answered, unchanged)));
            note(kept.flatMap(files -> problem(files).stream())
                    .findFirst()
                    .or(() ->
                            Optional.of(silent).filter(some -> !some.isEmpty()).map(ServiceDiscovery::noResponse)));
            return problem.isEmpty() && unchanged.isEmpty();
        } catch (ExecutionException unread) {
            note(Optional.of("cannot read the list of clusters from the journal"));
            return false;
        }
    }

    /** An old journal names a former primary. Whether it is old shows only once an agent has reported. */
    public static boolean mayBeOutdated(ClusterView view) {
        var states = view.rows().stream().map(ClusterView.Row::state).distinct().toList();
        return view.state().isOutdated()
                || states.contains("unmanaged")
                || (view.state().leader().isPresent() && states.equals(List.of("connecting")));
    }

    /** An overloaded orchestrator would otherwise log another list of hundreds of names every second. */
    private static String noResponse(Collection<ClusterName> silent) {
        return "no response from "
                + (silent.size() > MOST_NAMES ? "more than %d clusters".formatted(MOST_NAMES) : silent);
    }

    /** Waits for all clusters, because one that does not answer may have declared some of the names. */
    private void updateOtherNames(List<ClusterView> clusters, Collection<ClusterName> silent) throws IOException {
        if (silent.isEmpty()) {
            var sequences = clusters.stream()
                    .map(view -> Map.entry(view.state().name(), view.sequence()))
                    .toList();
            if (!sequences.equals(otherNamesAsOf)) {
                otherNamesText = DnsRecords.others(
                        clusters.stream().map(ClusterView::state).toList());
                otherNamesAsOf = sequences;
            }
            ClusterFiles.update(otherNames, otherNamesText);
        }
    }

    /** Waits until all have answered, or until the timeout. */
    private static void awaitMost(Collection<? extends CompletionStage<?>> answers) throws InterruptedException {
        var all = CompletableFuture.allOf(
                answers.stream().map(CompletionStage::toCompletableFuture).toArray(CompletableFuture[]::new));
        try {
            all.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException unanswered) {
            LOG.debug("some clusters are not responding", unanswered);
        }
    }

    /** An update of some files. */
    private interface Update {
        void run() throws IOException;
    }

    /** Runs the update, and returns why it has failed. */
    private static Optional<String> problem(Update files) {
        try {
            files.run();
            return Optional.empty();
        } catch (IOException unwritable) {
            return Optional.of(unwritable.toString());
        }
    }

    private void note(Optional<String> now) {
        if (!now.equals(problem)) {
            now.ifPresentOrElse(
                    why -> LOG.warn("some Prometheus targets and DNS records are out of date: {}", why),
                    () -> LOG.info("Prometheus targets and DNS records are up to date again"));
            problem = now;
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
