package io.matriarch.persistence.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.persistence.journal.IdempotencyKeys.Attempt;
import io.matriarch.persistence.journal.IdempotencyKeys.Claim;
import io.matriarch.persistence.journal.IdempotencyKeys.Response;
import io.matriarch.persistence.journal.OrchestratorRegistry.Member;
import io.matriarch.persistence.testing.TestPostgres;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The tables through which several orchestrators agree. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SharedTablesIT {

    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final Member A = new Member("10.0.0.1:25520", 1);
    private static final Member B = new Member("10.0.0.2:25520", 2);
    private static final Member C = new Member("10.0.0.3:25520", 3);

    private final TestPostgres postgres = TestPostgres.start();

    SharedTablesIT() throws IOException {}

    @AfterAll
    void stop() throws IOException {
        postgres.close();
    }

    @ParameterizedTest
    @EnumSource
    void aKeyHasOneOwnerUntilItIsReleasedOrOld(DatabaseKind kind, @TempDir Path directory) throws Exception {
        var config = kind == DatabaseKind.H2 ? JournalConfig.inFile(directory.resolve("journal")) : emptyDatabase();
        try (var database = JournalDatabase.open(config);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var keys = new JdbcIdempotencyKeys(database.dataSource());
            var claims = threads.invokeAll(IntStream.range(0, 6)
                    .<Callable<Claim>>mapToObj(n -> () -> keys.claim(new Attempt("k", "f", "attempt-" + n), NOW))
                    .toList());
            var owner = claims.getFirst().get().owner();
            assertThat(claims).map(Future::resultNow).map(Claim::owner).containsOnly(owner);

            var later = new Attempt("k", "f", "later");
            keys.release(later);
            keys.complete(later, new Response(500, "text/plain", new byte[0]));
            assertThat(keys.claim(later, NOW).response()).isEmpty();
            keys.release(owner);
            assertThat(keys.claim(later, NOW).owner()).isEqualTo(later);

            keys.complete(later, new Response(202, "application/json", new byte[] {1, 2}));
            var stored = keys.claim(owner, NOW).response().orElseThrow();
            assertThat(stored.status()).isEqualTo(202);
            assertThat(stored.body()).containsExactly(1, 2);
            assertThat(keys.claim(owner, NOW.plus(IdempotencyKeys.KEPT_FOR)).owner())
                    .isEqualTo(owner);
        }
    }

    @Test
    void onlyTheNewestKeysAreKept() throws SQLException {
        try (var database = JournalDatabase.open(emptyDatabase());
                var connection = database.dataSource().getConnection();
                var statement = connection.createStatement()) {
            statement.execute("""
                    INSERT INTO matriarch_request (idempotency_key, fingerprint, attempt, created)
                    SELECT n, 'f', 'old', %d FROM generate_series(1, %d) n""".formatted(NOW.toEpochMilli(), IdempotencyKeys.MOST));
            var keys = new JdbcIdempotencyKeys(database.dataSource());
            keys.claim(new Attempt("one more", "f", "new"), NOW);
            assertThat(keys.claim(new Attempt("2", "f", "new"), NOW).owner().id())
                    .isEqualTo("old");
            assertThat(keys.claim(new Attempt("1", "f", "new"), NOW).owner().id())
                    .isEqualTo("new");
        }
    }

    @Test
    void onlyOneFormsAClusterAndALaterOneReplacesIt() throws SQLException {
        try (var database = JournalDatabase.open(emptyDatabase())) {
            var registry = new OrchestratorRegistry(database.dataSource());
            assertThat(registry.form(A, List.of())).isTrue();
            assertThat(registry.form(B, List.of())).isFalse();

            var seen = registry.others(B);
            assertThat(registry.heartbeat(A)).isTrue();
            assertThat(registry.form(B, seen)).as("after a heartbeat").isFalse();

            assertThat(registry.form(B, registry.others(B))).isTrue();
            assertThat(registry.heartbeat(A)).isFalse();
            assertThat(registry.enter(C, List.of(A, C)))
                    .as("has joined the replaced cluster")
                    .isEmpty();
            assertThat(registry.enter(C, List.of(B, C))).hasValue(B.incarnation());
        }
    }

    @Test
    void ofTwoThatRemoveEachOtherOneStays() throws SQLException {
        try (var database = JournalDatabase.open(emptyDatabase())) {
            var registry = new OrchestratorRegistry(database.dataSource());
            registry.form(A, List.of());
            registry.enter(B, List.of(A, B));
            registry.remove(B, A);
            registry.remove(A, B);
            assertThat(registry.heartbeat(A)).isFalse();
            assertThat(registry.heartbeat(B)).isTrue();
        }
    }

    @Test
    void aJournalOfTheFirstSchemaGetsTheTables() throws SQLException {
        var config = emptyDatabase();
        Flyway.configure()
                .dataSource(config.url(), TestPostgres.USER, TestPostgres.PASSWORD)
                .locations(DatabaseKind.POSTGRESQL.schemaLocation())
                .table("matriarch_schema")
                .target("1")
                .load()
                .migrate();
        try (var database = JournalDatabase.open(config)) {
            assertThat(new OrchestratorRegistry(database.dataSource()).others(A))
                    .isEmpty();
        }
    }

    private JournalConfig emptyDatabase() throws SQLException {
        return new JournalConfig(postgres.newDatabase(), TestPostgres.USER, new Secret(TestPostgres.PASSWORD));
    }
}
