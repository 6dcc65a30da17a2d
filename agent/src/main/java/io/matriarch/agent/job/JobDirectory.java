package io.matriarch.agent.job;

import io.matriarch.agent.directory.Tablespaces;
import io.matriarch.agent.system.DiskSpace;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.system.ServerProcesses;
import io.matriarch.agent.system.Signal;
import io.matriarch.core.recovery.ScratchSpace;
import io.matriarch.protocol.id.OperationId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** All files of one job, beside the data directory. Its programs have it as their working directory, by which they are found after a crash. */
record JobDirectory(JobHost host, OperationId id) {

    private static final String INFIX = ".job-";
    private static final Duration STOP = Duration.ofSeconds(30);

    /** Names the private socket; nothing listens on it by TCP. */
    static final int PORT = 5432;

    static List<JobDirectory> found(JobHost host) throws IOException {
        var prefix = host.home().data().getFileName() + INFIX;
        return ServerFiles.siblings(host.home().data(), INFIX).stream()
                .map(path -> path.getFileName().toString().substring(prefix.length()))
                .filter(name -> name.matches("[A-Za-z0-9-]{1,64}"))
                .map(name -> new JobDirectory(host, new OperationId(name)))
                .toList();
    }

    Path root() {
        return host.home().data().resolveSibling(host.home().data().getFileName() + INFIX + id);
    }

    Path data() {
        return root().resolve("data");
    }

    /** It exists once a branch has been opened. */
    Path branchFile() {
        return root().resolve("branch.json");
    }

    Path socket() {
        return ServerFiles.socket(root(), PORT);
    }

    ProgramRunner commands(int niceness) {
        return new ProgramRunner(host.at(niceness), root()).withShortOutput();
    }

    long reserveBytes() {
        return DiskSpace.at(root()).map(ScratchSpace::reserve).orElse(ScratchSpace.SPARE_BYTES);
    }

    /** Stops its processes and deletes it. No link is followed. */
    void delete() throws IOException {
        Files.deleteIfExists(branchFile());
        var server = new ServerProcesses(data(), host.waiting());
        // Unlike SIGKILL, this lets PostgreSQL release its shared memory.
        server.postmaster().ifPresent(Signal.QUIT::send);
        host.waiting()
                .until(
                        host.waiting().deadline(STOP),
                        Duration.ofMillis(20),
                        () -> server.postmaster().isEmpty());
        if (!new ServerProcesses(root(), host.waiting()).killAll(STOP) || !server.killAll(STOP)) {
            throw new IOException("processes are still running in " + root());
        }
        Tablespaces.freeze(data(), false);
        host.files().deleteTree(Objects.requireNonNull(socket().getParent()));
        host.files().deleteTree(root());
    }
}
