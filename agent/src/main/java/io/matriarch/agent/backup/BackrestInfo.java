package io.matriarch.agent.backup;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.matriarch.agent.system.ProgramRunner;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads pgBackRest's errors and its progress. */
public final class BackrestInfo {

    /** With a wrong passphrase, the message quotes raw bytes. */
    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS)
            .build();

    private static final Pattern REFUSAL = Pattern.compile("<Code>(\\w+)</Code>");

    private static final Pattern PERCENT = Pattern.compile("(?:backup|restore) file .*, (\\d+(?:\\.\\d+)?)%\\)");

    private BackrestInfo() {}

    /** Why pgBackRest cannot read the stanza, by the output of {@code info}; empty if there is none yet. */
    static Optional<String> problem(String json) throws IOException {
        var stanza = MAPPER.readTree(json).path(0);
        var status = stanza.path("repo").path(0).path("status");
        var known = status.isMissingNode() ? stanza.path("status") : status;
        return switch (known.path("code").asInt()) {
            // Healthy; no stanza yet; no backup yet.
            case 0, 1, 2 -> Optional.empty();
            default -> Optional.of("pgBackRest: " + brief(known.path("message").asText()));
        };
    }

    /**
     * An error of pgBackRest on one line. Of a request that an object store has refused, only the store's error code is
     * kept.
     */
    static String brief(String error) {
        var request = error.indexOf("*** Path/Query ***");
        var said = request < 0 ? error : error.substring(0, request);
        var code = REFUSAL.matcher(error);
        return said.lines()
                        .map(String::strip)
                        .filter(line -> !line.contains("INFO:") && !line.contains("DETAIL:"))
                        .map(line -> line.substring(Math.max(0, line.indexOf("ERROR:"))))
                        // With the wrong passphrase pgBackRest quotes raw bytes.
                        .filter(line -> line.chars().allMatch(c -> c >= ' ' && c <= '~'))
                        .distinct()
                        .collect(Collectors.joining(" "))
                        .strip()
                + (code.find() ? " " + code.group(1) : "");
    }

    /** pgBackRest's error, on one line. */
    static String errors(ProgramRunner.Result.Exited exited) {
        if (exited.errors().contains("failed to execute") || exited.code() == 127) {
            return "pgbackrest is not installed (Debian: apt-get install pgbackrest): nothing is archived";
        }
        var said = brief((exited.errors().contains("ERROR:") ? exited.errors() : exited.output())
                .lines()
                .dropWhile(line -> !line.contains("ERROR:"))
                .collect(Collectors.joining("\n")));
        return "pgBackRest: " + (said.isEmpty() ? "exit code " + exited.code() : said);
    }

    /**
     * The copied fraction, from a line such as {@code DETAIL: backup file /data/base/5/1255 (768KB, 3.42%) checksum
     * ...}.
     */
    public static Optional<Double> progressFraction(String line) {
        var match = PERCENT.matcher(line);
        return match.find() ? Optional.of(Double.parseDouble(match.group(1)) / 100) : Optional.empty();
    }
}
