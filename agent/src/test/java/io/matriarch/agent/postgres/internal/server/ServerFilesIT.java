package io.matriarch.agent.postgres.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.Herd;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a running server sees of the files that an agent with root's rights creates for it. */
class ServerFilesIT {

    @Test
    void anEmptyFileBelongsToTheServerFromItsFirstMoment(@TempDir Path directory) throws Exception {
        var account = Herd.account();
        var files = new ServerFiles(account);
        try (var agent = Executors.newSingleThreadExecutor()) {
            for (var timeline = 2; timeline < 200; timeline++) {
                var file = directory.resolve("%08X.history".formatted(timeline));
                var creation = agent.submit(() -> {
                    files.touch(file);
                    return file;
                });
                while (!creation.isDone() && !Files.exists(file)) {
                    Thread.onSpinWait();
                }
                var firstOwner = Files.getOwner(file).getName();

                assertThat(creation.get()).isEmptyFile();
                assertThat(firstOwner).isEqualTo(account.name());
            }
        }
    }
}
