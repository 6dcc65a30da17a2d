package io.matriarch.agent.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.id.ClusterName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ExpiryRecordTest {

    private static final String FIRST = "archive/15-1/0000000100000000";
    private static final String THIRD = "archive/15-1/0000000300000000";
    private static final String UPGRADED = "archive/18-2/0000000100000000";
    private static final String OLD = "20260101-010000F";
    private static final String KEPT = "20260102-010000F";

    @Test
    void aMirrorDeletesWhatThePrimarysExpiryHasDeletedAndNothingThatWasOnlyAbsent(@TempDir Path directory)
            throws IOException {
        var primary = stanza(directory.resolve("primary"));
        var mirror = stanza(directory.resolve("mirror"));
        var expiring =
                List.of(wal(FIRST, 1), wal(THIRD, 4), wal(THIRD, 6), wal(UPGRADED, 2), "archive/15-1/00000002.history");
        var staying = List.of(wal(THIRD, 5), wal(UPGRADED, 3), "archive/15-1/00000003.history");
        var onlyOnMirror = List.of(wal(THIRD, 9), wal(UPGRADED, 1));
        create(primary, expiring, staying, List.of("backup/" + KEPT + "/backup.manifest"));
        create(mirror, expiring, staying, onlyOnMirror);

        var before = ExpiryRecord.Contents.of(primary, List.of(OLD, KEPT));
        for (var path : expiring) {
            Files.delete(primary.resolve(path));
        }
        var record = new ExpiryRecord();
        record.addExpired(before, primary);
        var received = new ExpiryRecord();
        received.addLines(record.text().lines().toList());
        received.deleteWal(mirror);

        assertThat(expiring).noneMatch(path -> exists(mirror, path));
        assertThat(Stream.concat(staying.stream(), onlyOnMirror.stream())).allMatch(path -> exists(mirror, path));
        assertThat(received.hasBackup(OLD + "_20260101-020000I")).isTrue();
        assertThat(received.hasBackup(KEPT)).isFalse();
        assertThat(received.isPast("20251231-010000F")).isTrue();
        assertThat(received.isPast(OLD)).isFalse();
    }

    @Test
    void recordsMergeInAnyOrder() {
        var lines = new ArrayList<>(List.of("a c", "b e", "d d", "g h", "f i", "k k", "damaged"));
        for (var seed = 0; seed < 50; seed++) {
            Collections.shuffle(lines, new Random(seed));
            var record = new ExpiryRecord();
            record.addLines(lines);

            assertThat(record.text()).isEqualTo("a e\nf i\nk k\n");
        }
    }

    private static StanzaDirectory stanza(Path root) {
        return new StanzaDirectory(root, new ClusterName("pg-test"), new ServerFiles(OsAccount.ofThisProcess()));
    }

    private static String wal(String directory, int number) {
        return "%s/%s%08X-%s.lz4".formatted(directory, Path.of(directory).getFileName(), number, "a".repeat(40));
    }

    private static void create(StanzaDirectory stanza, List<String> some, List<String> more, List<String> last)
            throws IOException {
        for (var path : Stream.of(some, more, last).flatMap(List::stream).toList()) {
            Files.createDirectories(stanza.resolve(path).getParent());
            Files.createFile(stanza.resolve(path));
        }
    }

    private static boolean exists(StanzaDirectory stanza, String path) {
        return Files.exists(stanza.root().resolve(path.replaceFirst("/", "/pg-test/")));
    }
}
