package io.matriarch.app.cli.simulator;

import io.matriarch.app.cli.shell.HelpOption;
import io.matriarch.app.cli.shell.Subcommand;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.ssh.SshSettings;
import io.matriarch.simulator.calibration.CalibrationFile;
import io.matriarch.simulator.calibration.CalibrationFile.Entry;
import io.matriarch.simulator.measurement.Bench;
import io.matriarch.simulator.measurement.DiskMeasurement;
import io.matriarch.simulator.measurement.EtcdMeasurement;
import io.matriarch.simulator.measurement.MeasurementFailure;
import io.matriarch.simulator.measurement.PostgresMeasurement;
import io.matriarch.simulator.measurement.Samples;
import io.matriarch.simulator.measurement.SshMeasurement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Measures and writes a calibration. {@code scripts/calibrate} runs it. */
@Command(
        name = "calibrate",
        hidden = true,
        description = {
            "Measure how long PostgreSQL, etcd, disks and agents take on this machine, for the simulator.",
            "Run scripts/calibrate instead: it starts the etcd and sshd that this command requires."
        })
public final class CalibrateCommand implements Subcommand, Callable<Integer> {

    /** sysexits.h: EX_UNAVAILABLE. */
    private static final int UNAVAILABLE = 69;

    @Mixin
    final HelpOption help = new HelpOption();

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "20",
            description = "Number of repetitions of slow operations (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--out", paramLabel = "FILE", required = true, description = "Output file for the calibration.")
    @SuppressWarnings("NullAway.Init")
    private Path out;

    @Option(
            names = "--name",
            paramLabel = "TEXT",
            required = true,
            description = "Description of the measured machine.")
    @SuppressWarnings("NullAway.Init")
    private String name;

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            required = true,
            description = "Working directory, owned by the user that runs PostgreSQL.")
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @Option(
            names = "--etcd",
            paramLabel = "URL",
            required = true,
            split = ",",
            description = "Client URLs of an empty etcd.")
    @SuppressWarnings("NullAway.Init")
    private List<String> etcd;

    @Option(names = "--ssh-user", required = true, description = "SSH user.")
    @SuppressWarnings("NullAway.Init")
    private String sshUser;

    @Option(names = "--ssh-port", required = true, description = "Port of an sshd on 127.0.0.1.")
    private int sshPort;

    @Option(names = "--ssh-identity", paramLabel = "FILE", required = true, description = "SSH private key.")
    @SuppressWarnings("NullAway.Init")
    private Path sshIdentity;

    @Option(
            names = "--ssh-known-hosts",
            paramLabel = "FILE",
            required = true,
            description = "known_hosts file with the host key of that sshd.")
    @SuppressWarnings("NullAway.Init")
    private Path sshKnownHosts;

    @Option(names = "--jar", paramLabel = "FILE", required = true, description = "The agent's jar.")
    @SuppressWarnings("NullAway.Init")
    private Path jar;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        var bench = new Bench(directory.toAbsolutePath(), rounds, Ticker.system(), Pause.real());
        var samples = new Samples(bench.ticker());
        try {
            say("agent state file and journal");
            new DiskMeasurement(bench, samples).run();
            say("etcd");
            new EtcdMeasurement(bench, samples).run(etcd);
            new SshMeasurement(bench, samples, this::say)
                    .run(SshSettings.of(sshUser, sshPort, sshIdentity, sshKnownHosts), jar, etcd);
            new PostgresMeasurement(bench, samples, this::say).run();
            Files.writeString(out, file(samples).json());
        } catch (MeasurementFailure failed) {
            say(String.valueOf(failed.getMessage()));
            return UNAVAILABLE;
        }
        say("wrote " + out);
        return 0;
    }

    private CalibrationFile file(Samples samples) {
        var delays = new LinkedHashMap<String, Entry>();
        delays.put(
                "network",
                new Entry(
                        0.2, 2, 0, "assumed one-way latency within a data centre; it cannot be measured on loopback"));
        note(delays, samples, "walFlush", "a one-row insert, committed, as its client sees it; loopback included");
        note(delays, samples, "promote", "until writes are accepted, after the primary was killed");
        note(delays, samples, "fastShutdown", "of a primary with a standby, including a small checkpoint");
        note(delays, samples, "kill", "until no process is left");
        note(
                delays,
                samples,
                "startClean",
                "a primary after a shutdown, a standby after a rewind; until it accepts connections");
        note(
                delays,
                samples,
                "crashRecovery",
                "after a kill under load, with a few MB of WAL to replay; until it accepts connections");
        note(delays, samples, "initdb", "with checksums and our configuration");
        note(delays, samples, "baseBackup", "of a database of some tens of MB");
        note(delays, samples, "rewind", "of a database of some tens of MB that has diverged by a row");
        note(delays, samples, "walEnd", "of a killed primary");
        note(delays, samples, "reconnect", "of a terminated WAL receiver, including its retry interval");
        note(delays, samples, "look", "health check, alternating between a primary and a standby");
        note(
                delays,
                samples,
                "etcd",
                "three members on loopback and one disk: keepalive with read; acquire and release");
        note(delays, samples, "pledge", "written, fsynced and renamed, directory fsynced");
        note(delays, samples, "sshConnect", "login, host check and attachment to a running agent; loopback");
        note(delays, samples, "agentStart", "from its start over SSH until it is attached; loopback");
        note(delays, samples, "journal", "one event of 500 bytes in the journal's file, committed");
        return new CalibrationFile(name, delays);
    }

    private static void note(Map<String, Entry> delays, Samples samples, String what, String note) {
        delays.put(what, samples.entry(what, note));
    }

    private void say(String text) {
        spec.commandLine().getErr().println("calibrate: " + text);
        spec.commandLine().getErr().flush();
    }
}
