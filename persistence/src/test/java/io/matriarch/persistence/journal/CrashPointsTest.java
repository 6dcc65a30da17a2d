package io.matriarch.persistence.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.h2.store.fs.FileBaseDefault;
import org.h2.store.fs.FilePath;
import org.h2.store.fs.FilePathWrapper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the H2 file as a crash after each write would leave it. H2 reuses its space at once here, and otherwise after 45 s. */
public final class CrashPointsTest {

    private static final String SETTINGS = ";WRITE_DELAY=0;FILE_LOCK=FS;TRACE_LEVEL_FILE=0";
    private static final AtomicInteger OVERWRITES = new AtomicInteger();
    private static volatile Runnable afterWrite = () -> {};

    /** H2 makes its instances by reflection. */
    public static final class Watched extends FilePathWrapper {
        @Override
        public String getScheme() {
            return "watched";
        }

        @Override
        public FileChannel open(String mode) throws IOException {
            var file = getBase().open(mode);
            return new FileBaseDefault() {
                @Override
                public synchronized int read(ByteBuffer into, long position) throws IOException {
                    return file.read(into, position);
                }

                @Override
                public synchronized int write(ByteBuffer from, long position) throws IOException {
                    if (position > 0 && position < file.size()) {
                        OVERWRITES.incrementAndGet();
                    }
                    var written = file.write(from, position);
                    afterWrite.run();
                    return written;
                }

                @Override
                public long size() throws IOException {
                    return file.size();
                }

                @Override
                protected void implTruncate(long size) throws IOException {
                    file.truncate(size);
                    afterWrite.run();
                }

                @Override
                public FileLock tryLock(long position, long size, boolean shared) throws IOException {
                    return file.tryLock(position, size, shared);
                }

                @Override
                protected void implCloseChannel() throws IOException {
                    file.close();
                }
            };
        }
    }

    @Test
    void noCrashLosesAnAcknowledgedCommit(@TempDir Path directory) throws SQLException, IOException {
        FilePath.register(new Watched());
        var acknowledged = new AtomicInteger();
        var lost = new ArrayList<Integer>();
        Runnable check = () -> lost.add(Math.max(0, acknowledged.get() - eventsAfterCrash(directory)));
        var random = new Random(1);
        for (var life = 0; life < 4; life++) {
            try (var connection = new H2Driver()
                            .connect(
                                    "jdbc:h2:watched:" + directory.resolve("live") + SETTINGS + ";RETENTION_TIME=0",
                                    new Properties());
                    var statement = connection.createStatement()) {
                if (life == 0) {
                    statement.execute("create table events (id bigint auto_increment primary key, body varchar(4000))");
                    statement.execute("create table probe (body varchar(40)); insert into probe values ('')");
                }
                afterWrite = check;
                for (var commit = 0; commit < 100; commit++) {
                    if (random.nextInt(3) == 0) {
                        statement.execute(
                                "insert into events (body) values (repeat('x', %d))".formatted(random.nextInt(3_000)));
                        acknowledged.incrementAndGet();
                    } else {
                        statement.execute("update probe set body = '%d'".formatted(random.nextLong()));
                    }
                }
                Files.copy(directory.resolve("live.mv.db"), directory.resolve("killed"));
            } finally {
                afterWrite = () -> {};
            }
            // The next life recovers from a crash, and can crash while it does.
            Files.move(
                    directory.resolve("killed"), directory.resolve("live.mv.db"), StandardCopyOption.REPLACE_EXISTING);
            afterWrite = check;
        }

        assertThat(lost).hasSizeGreaterThanOrEqualTo(400);
        assertThat(lost).filteredOn(commits -> commits > 0).isEmpty();
        assertThat(OVERWRITES).as("commits written into reused space").hasValueGreaterThan(100);
    }

    private static int eventsAfterCrash(Path directory) {
        try {
            Files.copy(
                    directory.resolve("live.mv.db"),
                    directory.resolve("crashed.mv.db"),
                    StandardCopyOption.REPLACE_EXISTING);
            try (var connection =
                            DriverManager.getConnection("jdbc:h2:file:" + directory.resolve("crashed") + SETTINGS);
                    var statement = connection.createStatement();
                    var row = statement.executeQuery("select count(*) from events")) {
                row.next();
                return row.getInt(1);
            }
        } catch (IOException | SQLException unreadable) {
            throw new IllegalStateException(unreadable);
        }
    }
}
