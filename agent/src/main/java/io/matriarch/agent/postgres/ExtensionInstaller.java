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
 * Installs the packages of declared extensions that this host lacks, on a thread of its own. Nothing waits for it, and the server stays as it
 * is: what would take another version of PostgreSQL is not installed.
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
     * Begins to work.
     *
     * @param trouble hears what cannot be had, and why; nothing once all is there
     */
    public static ExtensionInstaller start(Path workingDirectory, Consumer<Optional<String>> trouble) {
        return new ExtensionInstaller(Apt.of(workingDirectory), trouble);
    }

    /** From now on {@code arrived} is run each time that something was installed. */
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

    /** Whatever is wished then, or the same once more: somebody may have seen to what was in the way. */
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

    /** Installs what is missing, and returns what could not be. */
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

    /** Ends the work, but for what is being installed: that goes on, whatever becomes of this process. */
    @Override
    public void close() {
        wishes.add(Optional.empty());
    }
}
