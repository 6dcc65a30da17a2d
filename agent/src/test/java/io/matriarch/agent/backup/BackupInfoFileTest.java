package io.matriarch.agent.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BackupInfoFileTest {

    private static final Instant FIRST = Instant.parse("2024-01-01T00:00:00Z");
    private static final String WAL =
            "\"backup-archive-start\":\"000000050000000000000010\",\"backup-archive-stop\":\"000000050000000000000011\",";

    private final SortedMap<String, String> backups = new TreeMap<>();

    @Test
    void anOfflineBackupHasAReasonAndOneWithoutPositionsCoversItsSegments() throws Exception {
        add(0, "");
        add(1, WAL);

        var stanza = read(text(), Optional.empty());

        var stored = stanza.archives().getFirst().backups();
        assertThat(stored.getFirst().unusable().orElseThrow()).contains("offline");
        assertThat(stored.getLast().timeline()).isEqualTo(new Timeline(5));
        assertThat(stored.getLast().backup().from()).isEqualTo(Lsn.parse("0/10000000"));
        assertThat(stored.getLast().backup().to()).isEqualTo(Lsn.parse("0/12000000"));
        assertThat(stanza.unsoundFull()).isOne();
        assertThat(stanza.archives()).extracting(Stanza.Archive::name).containsExactly("15-1", "15-2");
        assertThat(stanza.report(Optional.empty()).backups())
                .as("of the current system")
                .isEmpty();
    }

    @Test
    void ofManyItKeepsTheEndsAndThoseThatARestoreNeeds() throws Exception {
        IntStream.range(0, 3_000).forEach(hour -> add(hour, hour == 500 ? "" : WAL));
        var target =
                new RecoveryTarget.Moment(FIRST.plus(Duration.ofHours(1_000)).plusSeconds(1));

        var stanza =
                read(text(), Optional.of(new RestoreSpec(target, Optional.of(label(70)), Optional.empty(), false)));

        assertThat(stanza.backups().map(stored -> stored.backup().label()))
                .hasSize(BackupSelection.MOST)
                .isSorted()
                .contains(label(0), label(70), label(500), label(1_000), label(2_999));
        assertThat(stanza.omitted()).isEqualTo(3_000 - BackupSelection.MOST);
    }

    @Test
    void aChangedOrTruncatedFileIsRefused() throws Exception {
        add(0, WAL);
        for (var damaged : List.of(text().replace("11\"", "12\""), text().substring(0, text().indexOf("[db")))) {
            assertThatThrownBy(() -> read(damaged, Optional.empty())).hasMessageContaining("checksum");
        }
    }

    @Test
    void labelsAreInUtcUnlessALaterOneExists() {
        var zone = new LabelZone(FIRST.plus(Duration.ofHours(20)));
        assertThat(zone.after(label(19))).isEqualTo("UTC-0:00:00");
        assertThat(zone.after(label(19) + "_20240102-013000I\n")).isEqualTo("UTC-5:30:02");
        assertThat(label(30)).containsPattern(zone.laterLabels());
    }

    private void add(int hour, String fields) {
        backups.put(
                label(hour),
                "{%s\"backup-reference\":[\"a\"],\"backup-timestamp-stop\":%d,\"db-id\":1}"
                        .formatted(fields, FIRST.getEpochSecond() + hour * 3_600L));
    }

    private static String label(int hour) {
        return DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss'F'")
                .withZone(ZoneOffset.UTC)
                .format(FIRST.plus(Duration.ofHours(hour)));
    }

    private String text() throws Exception {
        var system = "{\"db-system-id\":7721986817803531660,\"db-version\":\"15\"}";
        var json = "{\"backup:current\":{%s},\"db:history\":{\"1\":%2$s,\"2\":%2$s}}"
                .formatted(
                        backups.entrySet().stream()
                                .map(one -> '"' + one.getKey() + "\":" + one.getValue())
                                .collect(Collectors.joining(",")),
                        system);
        return "[backup:current]\n%s\n\n[db:history]\n1=%2$s\n2=%2$s\n\n[backrest]\nbackrest-checksum=\"%3$s\"\n"
                .formatted(
                        backups.entrySet().stream()
                                .map(one -> one.getKey() + "=" + one.getValue())
                                .collect(Collectors.joining("\n")),
                        system,
                        HexFormat.of()
                                .formatHex(MessageDigest.getInstance("SHA-1")
                                        .digest(json.getBytes(StandardCharsets.UTF_8))));
    }

    private static Stanza read(String text, Optional<RestoreSpec> wanted) throws IOException {
        var file = new BackupInfoFile(wanted);
        file.read(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
        return file.stanza();
    }
}
