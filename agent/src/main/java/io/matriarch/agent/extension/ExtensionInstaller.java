package io.matriarch.agent.extension;

import io.matriarch.agent.postmaster.Programs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs the packages of declared extensions that this host lacks, on a thread of its own. No caller waits for it. A
 * package that needs another version of PostgreSQL is not installed.
 */
public final class ExtensionInstaller implements ExtensionSupply, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ExtensionInstaller.class);
    private static final Duration RETRY_INTERVAL = Duration.ofMinutes(5);

    private final PackageManager packages;
    private final Consumer<Optional<String>> problemListener;
    private final LinkedBlockingQueue<Optional<Request>> requests = new LinkedBlockingQueue<>();
    private @Nullable Request requested;
    private volatile @Nullable Request tried;
    private volatile Runnable onInstalled = () -> {};

    private record Request(SortedSet<String> extensions, Programs programs) {}

    ExtensionInstaller(PackageManager packages, Consumer<Optional<String>> problemListener) {
        this.packages = packages;
        this.problemListener = problemListener;
        Thread.ofVirtual().name("extensions").start(this::run);
    }

    /**
     * Starts the thread.
     *
     * @param problemListener is called with what cannot be installed and why, and with empty once nothing is missing
     */
    public static ExtensionInstaller start(Path workingDirectory, Consumer<Optional<String>> problemListener) {
        return new ExtensionInstaller(Apt.of(workingDirectory), problemListener);
    }

    /** From now on the callback runs after each installation. */
    public void begin(Runnable onInstalled) {
        this.onInstalled = onInstalled;
    }

    @Override
    public synchronized boolean requestInstall(Collection<String> extensions, Programs programs) {
        var request = new Request(new TreeSet<>(extensions), programs);
        if (!request.equals(requested)) {
            requested = request;
            requests.add(Optional.of(request));
        }
        return !request.equals(tried);
    }

    private void run() {
        try {
            for (var request = requests.take(); request.isPresent(); request = next(request)) {
                supply(request.get());
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    /** The next request, or the same one after a pause: an operator may have fixed the cause of a failure. */
    private Optional<Request> next(Optional<Request> before) throws InterruptedException {
        var next = requests.poll(RETRY_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        return next == null ? before : next;
    }

    private void supply(Request request) {
        var installed = new ArrayList<String>();
        var problems = problems(request, installed);
        problemListener.accept(Optional.of(String.join("; ", problems)).filter(_ -> !problems.isEmpty()));
        tried = request;
        if (!installed.isEmpty()) {
            onInstalled.run();
        }
    }

    /** Installs what is missing, and returns the failures. */
    private List<String> problems(Request request, List<String> installed) {
        var lacking = request.extensions().stream()
                .filter(extension -> !request.programs().hasExtension(extension))
                .toList();
        if (lacking.isEmpty()) {
            return List.of();
        }
        var server = packages.owner(request.programs().of("postgres"));
        if (server.isEmpty()) {
            return List.of("cannot install %s: PostgreSQL on this host is not from Debian packages"
                    .formatted(String.join(", ", lacking)));
        }
        var major = request.programs().major();
        if (!request.equals(tried)
                && lacking.stream().anyMatch(extension -> find(extension, major).isEmpty())) {
            packages.refresh();
        }
        var problems = new ArrayList<String>();
        for (var extension : lacking) {
            find(extension, major)
                    .map(name -> install(name, server.get(), installed))
                    .orElseGet(
                            () -> Optional.of("no package provides %s for PostgreSQL %d".formatted(extension, major)))
                    .ifPresent(problems::add);
        }
        return List.copyOf(problems);
    }

    private Optional<String> find(String extension, int major) {
        return ExtensionPackages.of(extension, major).stream()
                .filter(packages::isOffered)
                .findFirst();
    }

    private Optional<String> install(String name, String server, List<String> installed) {
        if (packages.isInstalled(name)) {
            return Optional.empty();
        }
        LOG.info("installing {}", name);
        var problem = packages.install(name, server);
        if (problem.isEmpty()) {
            installed.add(name);
        }
        return problem.map(why -> "apt-get install %s: %s".formatted(name, why));
    }

    /** Ends the thread. An installation in progress goes on, even if the agent exits. */
    @Override
    public void close() {
        requests.add(Optional.empty());
    }
}
