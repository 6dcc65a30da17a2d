package io.matriarch.persistence.journal;

import akka.actor.setup.Setup;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.zaxxer.hikari.HikariDataSource;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.h2.message.DbException;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.MVStoreTool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The journal's database, open and of this version's schema. One for a process; close it after the actor system.
 *
 * <pre>{@code
 * var journal = JournalDatabase.open(config);
 * var setup = ActorSystemSetup.create(BootstrapSetup.create(journal.akkaConfig().withFallback(rest)), journal.setup());
 * var system = ActorSystem.create(guardian, "matriarch", setup);
 * var log = new JdbcEventLog(journal.dataSource());
 * }</pre>
 */
public final class JournalDatabase implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(JournalDatabase.class);
    private static final long COMPACTED_FROM_BYTES = 32L << 20;

    private final HikariDataSource pool;
    private final PooledSlickDatabase slick;
    private final WriteCheck writes;

    private JournalDatabase(HikariDataSource pool, JournalConfig config) {
        this.pool = pool;
        slick = new PooledSlickDatabase(pool, config.kind());
        writes = new WriteCheck(pool, config);
    }

    /**
     * Opens the database and brings its schema up to date. An H2 file of another version is copied first. Blocks.
     *
     * @throws JournalException when it cannot be reached, another process has the file, or a newer version has been here
     */
    public static JournalDatabase open(JournalConfig config) {
        return open(config, false, _ -> {});
    }

    /**
     * The same for an orchestrator.
     *
     * @param ifOld gets a journal whose last orchestrator was of a release before 0.5.0, before anything is migrated or written, and throws
     *     to leave it so
     */
    public static JournalDatabase openToServe(JournalConfig config, Consumer<DataSource> ifOld) {
        return open(config, true, ifOld);
    }

    private static JournalDatabase open(JournalConfig config, boolean serves, Consumer<DataSource> ifOld) {
        var pool = ConnectionPool.open(config);
        try {
            var backup = UpgradeBackup.of(config);
            var isOld = backup.isOld(pool);
            if (isOld) {
                ifOld.accept(pool);
            }
            var staysOld = isOld && !serves;
            if (backup.isDue(pool)) {
                Schema.refuseNewer(pool, config.kind());
                pool.close();
                backup.take();
                pool = ConnectionPool.open(config);
                if (config.file().isPresent()) {
                    // A migration that fails must not lead to another copy at each start.
                    backup.record(pool, staysOld);
                }
            }
            Schema.migrate(pool, config.kind(), database -> backup.record(database, staysOld));
            if (isMostlyUnused(pool, config)) {
                pool.close();
                tryToCompact(config);
                pool = ConnectionPool.open(config);
            }
            return new JournalDatabase(pool, config);
        } catch (RuntimeException unusable) {
            pool.close();
            throw unusable;
        }
    }

    /** Writing each commit at once turns off the thread with which H2 compacts its file. */
    private static boolean isMostlyUnused(DataSource pool, JournalConfig config) {
        return config.file()
                        .filter(file -> Path.of(file + ".mv.db").toFile().length() > COMPACTED_FROM_BYTES)
                        .isPresent()
                && new Transactions(pool).run("read the fill rate of the journal", connection -> {
                    try (var statement = connection.createStatement();
                            var low = statement.executeQuery(
                                    "SELECT MIN(CAST(SETTING_VALUE AS INT)) < 25 FROM INFORMATION_SCHEMA.SETTINGS WHERE SETTING_NAME IN ('info.FILL_RATE', 'info.CHUNKS_FILL_RATE')")) {
                        return low.next() && low.getBoolean(1);
                    }
                });
    }

    private static void tryToCompact(JournalConfig config) {
        try {
            LOG.info("compacting the journal's file");
            compact(config);
        } catch (JournalException unchanged) {
            LOG.warn("{}", unchanged.getMessage());
        }
    }

    /**
     * Replaces a closed H2 file with a copy of its live data. Blocks, and needs disk space for that copy.
     *
     * @throws JournalException if that fails, with the file as it was
     */
    public static void compact(JournalConfig config) {
        var file = Path.of(config.file().orElseThrow() + ".mv.db");
        DurableFilePath.register();
        try (var directory = FileChannel.open(Objects.requireNonNull(file.getParent()), StandardOpenOption.READ)) {
            MVStoreTool.compact(DurableFilePath.SCHEME + ":" + file, false);
            directory.force(true);
        } catch (IOException | MVStoreException | DbException failed) {
            // On a full disk H2 leaves its unfinished copy.
            var _ = Path.of(file + ".tempFile").toFile().delete();
            throw new JournalException("cannot compact %s: %s".formatted(file, failed.getMessage()), failed);
        }
    }

    /** Whether an event could be written now. After a failed write to an H2 file, only this opens it again. Blocks. */
    public boolean checkWritable() {
        return writes.run();
    }

    /** The pool, for the audit and the secrets. */
    public DataSource dataSource() {
        return pool;
    }

    /** Akka's configuration of journal, snapshots and queries; without an address, a user or a password. */
    public Config akkaConfig() {
        return ConfigFactory.parseResources(JournalDatabase.class.getClassLoader(), "matriarch-journal.conf");
    }

    /** To be given to the actor system that {@link #akkaConfig()} is given to. */
    public Setup setup() {
        return new JournalSetup(slick);
    }

    @Override
    public void close() {
        slick.close();
        pool.close();
    }
}
