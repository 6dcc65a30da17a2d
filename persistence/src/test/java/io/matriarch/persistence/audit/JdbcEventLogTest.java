package io.matriarch.persistence.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.persistence.journal.JournalConfig;
import io.matriarch.persistence.journal.JournalDatabase;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class JdbcEventLogTest {

    @Test
    void h2ReadsAPageInIndexOrderWithoutSortingLaterEvents(@TempDir Path directory) throws SQLException {
        try (var database = JournalDatabase.open(JournalConfig.inFile(directory.resolve("journal")));
                var connection = database.dataSource().getConnection();
                var explain = connection.prepareStatement("EXPLAIN " + JdbcEventLog.EVENTS)) {
            explain.setString(1, "cluster");
            explain.setLong(2, 1);
            explain.setInt(3, 500);
            try (var plan = explain.executeQuery()) {
                assertThat(plan.next()).isTrue();
                assertThat(plan.getString(1)).contains("index sorted");
            }
        }
    }
}
