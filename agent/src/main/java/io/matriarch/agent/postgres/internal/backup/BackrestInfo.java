package io.matriarch.agent.postgres.internal.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.matriarch.agent.postgres.Commands;
import io.matriarch.agent.postgres.internal.backup.Stanza.Archive;
import io.matriarch.agent.postgres.internal.wal.Quarantine;
import io.matriarch.protocol.agent.ArchiveReport.Backup;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.internal.backup.SystemArchive.StoredBackup;
import io.matriarch.protocol.spec.BackupType;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Reads what {@code pgbackrest info --output=json} says of one stanza. */
final class BackrestInfo {

    /** With a wrong passphrase, the message quotes raw bytes. */
    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS)
            .build();

    private static final Pattern REFUSAL = Pattern.compile("<Code>(\\w+)</Code>");
    private static final int TIMELINE_DIGITS = 8;
    private static final long DEFAULT_SEGMENT_BYTES = 16L << 20;

    private static final Pattern PERCENT = Pattern.compile("(?:backup|restore) file .*, (\\d+(?:\\.\\d+)?)%\\)");

    private BackrestInfo() {}

    /** @throws IllegalArgumentException when it is no such document */
    static Stanza parse(String json) {
        JsonNode document;
        try {
            document = MAPPER.readTree(json);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("the output of pgbackrest info is not JSON", e);
        }
        var stanza = document.path(0);
        var archives = new ArrayList<Archive>();
        stanza.path("db").forEach(system -> archives.add(archive(stanza, system)));
        return new Stanza(archives, problem(stanza), owner(stanza));
    }

    private static Optional<StanzaOwner> owner(JsonNode stanza) {
        return stanza.path("backup")
                .valueStream()
                .flatMap(backup -> Stream.of(StanzaOwner.TAKEN_BY, StanzaOwner.TAKEN_OVER_BY)
                        .flatMap(key ->
                                annotation(backup, key).flatMap(value -> StanzaOwner.parse(key, value)).stream()))
                .max(StanzaOwner.PRECEDENCE);
    }

    private static Archive archive(JsonNode stanza, JsonNode system) {
        var id = system.path("id").asInt();
        var backups = new ArrayList<StoredBackup>();
        of(id, stanza.path("backup"))
                .forEach(node -> backups.add(new StoredBackup(
                        backup(node),
                        timeline(node),
                        node.path("error").asBoolean(),
                        annotation(node, BackrestBackup.INSTANCE),
                        annotation(node, BackrestBackup.FALLBACK))));
        backups.sort(Comparator.comparing(kept -> kept.backup().endedAt()));
        return new Archive(
                system.path("version").asText() + "-" + id,
                new SystemIdentifier(system.path("system-id").asText()),
                of(id, stanza.path("archive"))
                        .map(node -> node.path("max").asText())
                        .filter(name -> !name.isEmpty() && !name.equals("null"))
                        .findFirst(),
                backups,
                system.path("version").asInt(),
                of(id, stanza.path("backup"))
                        .findFirst()
                        .map(BackrestInfo::segmentBytes)
                        .orElse(DEFAULT_SEGMENT_BYTES));
    }

    /** pgBackRest does not list the segment size. It is the one by which the backup's first position lies in its first WAL file. */
    private static long segmentBytes(JsonNode backup) {
        var start = Lsn.parse(backup.path("lsn").path("start").asText());
        var name = backup.path("archive").path("start").asText();
        return LongStream.concat(
                        LongStream.of(DEFAULT_SEGMENT_BYTES),
                        LongStream.rangeClosed(20, 30).map(bits -> 1L << bits))
                .filter(bytes ->
                        Quarantine.segmentName(timeline(backup), start, bytes).equals(name))
                .findFirst()
                .orElse(DEFAULT_SEGMENT_BYTES);
    }

    private static Optional<String> annotation(JsonNode backup, String key) {
        return Optional.ofNullable(backup.path("annotation").path(key).textValue());
    }

    /** Those of {@code nodes} that belong to that system. */
    private static Stream<JsonNode> of(int system, JsonNode nodes) {
        return nodes.valueStream()
                .filter(node -> node.path("database").path("id").asInt() == system);
    }

    /** By the name of the last WAL file that the backup needs. */
    private static Timeline timeline(JsonNode backup) {
        return new Timeline(
                Integer.parseInt(backup.path("archive").path("stop").asText().substring(0, TIMELINE_DIGITS), 16));
    }

    private static Backup backup(JsonNode node) {
        return new Backup(
                node.path("label").asText(),
                type(node.path("type").asText()),
                Instant.ofEpochSecond(node.path("timestamp").path("start").asLong()),
                Instant.ofEpochSecond(node.path("timestamp").path("stop").asLong()),
                node.path("info").path("size").asLong(),
                node.path("info").path("repository").path("delta").asLong(),
                Lsn.parse(node.path("lsn").path("start").asText()),
                Lsn.parse(node.path("lsn").path("stop").asText()));
    }

    private static BackupType type(String word) {
        return List.of(BackupType.values()).stream()
                .filter(type -> type.word().equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown backup type " + word));
    }

    /** Of the repository, which knows more than the stanza; pgBackRest before 2.32 speaks of the stanza only. */
    private static Optional<String> problem(JsonNode stanza) {
        var status = stanza.path("repo").path(0).path("status");
        var known = status.isMissingNode() ? stanza.path("status") : status;
        return switch (known.path("code").asInt()) {
            // Well; no stanza yet; no backup yet.
            case 0, 1, 2 -> Optional.empty();
            default -> Optional.of("pgBackRest: " + brief(known.path("message").asText()));
        };
    }

    /** An error of pgBackRest on one line. Of a request that a store has refused it tells everything; what the store says is enough. */
    static String brief(String error) {
        var request = error.indexOf("*** Path/Query ***");
        var said = request < 0 ? error : error.substring(0, request);
        var code = REFUSAL.matcher(error);
        return said.lines()
                        .map(String::strip)
                        .filter(line -> !line.contains("INFO:") && !line.contains("DETAIL:"))
                        .map(line -> line.substring(Math.max(0, line.indexOf("ERROR:"))))
                        // With the wrong passphrase it quotes what it could not read.
                        .filter(line -> line.chars().allMatch(c -> c >= ' ' && c <= '~'))
                        .distinct()
                        .collect(Collectors.joining(" "))
                        .strip()
                + (code.find() ? " " + code.group(1) : "");
    }

    /** What pgBackRest says went wrong, on one line. */
    static String errors(Commands.Ran.Exited exited) {
        if (exited.errors().contains("failed to execute") || exited.code() == 127) {
            return "pgbackrest is not installed (Debian: apt-get install pgbackrest): nothing is archived";
        }
        var said = brief((exited.errors().contains("ERROR:") ? exited.errors() : exited.output())
                .lines()
                .dropWhile(line -> !line.contains("ERROR:"))
                .collect(Collectors.joining("\n")));
        return "pgBackRest: " + (said.isEmpty() ? "exit code " + exited.code() : said);
    }

    /** How much is copied, of 1, by a line such as {@code DETAIL: backup file /data/base/5/1255 (768KB, 3.42%) checksum ...}. */
    static Optional<Double> share(String line) {
        var match = PERCENT.matcher(line);
        return match.find() ? Optional.of(Double.parseDouble(match.group(1)) / 100) : Optional.empty();
    }
}
