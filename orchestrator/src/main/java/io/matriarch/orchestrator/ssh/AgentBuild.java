package io.matriarch.orchestrator.ssh;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The files that hosts receive, each named by its hash.
 *
 * @param cache differs from build to build, so it is no reason to replace an agent
 */
record AgentBuild(AgentJar jar, Optional<Archive> runtime, Optional<Archive> cache) {

    /** @param name of its directory on hosts */
    record Archive(String name, Path file, long bytes, String sha256) {

        static Archive of(String kind, Path file) {
            var hashed = AgentJar.of(file);
            return new Archive(kind + "-" + hashed.build(), file, hashed.bytes(), hashed.sha256());
        }
    }

    /** @throws java.io.UncheckedIOException when a file cannot be read */
    static AgentBuild of(AgentInstallation installation) {
        return new AgentBuild(
                AgentJar.of(installation.jar()),
                installation.runtime().map(shipped -> Archive.of("runtime", shipped.archive())),
                installation
                        .runtime()
                        .flatMap(AgentInstallation.JavaRuntime::cache)
                        .map(file -> Archive.of("cache", file)));
    }
}
