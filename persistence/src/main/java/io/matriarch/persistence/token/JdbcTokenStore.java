package io.matriarch.persistence.token;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.persistence.journal.PersistenceIds;
import io.matriarch.persistence.journal.Statements;
import io.matriarch.persistence.journal.Transactions;
import io.matriarch.persistence.serialization.AttributedEvent;
import io.matriarch.persistence.serialization.JournalSerializer;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.access.Caller;
import io.matriarch.protocol.id.ClusterName;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * Tokens in the journal's database. Each change also appends an event under {@code token|NAME} in the same transaction. That puts it
 * into the audit log, and the journal's primary key admits one of two concurrent changes of a name. No actor replays these events.
 */
public final class JdbcTokenStore implements TokenStore {

    private static final String ALL = """
            SELECT "token_name", "token_role", "clusters", "token_hash", "created", "created_by", "expires", "revoked"
            FROM "matriarch_token\"""";
    private static final String ONE = ALL + " WHERE \"token_name\" = ?";
    private static final String DELETE = """
            DELETE FROM "matriarch_token" WHERE "token_name" = ? OR "expires" < ? OR "revoked" < ?""";
    private static final String INSERT = """
            INSERT INTO "matriarch_token"
            ("token_name", "token_role", "clusters", "token_hash", "created", "created_by", "expires")
            VALUES (?, ?, ?, ?, ?, ?, ?)""";
    private static final String REVOKE = """
            UPDATE "matriarch_token" SET "revoked" = ? WHERE "token_name" = ?""";
    private static final String NEXT_SEQUENCE = """
            SELECT coalesce(max("sequence_number"), 0) + 1 FROM "event_journal" WHERE "persistence_id" = ?""";
    private static final String APPEND = """
            INSERT INTO "event_journal" ("persistence_id", "sequence_number", "writer", "write_timestamp",
            "adapter_manifest", "event_ser_id", "event_ser_manifest", "event_payload")
            VALUES (?, ?, 'tokens', ?, '', ?, ?, ?)""";

    /** Each repetition means that another change of the same name has succeeded. */
    private static final int TRIES = 10;

    private final Transactions transactions;

    public JdbcTokenStore(DataSource database) {
        transactions = new Transactions(database);
    }

    @Override
    public List<StoredToken> list() {
        return transactions
                .run("read the API tokens", connection -> Statements.query(connection, JdbcTokenStore::token, ALL))
                .stream()
                .sorted(Comparator.comparing(StoredToken::name))
                .toList();
    }

    @Override
    public boolean create(StoredToken token, Attribution by) {
        return transactions.runRepeatedly("store token " + token.name(), TRIES, connection -> {
            var change = Change.begin(connection, token.name(), token.created(), by);
            if (change.current()
                    .filter(old -> old.state(token.created()) == StoredToken.State.ACTIVE)
                    .isPresent()) {
                return false;
            }
            var role = token.caller().role().word();
            var clusters =
                    token.caller().clusters().stream().map(ClusterName::value).toList();
            var event = change.event()
                    .put("role", role)
                    .put("expires", token.expires().toString());
            clusters.forEach(event.putArray("clusters")::add);
            change.append("token-created.v1", event);
            var longAgo = token.created().minus(LISTED_FOR).toEpochMilli();
            Statements.update(connection, DELETE, token.name(), longAgo, longAgo);
            Statements.update(
                    connection,
                    INSERT,
                    token.name(),
                    role,
                    String.join(",", clusters),
                    token.hash(),
                    token.created().toEpochMilli(),
                    token.createdBy(),
                    token.expires().toEpochMilli());
            return true;
        });
    }

    @Override
    public Optional<StoredToken> revoke(String name, Instant now, Attribution by) {
        return transactions.runRepeatedly("revoke token " + name, TRIES, connection -> {
            var change = Change.begin(connection, name, now, by);
            if (change.current().filter(token -> token.revoked().isEmpty()).isEmpty()) {
                return change.current();
            }
            change.append("token-revoked.v1", change.event());
            Statements.update(connection, REVOKE, now.toEpochMilli(), name);
            return change.current().map(token -> token.revokedAt(now));
        });
    }

    private static StoredToken token(ResultSet row) throws SQLException {
        var clusters = Stream.of(row.getString(3).split(",", -1))
                .filter(name -> !name.isEmpty())
                .map(ClusterName::new)
                .toList();
        return new StoredToken(
                new Caller(row.getString(1), ApiRole.parse(row.getString(2)), clusters),
                row.getString(4),
                Instant.ofEpochMilli(row.getLong(5)),
                row.getString(6),
                Instant.ofEpochMilli(row.getLong(7)),
                Optional.ofNullable(row.getObject(8, Long.class)).map(Instant::ofEpochMilli));
    }

    /** The sequence number is read before the token, so a change in between makes {@link #append} fail. */
    private record Change(
            Connection connection,
            String name,
            long sequence,
            Optional<StoredToken> current,
            Instant at,
            Attribution by) {

        static Change begin(Connection connection, String name, Instant at, Attribution by) throws SQLException {
            var sequence = Statements.query(
                            connection, row -> row.getLong(1), NEXT_SEQUENCE, PersistenceIds.TOKEN_PREFIX + name)
                    .getFirst();
            var current = Statements.query(connection, JdbcTokenStore::token, ONE, name);
            return new Change(connection, name, sequence, current.stream().findFirst(), at, by);
        }

        ObjectNode event() {
            return AttributedEvent.addTo(JsonNodeFactory.instance.objectNode().put("at", at.toString()), by);
        }

        void append(String manifest, ObjectNode event) throws SQLException {
            Statements.update(
                    connection,
                    APPEND,
                    PersistenceIds.TOKEN_PREFIX + name,
                    sequence,
                    at.toEpochMilli(),
                    JournalSerializer.IDENTIFIER,
                    manifest,
                    event.toString().getBytes(StandardCharsets.UTF_8));
        }
    }
}
