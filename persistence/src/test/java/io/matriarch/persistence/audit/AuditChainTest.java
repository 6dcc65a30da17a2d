package io.matriarch.persistence.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AuditChainTest {

    private final AuditChain chain = new AuditChain();
    private final List<String> lines = List.of(
            append("cluster|pg-test", "cluster-paused.v1", "{\"at\":\"2026-01-01T00:00:00Z\",\"caller\":\"jörg\"}"),
            append("token|alice", "token-revoked.v1", "{\"b\":1.50, \"a\":1e2}"),
            append("cluster|pg-test", "of-a-later-version.v7", "{}"));

    /** Users keep heads across upgrades. The hashes are those of sha256sum. */
    @Test
    void theFormatIsFixedAndHasTheStoredBytes() {
        assertThat(lines.get(0) + lines.get(1)).isEqualTo("""
                {"position":1,"cluster":"pg-test","sequence":1,"type":"cluster-paused","version":"v1",\
                "event":{"at":"2026-01-01T00:00:00Z","caller":"jörg"},\
                "previous":"0000000000000000000000000000000000000000000000000000000000000000",\
                "hash":"584092191e9d6b4e348260f2cca6b64d3674ec1863303e7249d94aacee1c7ca0"}
                {"position":2,"token":"alice","sequence":1,"type":"token-revoked","version":"v1",\
                "event":{"b":1.50, "a":1e2},\
                "previous":"584092191e9d6b4e348260f2cca6b64d3674ec1863303e7249d94aacee1c7ca0",\
                "hash":"d9b0c595dfb12a468112a85e30d19723d910658d2c5b63968e6a5029c70e0757"}
                """);
    }

    @Test
    void everyChangedByteIsFound() throws IOException {
        var bytes = String.join("", lines).getBytes(UTF_8);
        assertThat(check(bytes).head()).isEqualTo(chain.head());

        for (var at = 0; at < bytes.length; at++) {
            var changed = bytes.clone();
            changed[at] ^= 1;
            assertThatThrownBy(() -> check(changed)).as("byte %d", at).isInstanceOf(AuditCheck.Broken.class);
        }
    }

    @Test
    void namesTheLineAndTheRule() {
        assertBroken(lines.get(0) + lines.get(2), "line 2: expected position 2");
        assertBroken(lines.get(1), "line 1: expected position 1");
        assertBroken(lines.get(0) + lines.get(1).substring(0, 90), "line 2: not a complete record");
        assertBroken(lines.get(0).replace("jörg", "anna"), "line 1: the hash does not match");
        var forged = new AuditChain().append(new AuditChain.Event("cluster|a", 1, "b.v1", "{}".getBytes(UTF_8)));
        assertBroken(new String(forged, UTF_8) + lines.get(1), "line 2: previous is not the hash");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{}\n", "{},\"cluster\":\"other\"", "[1]", "{\"a\":"})
    void aPayloadThatIsNoEventStaysOneField(String payload) throws IOException {
        var line = append("cluster|a\"\nb", "nonsense", payload);

        assertThat(line.lines()).hasSize(1);
        var record = new JsonMapper().readTree(line);
        assertThat(record.path("cluster").asText()).isEqualTo("a\"\nb");
        assertThat(record.path("base64").binaryValue()).isEqualTo(payload.getBytes(UTF_8));
    }

    private String append(String persistenceId, String manifest, String payload) {
        return new String(
                chain.append(new AuditChain.Event(persistenceId, 1, manifest, payload.getBytes(UTF_8))), UTF_8);
    }

    private static void assertBroken(String text, String message) {
        assertThatThrownBy(() -> check(text.getBytes(UTF_8))).hasMessageStartingWith(message);
    }

    /** In pieces that end inside lines. */
    private static AuditChain check(byte[] bytes) throws IOException {
        var check = new AuditCheck((_, _) -> {});
        for (var at = 0; at < bytes.length; at += 100) {
            check.write(bytes, at, Math.min(100, bytes.length - at));
        }
        return check.finish();
    }
}
