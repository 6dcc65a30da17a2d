import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.Json;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Properties;

/** Debezium's embedded engine. Arguments: a host and a directory, in whose file "rows" it notes the key of each row of the table orders. */
final class Consumer {

    public static void main(String[] arguments) throws IOException {
        var settings = new Properties();
        settings.put("name", "lab");
        settings.put("connector.class", "io.debezium.connector.postgresql.PostgresConnector");
        settings.put("offset.storage", "org.apache.kafka.connect.storage.FileOffsetBackingStore");
        settings.put("offset.storage.file.filename", arguments[1] + "/offsets");
        settings.put("offset.flush.interval.ms", "0");
        settings.put("topic.prefix", "lab");
        settings.put("database.hostname", arguments[0]);
        settings.put("database.port", "5436");
        settings.put("database.user", "feed");
        settings.put("database.password", "feed-secret");
        settings.put("database.dbname", "shop");
        settings.put("plugin.name", "pgoutput");
        settings.put("publication.name", "feed");
        settings.put("slot.name", "debezium");
        settings.put("converter.schemas.enable", "false");
        settings.put("poll.interval.ms", "50");
        settings.put("errors.retry.delay.max.ms", "2000");
        settings.put("retriable.restart.connector.wait.ms", "2000");
        try (var rows = new PrintStream(new FileOutputStream(arguments[1] + "/rows", true), true)) {
            DebeziumEngine.create(Json.class)
                    .using(settings)
                    .notifying(change -> rows.println(change.key().replaceAll("[^-0-9]", "")))
                    .build()
                    .run();
        }
    }
}
