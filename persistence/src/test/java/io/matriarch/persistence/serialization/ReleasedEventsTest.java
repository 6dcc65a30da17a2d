package io.matriarch.persistence.serialization;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Events written by the release of format 1 (commit a4210895), in which every field, variant and enum constant occurs. The codec skips
 * unknown JSON keys, so only writing an event again shows that a renamed field would be lost. The file is never edited.
 */
class ReleasedEventsTest {

    private final JournalCodec codec = new JournalCodec();

    @TestFactory
    Stream<DynamicTest> anEventOfFormat1LosesNothing() throws IOException {
        var lines = Files.readAllLines(Path.of("src/test/resources/released/format-1.jsonl"));
        assertThat(String.join("", lines)).contains("\"periphery\"", "\"farewells\"");
        return lines.stream()
                .map(line -> DynamicTest.dynamicTest(line.substring(0, line.indexOf(',')), () -> {
                    var entry = JournalJson.MAPPER.readTree(line);
                    var written = entry.get("event").toString();
                    var event = codec.decodeEvent(entry.get("manifest").asText(), written.getBytes(UTF_8));
                    assertThat(new String(codec.encode(event), UTF_8)).isEqualTo(written);
                }));
    }
}
