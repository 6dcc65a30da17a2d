package io.matriarch.protocol.spec;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.value.Withers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * An instance's tags, as Patroni has them.
 *
 * @param nofailover it is never promoted
 * @param noloadbalance services send it no reads
 * @param nosync it is never a synchronous standby
 * @param clonefrom while it streams, other members are cloned from it instead of the primary
 * @param replicatefrom the member that it streams from while both are healthy; otherwise the primary
 * @param priority among standbys with the same WAL, the one with the highest is promoted; {@link #DEFAULT_PRIORITY} if
 *     absent
 * @param others the user's own tags, such as {@code datacenter: east}
 * @param typed which of {@code others} are booleans or numbers; their text is valid JSON
 * @see <a href="https://patroni.readthedocs.io/en/latest/yaml_configuration.html#tags">Patroni, tags</a>
 */
@Withers
public record PatroniTags(
        boolean nofailover,
        boolean noloadbalance,
        boolean nosync,
        boolean clonefrom,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<InstanceId> replicatefrom,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Integer> priority,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SortedMap<String, String>> others,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SortedSet<String>> typed)
        implements PatroniTagsBuilder.With {

    /** Patroni's default. */
    public static final int DEFAULT_PRIORITY = 1;

    /** None of them. */
    public static final PatroniTags NONE = new PatroniTags(false, false, false, false, Optional.empty());

    public PatroniTags {
        others = others.map(all -> Collections.unmodifiableSortedMap(new TreeMap<>(all)));
        typed = typed.filter(names -> !names.isEmpty())
                .map(names -> Collections.unmodifiableSortedSet(new TreeSet<>(names)));
    }

    /** Without a priority or tags of the user's own. */
    public PatroniTags(
            boolean nofailover,
            boolean noloadbalance,
            boolean nosync,
            boolean clonefrom,
            Optional<InstanceId> replicatefrom) {
        this(
                nofailover,
                noloadbalance,
                nosync,
                clonefrom,
                replicatefrom,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** The tag {@code sync_priority}: standbys with a higher one are preferred as synchronous standbys, and 0 is {@code nosync}. */
    public int syncPriority() {
        return others.map(all -> all.get("sync_priority"))
                .filter(text -> text.matches("[0-9]{1,4}"))
                .map(Integer::parseInt)
                .orElse(DEFAULT_PRIORITY);
    }

    /** Whether it replays WAL from the archive only; it is then also {@code nofailover} and {@code nosync}. A string of this name, as earlier releases stored it, has no effect. */
    public boolean nostream() {
        return isTyped("nostream");
    }

    public PatroniTags asNostream() {
        var values = new TreeMap<>(others.orElseGet(TreeMap::new));
        var names = new TreeSet<>(typed.orElseGet(TreeSet::new));
        values.put("nostream", "true");
        names.add("nostream");
        return with().others(Optional.of(values)).typed(Optional.of(names)).build();
    }

    /** Whether that one of {@code others} is a boolean or a number. */
    public boolean isTyped(String tag) {
        return typed.isPresent() && typed.get().contains(tag);
    }

    /** Those that are set, for messages. */
    public List<String> words() {
        var words = new ArrayList<String>();
        if (nofailover) {
            words.add("nofailover");
        }
        if (noloadbalance) {
            words.add("noloadbalance");
        }
        if (nosync) {
            words.add("nosync");
        }
        if (clonefrom) {
            words.add("clonefrom");
        }
        replicatefrom.ifPresent(member -> words.add("replicatefrom " + member));
        priority.ifPresent(value -> words.add("failover_priority " + value));
        others.ifPresent(all -> all.forEach((name, value) -> words.add(name + " " + value)));
        return words;
    }
}
