package io.matriarch.ssh;

import java.nio.file.Path;
import java.util.Optional;

/** The files that hosts receive, each named by its hash. */
record AgentBuild(AgentJar jar, Optional<RuntimeArchive> runtime) {

    /** @param sha256 of the archive */
    record RuntimeArchive(Path archive, long bytes, String sha256, String architecture) {

        /** The name of its directory on hosts. */
        String name() {
            return "runtime-" + sha256.substring(0, 16);
        }
    }

    /** @throws java.io.UncheckedIOException when a file cannot be read */
    static AgentBuild of(AgentInstallation installation) {
        var runtime = installation.runtime().map(shipped -> {
            var hashed = AgentJar.of(shipped.archive());
            return new RuntimeArchive(shipped.archive(), hashed.bytes(), hashed.sha256(), shipped.architecture());
        });
        return new AgentBuild(AgentJar.of(installation.jar()), runtime);
    }
}
