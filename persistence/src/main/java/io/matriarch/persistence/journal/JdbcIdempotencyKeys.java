package io.matriarch.persistence.journal;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Optional;
import javax.sql.DataSource;

/** Idempotency keys in the journal's database, shared by all orchestrators. The primary key admits one attempt for each. */
public final class JdbcIdempotencyKeys implements IdempotencyKeys {

    private static final String READ = """
            SELECT "fingerprint", "attempt", "status", "content_type", "body" FROM "matriarch_request"
            WHERE "idempotency_key" = ? AND "created" > ?""";
    /** Leaves room for one more. */
    private static final String DELETE_OLD = """
            DELETE FROM "matriarch_request" WHERE "created" <= ? OR "ordering" <=
            (SELECT "ordering" FROM "matriarch_request" ORDER BY "ordering" DESC OFFSET ? ROWS FETCH FIRST 1 ROW ONLY)""";

    private static final String INSERT = """
            INSERT INTO "matriarch_request" ("idempotency_key", "fingerprint", "attempt", "created") VALUES (?, ?, ?, ?)""";
    private static final String COMPLETE = """
            UPDATE "matriarch_request" SET "status" = ?, "content_type" = ?, "body" = ?
            WHERE "idempotency_key" = ? AND "attempt" = ?""";
    private static final String RELEASE = """
            DELETE FROM "matriarch_request" WHERE "idempotency_key" = ? AND "attempt" = ?""";

    private final Transactions transactions;

    public JdbcIdempotencyKeys(DataSource database) {
        transactions = new Transactions(database);
    }

    @Override
    public Claim claim(Attempt attempt, Instant now) {
        var oldest = now.minus(KEPT_FOR).toEpochMilli();
        return transactions.run("record the idempotency key", connection -> {
            while (true) {
                var earlier = read(connection, attempt.key(), oldest);
                if (earlier.isPresent()) {
                    return earlier.get();
                }
                try {
                    Statements.update(connection, DELETE_OLD, oldest, MOST - 1);
                    Statements.update(
                            connection, INSERT, attempt.key(), attempt.fingerprint(), attempt.id(), now.toEpochMilli());
                    return new Claim(attempt, Optional.empty());
                } catch (SQLException failed) {
                    if (!Transactions.isUniqueViolation(failed)) {
                        throw failed;
                    }
                    connection.rollback();
                }
            }
        });
    }

    @Override
    public void complete(Attempt attempt, Response response) {
        transactions.run(
                "record the response of a request",
                connection -> Statements.update(
                        connection,
                        COMPLETE,
                        response.status(),
                        response.contentType(),
                        response.body(),
                        attempt.key(),
                        attempt.id()));
    }

    @Override
    public void release(Attempt attempt) {
        transactions.run(
                "release the idempotency key",
                connection -> Statements.update(connection, RELEASE, attempt.key(), attempt.id()));
    }

    private static Optional<Claim> read(Connection connection, String key, long oldest) throws SQLException {
        try (var statement = connection.prepareStatement(READ)) {
            Statements.bind(statement, key, oldest);
            try (var row = statement.executeQuery()) {
                if (!row.next()) {
                    return Optional.empty();
                }
                var owner = new Attempt(key, row.getString(1), row.getString(2));
                var status = row.getInt(3);
                return Optional.of(new Claim(
                        owner,
                        row.wasNull()
                                ? Optional.empty()
                                : Optional.of(new Response(status, row.getString(4), row.getBytes(5)))));
            }
        }
    }
}
