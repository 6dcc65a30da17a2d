package io.matriarch.app.cli.journal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.orchestrator.wire.WireJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;

/** Finds the sequence numbers of each cluster that the records of an audit log skip. The records may come in any order. */
final class AuditGaps {

    /** Both ends are included. */
    record Gap(String cluster, long first, long last) {

        String sentence() {
            return first == last
                    ? "event %d of %s is missing".formatted(first, cluster)
                    : "events %d to %d of %s are missing".formatted(first, last, cluster);
        }
    }

    private final ObjectMapper json = WireJson.lenient();

    /** For each cluster, the last number of each run of consecutive ones by its first. */
    private final SortedMap<String, NavigableMap<Long, Long>> runs = new TreeMap<>();

    void add(byte[] line) throws IOException {
        JsonNode record = json.readTree(line);
        if (!record.has("cluster")) {
            return;
        }
        var known = runs.computeIfAbsent(record.get("cluster").asText(), _ -> new TreeMap<>());
        var sequence = record.path("sequence").asLong();
        var before = known.floorEntry(sequence);
        if (before != null && before.getValue() >= sequence - 1) {
            known.merge(before.getKey(), sequence, Math::max);
        } else {
            known.put(sequence, sequence);
        }
    }

    List<Gap> gaps() {
        var gaps = new ArrayList<Gap>();
        runs.forEach((cluster, known) -> {
            var next = 1L;
            for (var run : known.entrySet()) {
                if (run.getKey() > next) {
                    gaps.add(new Gap(cluster, next, run.getKey() - 1));
                }
                next = Math.max(next, run.getValue() + 1);
            }
        });
        return gaps;
    }
}
