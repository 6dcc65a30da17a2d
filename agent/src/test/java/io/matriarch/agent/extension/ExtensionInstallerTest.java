package io.matriarch.agent.extension;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postmaster.Programs;
import io.matriarch.core.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExtensionInstallerTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Host host = new Host();
    private final List<Optional<String>> conditions = new CopyOnWriteArrayList<>();

    private final Programs programs;

    ExtensionInstallerTest(@TempDir Path prefix) throws IOException {
        Files.createDirectories(prefix.resolve("share/extension"));
        Files.createFile(prefix.resolve("share/extension/there.control"));
        programs = new Programs(Files.createDirectory(prefix.resolve("bin")), 15);
    }

    @Test
    void installsWhatIsMissingAndSaysThatItMayComeUntilThen() {
        host.offered.add("postgresql-15-semver");
        var arrived = new AtomicInteger();
        var installer = new ExtensionInstaller(host, conditions::add);
        installer.begin(arrived::incrementAndGet);
        assertThat(installer.requestInstall(List.of("there", "semver"), programs))
                .isTrue();
        assertThat(installer.requestInstall(List.of("there", "semver"), programs))
                .isTrue();

        host.gate.countDown();
        Eventually.within(TIMEOUT, () -> arrived.get() == 1);
        assertThat(installer.requestInstall(List.of("semver", "there"), programs))
                .isFalse();
        assertThat(host.installed).containsExactly("postgresql-15-semver, keeping postgresql-15=15.8");
        assertThat(conditions).containsExactly(Optional.empty());
        installer.close();
    }

    @Test
    void oneThatCannotBeHadDoesNotKeepOthersAway() {
        host.gate.countDown();
        host.offered.add("postgresql-15-cron");
        host.offeredLater.add("postgresql-15-semver");
        host.broken.add("postgresql-15-cron");
        var installer = new ExtensionInstaller(host, conditions::add);
        installer.requestInstall(List.of("pg_cron", "nosuch", "semver"), programs);

        Eventually.asserting(
                TIMEOUT,
                () -> assertThat(conditions)
                        .containsExactly(Optional.of("no package provides nosuch for PostgreSQL 15;"
                                + " apt-get install postgresql-15-cron: sudo: a password is required")));
        assertThat(host.installed).containsExactly("postgresql-15-semver, keeping postgresql-15=15.8");
        installer.close();
    }

    @Test
    void aServerThatIsNoPackageGetsNone() {
        host.gate.countDown();
        host.owner = Optional.empty();
        host.offered.add("postgresql-15-semver");
        var installer = new ExtensionInstaller(host, conditions::add);
        installer.requestInstall(List.of("semver"), programs);

        Eventually.asserting(
                TIMEOUT,
                () -> assertThat(conditions)
                        .containsExactly(Optional.of(
                                "cannot install semver: PostgreSQL on this host is not from Debian packages")));
        assertThat(host.installed).isEmpty();
        installer.close();
    }

    /** Installs nothing before its gate is open. */
    private static final class Host implements PackageManager {
        final CountDownLatch gate = new CountDownLatch(1);
        final Set<String> offered = new ConcurrentSkipListSet<>();
        final Set<String> offeredLater = new ConcurrentSkipListSet<>();
        final Set<String> broken = new ConcurrentSkipListSet<>();
        final List<String> installed = new CopyOnWriteArrayList<>();
        Optional<String> owner = Optional.of("postgresql-15=15.8");

        @Override
        public Optional<String> owner(Path file) {
            return owner;
        }

        @Override
        public boolean isInstalled(String name) {
            return false;
        }

        @Override
        public boolean isOffered(String name) {
            return offered.contains(name);
        }

        @Override
        public void refresh() {
            offered.addAll(offeredLater);
        }

        @Override
        public Optional<String> install(String name, String kept) {
            try {
                gate.await();
            } catch (InterruptedException ended) {
                Thread.currentThread().interrupt();
            }
            if (broken.contains(name)) {
                return Optional.of("sudo: a password is required");
            }
            installed.add("%s, keeping %s".formatted(name, kept));
            return Optional.empty();
        }
    }
}
