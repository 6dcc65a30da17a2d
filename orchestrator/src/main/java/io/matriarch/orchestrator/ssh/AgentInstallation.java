package io.matriarch.orchestrator.ssh;

import io.matriarch.etcd.admin.EtcdChoice;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * What is installed on hosts, and where.
 *
 * @param baseDirectory everything of an instance lies under {@code <base>/<instance>}
 * @param jar the local file that holds the agent
 * @param javaHome where Java 25 or newer is on nodes; when absent, {@code runtime} is used, or else a Java is looked
 *     for
 * @param binDirectory PostgreSQL's programs on nodes; found by the agent when absent
 * @param etcd which etcd agents keep their leases in
 * @param startTimeout how long an agent may take from its start until it answers
 * @param runtime the Java runtime that is shipped with the jar
 */
public record AgentInstallation(
        String baseDirectory,
        Path jar,
        Optional<String> javaHome,
        Optional<String> binDirectory,
        EtcdChoice etcd,
        Duration startTimeout,
        Optional<JavaRuntime> runtime) {

    /**
     * A trimmed Java runtime.
     *
     * @param archive a .tar.gz with {@code bin/java} and {@code SHA256SUMS}
     * @param architecture as {@code uname -m} names it
     * @param cache a .tar.gz with {@code SHA256SUMS} and {@code agent.aot}, the AOT cache for this runtime and the agent's jar
     */
    public record JavaRuntime(Path archive, String architecture, Optional<Path> cache) {}

    /** Without a shipped runtime. */
    public AgentInstallation(
            String baseDirectory,
            Path jar,
            Optional<String> javaHome,
            Optional<String> binDirectory,
            EtcdChoice etcd,
            Duration startTimeout) {
        this(baseDirectory, jar, javaHome, binDirectory, etcd, startTimeout, Optional.empty());
    }
}
