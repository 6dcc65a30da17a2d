package io.matriarch.http.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.matriarch.protocol.agent.Secret;
import java.util.Optional;
import java.util.SortedMap;

/**
 * An inventory to converge on. Holds passwords: never printed.
 *
 * @param file what the sender calls it, for messages
 * @param text the YAML
 * @param dryRun only say what would be done; no when absent
 * @param files texts of the files that it names ({@code baseline}), by those names
 * @param strict refuse an inventory with an unknown key; no when absent
 * @param after lets the server apply a part of the clusters: only those whose names sort after this, the empty string at first
 * @param secrets values of its lookups and {@code !vault} values, by their text in the inventory
 */
public record ApplyRequest(
        @JsonProperty(required = true) String file,
        @JsonProperty(required = true) String text,
        Optional<Boolean> dryRun,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SortedMap<String, String>> files,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> strict,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> after,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SortedMap<String, Secret>> secrets) {

    /** For all clusters at once. */
    public ApplyRequest(
            String file,
            String text,
            Optional<Boolean> dryRun,
            Optional<SortedMap<String, String>> files,
            Optional<Boolean> strict) {
        this(file, text, dryRun, files, strict, Optional.empty(), Optional.empty());
    }

    /** Not strict. */
    public ApplyRequest(String file, String text, Optional<Boolean> dryRun, Optional<SortedMap<String, String>> files) {
        this(file, text, dryRun, files, Optional.empty());
    }

    /** The same question without the wish that anything be done. */
    public ApplyRequest asDryRun() {
        return new ApplyRequest(file, text, Optional.of(true), files, strict, Optional.empty(), secrets);
    }

    /** The request for the next part of the clusters. */
    public ApplyRequest continuingAfter(String cluster) {
        return new ApplyRequest(file, text, dryRun, files, strict, Optional.of(cluster), secrets);
    }

    /** The same with what the client has resolved. */
    public ApplyRequest withSecrets(SortedMap<String, Secret> resolved) {
        return new ApplyRequest(
                file, text, dryRun, files, strict, after, Optional.of(resolved).filter(some -> !some.isEmpty()));
    }

    @Override
    public String toString() {
        return "ApplyRequest[file=%s, %d characters]".formatted(file, text.length());
    }
}
