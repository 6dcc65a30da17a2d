package io.matriarch.simulator.rounds;

import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.installation.OrchestratorProcess;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.installation.WorkDirectory;
import io.matriarch.simulator.lab.Lab;
import io.matriarch.simulator.lab.LabHost;
import io.matriarch.simulator.lab.LabNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A lab with the writers' tables, and what its rounds have made of it. */
final class Testbed implements AutoCloseable {

    /** With the fallback stopped and one host lost, a primary and a synchronous standby remain. */
    static final int HOSTS = 4;

    final Lab lab;
    final OperatorClient control;
    final Software software;
    final Ledger ledger = new Ledger();
    Declaration declared;

    private final WorkDirectory versions;

    private Testbed(Lab lab, Software software, WorkDirectory versions, Declaration declared) {
        this.lab = lab;
        this.software = software;
        this.versions = versions;
        this.declared = declared;
        control = new OperatorClient(lab);
    }

    static Testbed build(
            LabNetwork net,
            ClusterSettings settings,
            Software software,
            Scenario first,
            RealTime time,
            Consumer<String> progress)
            throws InterruptedException, IOException {
        // An upgrade looks for the new version beside the old one.
        var versions = new WorkDirectory(Files.createTempDirectory(Path.of("/tmp"), "matriarch-versions-"));
        try {
            Files.setPosixFilePermissions(versions.root(), PosixFilePermissions.fromString("rwxr-xr-x"));
            for (var home : software.homes().entrySet()) {
                Files.createSymbolicLink(versions.root().resolve(home.getKey().toString()), home.getValue());
            }
            var configuration = "matriarch.postgres.bin-directory = \"%s/%d/bin\"\n"
                    .formatted(versions.root(), software.oldMajor());
            var declared = new Declaration(32, true, software.hasBackups(first));
            var lab = Lab.build(
                    OrchestratorProcess.ownJar(),
                    configuration,
                    declared::inventory,
                    net,
                    settings,
                    HOSTS,
                    time,
                    progress);
            return new Testbed(lab, software, versions, declared);
        } catch (InterruptedException | IOException | RuntimeException failed) {
            versions.delete();
            throw failed;
        }
    }

    void createTables() throws InterruptedException {
        if (!lab.time()
                .await(
                        Duration.ofMinutes(2),
                        () -> control.snapshot().orElseThrow().unsettled("").isEmpty())) {
            throw new InstallationFailure("the new cluster is not ready: "
                    + control.snapshot().orElseThrow().unsettled(""));
        }
        database(primary()).query(Database.SCHEMA);
    }

    /** A confirmed upgrade uses up the old version, and an adoption ends the backups. */
    boolean suits(Scenario scenario) {
        return scenario.upgrades()
                ? major(primary()) == software.oldMajor()
                        && declared.tls()
                        && declared.backups() == software.hasBackups(scenario)
                : declared.backups() || !scenario.needsBackups();
    }

    LabHost primary() {
        var leader = lab.api().cluster().leader();
        return lab.hosts().stream()
                .filter(host -> leader.equals(Optional.of(host.toString())))
                .findFirst()
                .orElseThrow(() -> new InstallationFailure("the cluster has no primary"));
    }

    Database database(LabHost host) {
        return new Database(
                host.toString(),
                lab.url(host),
                lab.login(),
                lab.login(),
                () -> host.run(List.of(
                        program(host, "pg_amcheck"),
                        "--heapallindexed",
                        "--host=" + lab.socket(host).getParent(),
                        "--username=postgres",
                        lab.login())));
    }

    /** What the owner of an unmanaged cluster does after a crash. */
    void startPostgres(LabHost host) {
        host.run(List.of(
                program(host, "pg_ctl"),
                "start",
                "-D",
                data(host).toString(),
                "-l",
                data(host).resolveSibling("logs/pg_ctl.log").toString()));
    }

    int major(LabHost host) {
        try {
            return Integer.parseInt(
                    Files.readString(data(host).resolve("PG_VERSION")).strip());
        } catch (IOException failed) {
            throw new InstallationFailure("%s has no data directory: %s".formatted(host, failed), failed);
        }
    }

    private Path data(LabHost host) {
        return lab.files().node(host.instance()).resolve("data");
    }

    private String program(LabHost host, String name) {
        return "%s/%d/bin/%s".formatted(versions.root(), major(host), name);
    }

    @Override
    public void close() {
        control.close();
        try {
            lab.close();
        } finally {
            versions.delete();
        }
    }
}
