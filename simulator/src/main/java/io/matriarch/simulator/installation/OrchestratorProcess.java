package io.matriarch.simulator.installation;

import io.matriarch.etcd.runtime.ClassPath;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** {@code matriarch server} as a process of its own, from the same jar as this one. */
public final class OrchestratorProcess {

    private static final Duration START_LIMIT = Duration.ofSeconds(90);
    private static final Pattern CDS_OPTION = Pattern.compile("-Xshare:|SharedArchive|ClassList|ArchiveClassesAtExit");

    private OrchestratorProcess() {}

    /**
     * Starts it and returns when it is ready.
     *
     * @param inside the prefix that runs a command on its host
     */
    public static ChildProcess start(
            ChildProcesses children,
            WorkDirectory workDirectory,
            List<String> inside,
            OrchestratorApi api,
            RealTime time)
            throws InterruptedException {
        return start(children, workDirectory, inside, api, time, ownJar());
    }

    /** The same from {@code jar}, which may be of another version. */
    public static ChildProcess start(
            ChildProcesses children,
            WorkDirectory workDirectory,
            List<String> inside,
            OrchestratorApi api,
            RealTime time,
            Path jar)
            throws InterruptedException {
        var command = new ArrayList<String>();
        command.add(javaHome().resolve("bin/java").toString());
        command.addAll(List.of(
                "-Xmx512m",
                "-XX:-UseBASE64Intrinsics",
                "-XX:-OmitStackTraceInFastThrow",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow"));
        if (Runtime.getRuntime().availableProcessors() <= 2) {
            // As in scripts/launch.sh.
            command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:ReservedCodeCacheSize=240m"));
        }
        command.addAll(cacheOptions(jar));
        command.addAll(List.of("-jar", jar.toString()));
        command.addAll(
                List.of("server", "--config", workDirectory.configuration().toString()));
        var child = children.start("orchestrator", workDirectory.orchestrator(), LocalHost.inside(inside, command));
        var ready = time.await(START_LIMIT, () -> {
            if (!child.isAlive()) {
                throw child.exitFailure();
            }
            return api.isReady();
        });
        if (!ready) {
            throw new InstallationFailure(
                    "the orchestrator did not become ready; see " + workDirectory.log("orchestrator"));
        }
        return child;
    }

    /** As in {@code scripts/launch.sh}: the JVM refuses to start with a cache if the environment gives it CDS options. */
    private static List<String> cacheOptions(Path jar) {
        var cache = Path.of(jar.toString().replaceFirst("\\.jar$", "") + "-server.aot")
                .toFile();
        var inherited = System.getenv("JAVA_TOOL_OPTIONS") + " " + System.getenv("JDK_JAVA_OPTIONS");
        return cache.canRead()
                        && cache.lastModified() >= jar.toFile().lastModified()
                        && !CDS_OPTION.matcher(inherited).find()
                ? List.of("-XX:AOTCache=" + cache, "-Xlog:aot=off", "-Xlog:cds=off")
                : List.of();
    }

    public static Path javaHome() {
        return Path.of(System.getProperty("java.home"));
    }

    /** The jar that this process runs from, which is what the nodes get. */
    public static Path ownJar() {
        var path = ClassPath.entryOf(OrchestratorProcess.class);
        if (path.toString().endsWith(".jar")) {
            return path;
        }
        throw new InstallationFailure(
                "matriarch puts its own jar on the nodes, and runs from " + path + ", which is none");
    }
}
