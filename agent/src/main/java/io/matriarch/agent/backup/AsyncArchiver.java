package io.matriarch.agent.backup;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.system.ServerProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** pgBackRest's asynchronous archive-push. It leaves PostgreSQL's session and directory, so it outlives the server. */
public record AsyncArchiver(Home home) {

    /**
     * Kills it and its workers, so that none archives a WAL file while a rewind or a recovery replaces it. The command that has started it
     * would wait a minute for its answer, so that is killed too; archive-push.sh then pushes the file itself.
     */
    public void kill() throws IOException {
        var directory = new BackrestFiles(home).directory();
        var locks = new ArrayList<Path>();
        for (var repository : List.of("lock/1", "lock/2")) {
            try (var found = Files.newDirectoryStream(directory.resolve(repository), "*.lock")) {
                found.forEach(locks::add);
            } catch (NoSuchFileException neverStarted) {
                // Nothing was pushed asynchronously to this repository.
            }
        }
        if (locks.isEmpty()) {
            return;
        }
        ProcessHandle.allProcesses()
                .filter(process -> {
                    var title = ServerProcesses.title(process.pid());
                    return title.contains(" --config=" + directory + "/")
                            && title.contains(" archive-push")
                            && !title.contains(" --no-archive-async ");
                })
                .forEach(ProcessHandle::destroyForcibly);
        for (var lock : locks) {
            Files.deleteIfExists(lock);
        }
    }
}
