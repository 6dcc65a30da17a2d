package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.internal.extension.Apt;
import io.matriarch.agent.postgres.internal.extension.ExtensionPackages;
import io.matriarch.agent.postgres.internal.extension.PackageManager;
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
    private static final Duration AGAIN = Duration.ofMinutes(5);

    private final PackageManager packages;
    private final Consumer<Optional<String>> trouble;
    private final LinkedBlockingQueue<Optional<Wish>> wishes = new LinkedBlockingQueue<>();
    private @Nullable Wish told;
    private volatile @Nullable Wish tried;
    private volatile Runnable arrived = () -> {};

    private record Wish(SortedSet<String> extensions, Programs programs) {}

    ExtensionInstaller(PackageManager packages, Consumer<Optional<String>> trouble) {
        this.packages = packages;
        this.trouble = trouble;
        Thread.ofVirtual().name("extensions").start(this::run);
    }

    /**
     * Starts the thread.
     *
     * @param trouble is called with what cannot be installed and why, and with empty once nothing is missing
     */
    public static ExtensionInstaller start(Path workingDirectory, Consumer<Optional<String>> trouble) {
        return new ExtensionInstaller(Apt.of(workingDirectory), trouble);
    }

    /** From now on the callback runs after each installation. */
    public void begin(Runnable arrived) {
        this.arrived = arrived;
    }

    @Override
    public synchronized boolean mayCome(Collection<String> extensions, Programs programs) {
        var wish = new Wish(new TreeSet<>(extensions), programs);
        if (!wish.equals(told)) {
            told = wish;
            wishes.add(Optional.of(wish));
        }
        return !wish.equals(tried);
    }

    private void run() {
        try {
            for (var wish = wishes.take(); wish.isPresent(); wish = next(wish)) {
                supply(wish.get());
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    /** The next request, or the same one after a pause: an operator may have fixed the cause of a failure. */
    private Optional<Wish> next(Optional<Wish> before) throws InterruptedException {
        var next = wishes.poll(AGAIN.toMillis(), TimeUnit.MILLISECONDS);
        return next == null ? before : next;
    }

    private void supply(Wish wish) {
        var installed = new ArrayList<String>();
        var problems = problems(wish, installed);
        trouble.accept(Optional.of(String.join("; ", problems)).filter(_ -> !problems.isEmpty()));
        tried = wish;
        if (!installed.isEmpty()) {
            arrived.run();
        }
    }

    /** Installs what is missing, and returns the failures. */
    private List<String> problems(Wish wish, List<String> installed) {
        var lacking = wish.extensions().stream()
                .filter(extension -> !wish.programs().hasExtension(extension))
                .toList();
        if (lacking.isEmpty()) {
            return List.of();
        }
        var server = packages.owner(wish.programs().of("postgres"));
        if (server.isEmpty()) {
            return List.of("cannot install %s: PostgreSQL on this host is not from Debian packages"
                    .formatted(String.join(", ", lacking)));
        }
        var major = wish.programs().major();
        if (!wish.equals(tried)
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
        wishes.add(Optional.empty());
    }
}
