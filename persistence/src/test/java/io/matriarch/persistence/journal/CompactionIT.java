package io.matriarch.persistence.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.postgres.Secret;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompactionIT {

    @Test
    void aFileThatIsMostlyUnusedShrinksWhenItIsOpened(@TempDir Path directory) throws Exception {
        var killed = directory.resolve("killed.mv.db");
        try (var database = open(directory.resolve("running"));
                var connection = database.dataSource().getConnection();
                var statement = connection.createStatement()) {
            statement.execute("CREATE TABLE filler AS SELECT X, SECURE_RAND(10000) bytes FROM SYSTEM_RANGE(1, 4000)");
            statement.execute("DELETE FROM filler WHERE MOD(X, 20) > 0");
            Files.copy(directory.resolve("running.mv.db"), killed);
        }
        var before = Files.size(killed);

        try (var database = open(directory.resolve("killed"));
                var connection = database.dataSource().getConnection();
                var count = connection.createStatement().executeQuery("SELECT count(*) FROM filler")) {
            assertThat(count.next() ? count.getInt(1) : 0).isEqualTo(200);
            assertThat(Files.size(killed)).isLessThan(before / 4);
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(killed)))
                    .isEqualTo("rw-------");
        }
    }

    private static JournalDatabase open(Path file) {
        return JournalDatabase.open(new JournalConfig("jdbc:h2:file:" + file, "", new Secret("")));
    }
}
