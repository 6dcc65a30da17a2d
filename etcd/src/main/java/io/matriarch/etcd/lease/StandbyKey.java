package io.matriarch.etcd.lease;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.MemberNames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The value of the key {@code sync}. Patroni's tools read its fields leader, sync_standby and quorum (how many other
 * members a candidate has to hear from). Decisions use only Matriarch's fields: epoch, acknowledgements, and the former
 * sets that may still be in force.
 */
public final class StandbyKey {

    private static final JsonMapper JSON = JsonMapper.builder().build();

    private StandbyKey() {}

    /** Where members have other names, Patroni's field has those, and {@code instances} the ids. */
    static String text(StandbyRecord record, String leader, MemberNames names) {
        var root = JSON.createObjectNode();
        root.put("leader", leader);
        var current = record.current();
        root.put("quorum", current.standbys().size() - current.acknowledgements());
        write(root, current);
        if (!names.equals(MemberNames.NONE)) {
            root.set("instances", root.get("sync_standby"));
            root.put(
                    "sync_standby",
                    current.standbys().stream().map(names::nameOf).collect(Collectors.joining(",")));
        }
        root.put("epoch", record.epoch().value());
        var former = root.putArray("former");
        record.former().forEach(set -> write(former.addObject(), set));
        return root.toString();
    }

    private static void write(ObjectNode node, StandbySet set) {
        node.put("sync_standby", set.standbys().stream().map(InstanceId::value).collect(Collectors.joining(",")));
        node.put("acknowledgements", set.acknowledgements());
    }

    /** Empty if the text has another format. */
    public static Optional<StandbyRecord> parse(String text) {
        try {
            var root = JSON.readTree(text);
            if (!root.path("epoch").canConvertToLong() || !root.path("former").isArray()) {
                return Optional.empty();
            }
            List<StandbySet> former = new ArrayList<>();
            root.path("former").forEach(node -> former.add(set(node)));
            return Optional.of(new StandbyRecord(new Epoch(root.path("epoch").longValue()), set(root), former));
        } catch (JsonProcessingException | IllegalArgumentException foreign) {
            return Optional.empty();
        }
    }

    private static StandbySet set(JsonNode node) {
        var names =
                node.path(node.has("instances") ? "instances" : "sync_standby").asText();
        var standbys = names.isEmpty()
                ? List.<InstanceId>of()
                : Arrays.stream(names.split(",", -1)).map(InstanceId::parse).toList();
        return new StandbySet(node.path("acknowledgements").asInt(-1), new TreeSet<>(standbys));
    }
}
