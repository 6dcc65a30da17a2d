package io.matriarch.agent.watchdog;

import io.matriarch.agent.deadman.DeadmanMain;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.ClassPath;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The command that runs the watchdog process: the native program in this jar, or a JVM on a host that cannot run that. */
final class WatchdogProgram {

    private static final Logger LOG = LoggerFactory.getLogger(WatchdogProgram.class);
    private static final String FILE = "watchdog";
    private static final int EXIT_USAGE = 64;
    private static final long TRIAL_SECONDS = 2;

    /**
     * The options for the smallest JVM. It also writes no file of its own (UsePerfData), because the disk may stall.
     */
    private static final List<String> SMALL_JVM = List.of(
            "-Xms1m",
            "-Xmx8m",
            "-Xss256k",
            "-XX:+UseSerialGC",
            "-Xint",
            "-XX:ReservedCodeCacheSize=3m",
            "-XX:-UsePerfData",
            "-XX:-UseBASE64Intrinsics",
            "-XX:+DisableAttachMechanism",
            "-XX:+UseCompactObjectHeaders",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:ArchiveRelocationMode=0",
            "-Xshare:auto");

    private WatchdogProgram() {}

    /**
     * Both commands end with the name of {@link DeadmanMain}, by which agents and scripts of every release find the process.
     *
     * @param directory the agent's, where the native program is kept
     */
    static List<String> command(Path directory) {
        var program = directory.resolve(FILE);
        try {
            install(program);
            requireThatItRuns(program);
            return List.of(program.toString(), DeadmanMain.class.getName());
        } catch (IOException unusable) {
            LOG.info("the watchdog process runs in a JVM: {}", unusable.getMessage());
            return inJvm();
        }
    }

    /** Not synced, because it is compared before every start. */
    private static void install(Path program) throws IOException {
        byte[] shipped;
        try (var in = DeadmanMain.class.getResourceAsStream(FILE)) {
            if (in == null) {
                throw new IOException("this build was made without a C compiler");
            }
            shipped = in.readAllBytes();
        }
        if (!Files.exists(program) || !Arrays.equals(shipped, Files.readAllBytes(program))) {
            var partial = Files.write(program.resolveSibling(FILE + ".new"), shipped);
            Files.setPosixFilePermissions(partial, PosixFilePermissions.fromString("rwx------"));
            Files.move(partial, program, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** It does not on another architecture, with an older C library, or from a file system mounted noexec. */
    private static void requireThatItRuns(Path program) throws IOException {
        var trial = new ProcessBuilder(program.toString())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            if (!trial.waitFor(TRIAL_SECONDS, TimeUnit.SECONDS) || trial.exitValue() != EXIT_USAGE) {
                throw new IOException(program + " does not run on this host");
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", ended);
        } finally {
            trial.destroyForcibly();
        }
    }

    private static List<String> inJvm() {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(SMALL_JVM);
        command.addAll(List.of("-cp", classes(), DeadmanMain.class.getName()));
        return command;
    }

    /** The jar that this agent runs from, or the two modules that the process needs. */
    private static String classes() {
        return Stream.of(DeadmanMain.class, Ticker.class)
                .map(type -> ClassPath.entryOf(type).toString())
                .distinct()
                .collect(Collectors.joining(File.pathSeparator));
    }
}
