package io.matriarch.protocol.site;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * A site's statement that it has stopped writing. It is no secret, and its checksum only detects a damaged copy.
 *
 * @param generation in which {@code to} becomes writable
 * @param end of the WAL on {@code timeline}
 * @param highestTimeline the highest number that a server of the issuing site may have taken
 */
public record SiteToken(
        OperationId operation,
        long generation,
        ClusterName to,
        SystemIdentifier system,
        Timeline timeline,
        Lsn end,
        Timeline highestTimeline) {

    private static final String VERSION = "site1";
    private static final int FIELDS = 9;

    /** One word that needs no quoting in a shell. */
    public String text() {
        var body = String.join(
                ":",
                VERSION,
                operation.value(),
                Long.toString(generation),
                to.value(),
                system.value(),
                Integer.toString(timeline.value()),
                end.toString(),
                Integer.toString(highestTimeline.value()));
        var checksum = new CRC32();
        checksum.update(body.getBytes(StandardCharsets.UTF_8));
        return "%s:%08x".formatted(body, checksum.getValue());
    }

    /** Empty unless {@code text} is exactly the text of a token. */
    public static Optional<SiteToken> parse(String text) {
        var fields = text.split(":", -1);
        try {
            return fields.length != FIELDS
                    ? Optional.empty()
                    : Optional.of(new SiteToken(
                                    new OperationId(fields[1]),
                                    Long.parseLong(fields[2]),
                                    new ClusterName(fields[3]),
                                    new SystemIdentifier(fields[4]),
                                    new Timeline(Integer.parseInt(fields[5])),
                                    Lsn.parse(fields[6]),
                                    new Timeline(Integer.parseInt(fields[7]))))
                            .filter(token -> token.text().equals(text));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /** The record by which the other site refuses it for good. The issuer becomes writable again in that generation. */
    public SiteRecord refusal() {
        return SiteRecord.of(generation + 1, SiteRole.STANDBY);
    }
}
