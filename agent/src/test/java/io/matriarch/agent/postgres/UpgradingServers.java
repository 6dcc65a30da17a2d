package io.matriarch.agent.postgres;

import static io.matriarch.agent.server.LocalServers.assertDone;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.agent.directory.ControlBytes;
import io.matriarch.agent.directory.ControlFile;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.core.testing.Eventually;
import io.matriarch.protocol.backup.BackupSecrets;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.upgrade.StepResult;
import io.matriarch.protocol.upgrade.UpgradeConsent;
import io.matriarch.protocol.upgrade.UpgradeMessage;
import io.matriarch.protocol.upgrade.UpgradeStep;
import io.matriarch.protocol.upgrade.UpgradedData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A real primary and standby, on which a test orders the steps of an upgrade to PostgreSQL 18 as an orchestrator would. */
public final class UpgradingServers implements AutoCloseable {

    public static final int TO = 18;
    private static final OperationId UPGRADE = new OperationId("op");

    public final LocalServers herd;
    public final LocalServers.Animal primary;
    public final LocalServers.Animal standby;
    public final List<String> trusted = new ArrayList<>();
    private final int from;
    private Optional<UpgradedData> upgraded = Optional.empty();

    public UpgradingServers(int from, Path newBin, Map<String, String> parameters) throws IOException {
        this.from = from;
        var usual = ClusterSettings.defaults().withMajorVersion(from);
        var declared = LocalServers.declared(usual, usual.port(), List.of(), List.of(), new TreeMap<>(parameters));
        herd = LocalServers.of(
                2,
                "",
                declared,
                new TreeMap<>(),
                BackupSecrets.NONE,
                List.of(newBin.toString(), bin(from).toString()));
        primary = herd.member(1);
        standby = herd.member(2);
    }

    /** See upgrade_programs in scripts/postgresql-versions.sh. Without that version the test is skipped. */
    public static Path bin(int major) throws IOException {
        var cache = System.getenv()
                .getOrDefault(
                        "MATRIARCH_POSTGRESQL_CACHE",
                        "/var/tmp/matriarch-postgresql-" + Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
        var found = Stream.of(cache + "/", "/usr/lib/postgresql/", "/usr/pgsql-")
                .map(prefix -> Path.of(prefix + major, "bin"))
                .filter(bin -> Files.isExecutable(bin.resolve("pg_upgrade")))
                .findFirst();
        assumeTrue(found.isPresent(), "PostgreSQL %s is not installed; ./dev matrix installs it".formatted(major));
        return found.orElseThrow();
    }

    public void build() {
        herd.bootstrap(1);
        herd.join(2, 1);
    }

    public StepResult run(LocalServers.Animal member, UpgradeStep step) {
        var order = new UpgradeMessage.Order(
                UPGRADE,
                new Epoch(1),
                step,
                from,
                TO,
                upgraded,
                Optional.of(new UpgradeConsent(trusted, false, Optional.empty())));
        var result = member.server()
                .upgrade()
                .run(
                        order,
                        member.settings(),
                        offset -> primary.server().upgrade().chunk(UPGRADE, offset));
        upgraded = upgraded.or(result::upgraded);
        return result;
    }

    /** Returns the step's notes. */
    public String succeeds(LocalServers.Animal member, UpgradeStep step) {
        var result = run(member, step);
        assertThat(result.failure()).as(step.word()).isEmpty();
        return String.join("\n", result.notes());
    }

    /** Returns the reason. */
    public String fails(LocalServers.Animal member, UpgradeStep step) {
        return run(member, step).failure().orElseThrow(() -> new AssertionError(step.word() + " has succeeded"));
    }

    public void stop() throws IOException {
        stopPrimary();
        standby.server().upgrade().setAwaitsLinking(true);
        assertDone(standby.server().stop(LocalServers.LIMIT));
        standby.server().upgrade().setAwaitsLinking(false);
    }

    /** Returns once the standby has replayed the shutdown checkpoint. */
    void stopPrimary() throws IOException {
        assertDone(primary.server().stop(LocalServers.LIMIT));
        var checkpoint = control(primary).checkpoint();
        Eventually.asserting(
                LocalServers.LIMIT,
                () -> assertThat(standby.query("SELECT pg_last_wal_replay_lsn() > '%s'".formatted(checkpoint)))
                        .isEqualTo("t"));
    }

    public void start() {
        assertDone(primary.server().startPrimary());
        LocalServers.awaitState(primary, ServerState.RUNNING);
        assertDone(primary.server().converge());
        assertDone(standby.server().startStandby(primary.asUpstream()));
        herd.awaitStreaming(2, 1);
    }

    public static ControlFile control(LocalServers.Animal member) throws IOException {
        return ControlBytes.read(member.home().data().resolve("global/pg_control"))
                .orElseThrow();
    }

    @Override
    public void close() {
        herd.close();
    }
}
