package io.matriarch.simulator.calibration;

import io.matriarch.protocol.value.Withers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * How long PostgreSQL, etcd and the network take. The shipped values were measured by {@code scripts/calibrate}; the
 * report names the calibration that was used.
 *
 * @param name where and when it was measured
 * @param network one way between two hosts
 * @param walFlush a commit's flush of WAL
 * @param promote from the promote signal until writes are accepted, without a backlog
 * @param fastShutdown of an idle primary, shutdown checkpoint included
 * @param kill until no process is left
 * @param startClean of a cleanly stopped server, or a standby with little to replay, until it accepts connections
 * @param crashRecovery of a killed primary until it accepts connections
 * @param initdb a fresh data directory
 * @param baseBackup of a small database
 * @param rewind of a small database
 * @param walEnd finding the end of WAL on disk
 * @param reconnect a standby's WAL receiver attaching to an upstream that is there
 * @param look a health check of processes and SQL
 * @param etcd one linearizable call, answered
 * @param pledge fsync of the agent's state file and its directory
 * @param sshConnect connection, login and survey
 * @param agentStart of an agent's process until it answers
 * @param journal one insert, committed
 */
@Withers
public record Calibration(
        String name,
        Delay network,
        Delay walFlush,
        Delay promote,
        Delay fastShutdown,
        Delay kill,
        Delay startClean,
        Delay crashRecovery,
        Delay initdb,
        Delay baseBackup,
        Delay rewind,
        Delay walEnd,
        Delay reconnect,
        Delay look,
        Delay etcd,
        Delay pledge,
        Delay sshConnect,
        Delay agentStart,
        Delay journal)
        implements CalibrationBuilder.With {

    private static final String SHIPPED = "shipped.json";

    /** The calibration that ships with this version. */
    public static Calibration shipped() {
        try (var stream = Calibration.class.getResourceAsStream(SHIPPED)) {
            if (stream == null) {
                throw new IllegalStateException("the shipped calibration is missing in this build");
            }
            return CalibrationFile.parse(new String(stream.readAllBytes(), StandardCharsets.UTF_8))
                    .calibration();
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    /**
     * Reads one from a file, as {@link CalibrationFile} describes it.
     *
     * @throws IOException when it cannot be read
     * @throws IllegalArgumentException if it is invalid
     */
    public static Calibration read(Path file) throws IOException {
        return CalibrationFile.parse(Files.readString(file)).calibration();
    }

    /** A copy with another network delay. */
    public Calibration withNetwork(String otherName, Delay otherNetwork) {
        return with().name(otherName).network(otherNetwork).build();
    }
}
