package io.matriarch.persistence.projection;

import akka.Done;
import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.projection.MergeableOffset;
import akka.projection.ProjectionBehavior;
import akka.projection.ProjectionId;
import akka.projection.javadsl.Handler;
import akka.projection.javadsl.SourceProvider;
import akka.projection.jdbc.javadsl.JdbcProjection;
import akka.stream.ThrottleMode;
import akka.stream.javadsl.Source;
import io.matriarch.persistence.audit.EventLog;
import io.matriarch.persistence.journal.PersistenceIds;
import io.matriarch.persistence.journal.Statements;
import io.matriarch.persistence.journal.Transactions;
import io.matriarch.protocol.id.ClusterName;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javax.sql.DataSource;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Hands every cluster event to a named subscriber, through Akka Projection: at least once, one at a time, and each cluster's in order. The offset
 * is stored in the journal's database after each event. Nothing that writes events waits for a subscriber.
 */
public final class Subscriptions {

    private static final Duration POLL = Duration.ofMillis(250);

    /** The key of a row that marks a subscription as begun, also in a journal without clusters. No cluster can have this name. */
    private static final String BEGUN = "(begun)";

    private static final String ROWS = "SELECT 1 FROM \"matriarch_offset\" WHERE \"projection_name\" = ?";
    private static final String HEADS = "SELECT \"persistence_id\", max(\"sequence_number\") FROM \"event_journal\""
            + " WHERE \"persistence_id\" LIKE ? GROUP BY \"persistence_id\"";

    /** LNG is the library's manifest of a {@code long}. */
    private static final String INSERT =
            "INSERT INTO \"matriarch_offset\" (\"projection_name\", \"projection_key\", \"current_offset\","
                    + " \"manifest\", \"mergeable\", \"last_updated\") VALUES (?, ?, ?, 'LNG', TRUE, ?)";

    /** An event with its cluster. */
    public record Item(ClusterName cluster, EventLog.Entry entry) {}

    /** Returns when the event is dealt with, however long that takes. After an exception it gets the event again. */
    @FunctionalInterface
    public interface Subscriber {
        void handle(Item item) throws InterruptedException;
    }

    private final DataSource database;

    public Subscriptions(DataSource database) {
        this.database = database;
    }

    /** Makes a new subscription begin at the present end of the journal; a known one keeps its offsets. Blocks. */
    public void register(String name, Instant now) {
        new Transactions(database).runRepeatedly("register the subscription " + name, 2, connection -> {
            var isNew = Statements.query(connection, row -> row.getInt(1), ROWS, name)
                    .isEmpty();
            if (isNew) {
                Statements.update(connection, INSERT, name, BEGUN, "0", now.toEpochMilli());
                var heads = Statements.query(
                        connection,
                        row -> Map.entry(PersistenceIds.cluster(row.getString(1)), row.getLong(2)),
                        HEADS,
                        PersistenceIds.CLUSTER_PREFIX + "%");
                for (var head : heads) {
                    Statements.update(
                            connection,
                            INSERT,
                            name,
                            head.getKey().value(),
                            head.getValue().toString(),
                            now.toEpochMilli());
                }
            }
            return isNew;
        });
    }

    /**
     * The actor that feeds a {@link #register registered} subscription. Run one at a time: two would each deliver everything.
     *
     * @param blocking runs the subscriber and the reads of the journal
     */
    public Behavior<ProjectionBehavior.Command> feeding(
            String name, Subscriber subscriber, Executor blocking, ActorSystem<?> system) {
        return ProjectionBehavior.create(JdbcProjection.atLeastOnceAsync(
                        ProjectionId.of(name, BEGUN),
                        new Events(blocking),
                        () -> new OffsetSession(database),
                        () -> Handler.fromFunction(
                                (Item item) -> CompletableFuture.supplyAsync(() -> handle(subscriber, item), blocking)),
                        system)
                .withSaveOffset(1, Duration.ofSeconds(1))
                .withRestartBackoff(Duration.ofSeconds(1), Duration.ofSeconds(15), 0.2));
    }

    private static Done handle(Subscriber subscriber, Item item) {
        try {
            subscriber.handle(item);
            return Done.getInstance();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new CancellationException("the subscription was stopped");
        }
    }

    private final class Events extends SourceProvider<MergeableOffset<Long>, Item> {

        private final Executor blocking;

        Events(Executor blocking) {
            this.blocking = blocking;
        }

        @Override
        public CompletionStage<Source<Item, NotUsed>> source(
                Supplier<CompletionStage<Optional<MergeableOffset<Long>>>> stored) {
            return stored.get()
                    .thenApplyAsync(
                            offsets -> after(offsets.map(all -> CollectionConverters.asJava(all.entries()))
                                    .orElseGet(TreeMap::new)),
                            blocking);
        }

        private Source<Item, NotUsed> after(Map<String, Long> offsets) {
            var positions = new TreeMap<>(offsets);
            positions.remove(BEGUN);
            var tail = new JournalTail(database, positions);
            return Source.repeat(tail)
                    .mapAsync(1, reader -> CompletableFuture.supplyAsync(reader::next, blocking))
                    .throttle(1, POLL, 1, page -> page.isEmpty() ? 1 : 0, ThrottleMode.shaping())
                    .mapConcat(page -> page);
        }

        @Override
        public MergeableOffset<Long> extractOffset(Item item) {
            return new MergeableOffset<>(new scala.collection.immutable.Map.Map1<>(
                    item.cluster().value(), item.entry().sequence()));
        }

        @Override
        public long extractCreationTime(Item item) {
            return item.entry().event().at().toEpochMilli();
        }
    }
}
