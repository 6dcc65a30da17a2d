package io.matriarch.persistence.audit;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The lines of the audit log. Users keep its heads for years, so this format never changes:
 *
 * <pre>{"position":1,"cluster":"pg-test","sequence":1,"type":"cluster-paused","version":"v1","event":{...},"previous":"...","hash":"..."}
 * </pre>
 *
 * {@code hash} is the SHA-256 of the line's bytes before {@code ,"hash":}. {@code event} has the bytes that the journal stores, so the
 * hash does not depend on how a version of Matriarch reads or renders them.
 */
public final class AuditChain {

    /** The head of a log without records. */
    public static final String EMPTY_HEAD = "0".repeat(64);

    private static final int HASH_FIELD_BYTES = hashField(EMPTY_HEAD).length;
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    /** A row of the journal. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Event(String persistenceId, long sequence, String manifest, byte[] payload) {}

    private long records;
    private String head = EMPTY_HEAD;

    public long records() {
        return records;
    }

    /** The hash of the last record. */
    public String head() {
        return head;
    }

    /** The next line, with its line feed. */
    byte[] append(Event event) {
        var bar = event.persistenceId().indexOf('|');
        var dot = event.manifest().lastIndexOf('.');
        var line = new ByteArrayOutputStream();
        line.writeBytes(utf8(positionField()
                + field(
                        event.persistenceId().substring(0, bar),
                        event.persistenceId().substring(bar + 1))
                + ",\"sequence\":" + event.sequence()
                + field("type", dot < 0 ? event.manifest() : event.manifest().substring(0, dot))
                + (dot < 0 ? "" : field("version", event.manifest().substring(dot + 1)))));
        if (isOneLineOfJson(event.payload())) {
            line.writeBytes(utf8(",\"event\":"));
            line.writeBytes(event.payload());
        } else {
            line.writeBytes(utf8(field("base64", Base64.getEncoder().encodeToString(event.payload()))));
        }
        line.writeBytes(utf8(field("previous", head)));
        advance(hash(line.toByteArray(), line.size()));
        line.writeBytes(hashField(head));
        line.write('\n');
        return line.toByteArray();
    }

    /**
     * Appends {@code line}, which has no line feed.
     *
     * @return why it is not the next record; the chain is then unchanged
     */
    Optional<String> follow(byte[] line) {
        var hashed = line.length - HASH_FIELD_BYTES;
        if (hashed < 0 || !has(line, hashed, utf8(",\"hash\":\""))) {
            return Optional.of("not a complete record of matriarch audit export");
        }
        var hash = hash(line, hashed);
        if (!has(line, hashed, hashField(hash))) {
            return Optional.of("the hash does not match the record; it was changed");
        }
        if (!has(line, 0, utf8(positionField() + ","))) {
            return Optional.of(
                    "expected position %d; records were removed, inserted or reordered".formatted(records + 1));
        }
        var previous = utf8(field("previous", head));
        if (!has(line, hashed - previous.length, previous)) {
            return Optional.of("previous is not the hash of the record before; one of the two was replaced");
        }
        advance(hash);
        return Optional.empty();
    }

    private void advance(String hash) {
        records++;
        head = hash;
    }

    private String positionField() {
        return "{\"position\":" + (records + 1);
    }

    private static String field(String name, String value) {
        return ",\"" + name + "\":\""
                + new String(JsonStringEncoder.getInstance().quoteAsString(value)) + "\"";
    }

    private static byte[] hashField(String hash) {
        return utf8(field("hash", hash) + "}");
    }

    /** No value in the database may inject fields or lines. */
    private static boolean isOneLineOfJson(byte[] payload) {
        try {
            return IntStream.range(0, payload.length).noneMatch(i -> payload[i] >= 0 && payload[i] < ' ')
                    && JSON.readTree(payload).isObject();
        } catch (IOException notJson) {
            return false;
        }
    }

    private static boolean has(byte[] line, int at, byte[] part) {
        return at >= 0
                && at + part.length <= line.length
                && Arrays.equals(line, at, at + part.length, part, 0, part.length);
    }

    private static String hash(byte[] bytes, int length) {
        try {
            var digest = MessageDigest.getInstance("SHA-256");
            digest.update(bytes, 0, length);
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every Java runtime has SHA-256", missing);
        }
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
