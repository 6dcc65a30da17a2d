package io.matriarch.etcd.lease;

import io.matriarch.etcd.client.EtcdTransaction;
import java.util.Optional;

/**
 * Whether a cluster is in an etcd, according to its epoch key there. No release can parse {@link Invited} or {@link
 * Sealed} as an epoch, so no agent acquires the leader key while the epoch key has such a value.
 */
public sealed interface ClusterLocation {

    /** There is no epoch key. */
    record Absent() implements ClusterLocation {}

    /** The cluster is here. */
    record Active(String epoch) implements ClusterLocation {}

    /** The cluster may move here. */
    record Invited(String move) implements ClusterLocation {
        public String text() {
            return "invited " + move;
        }
    }

    /**
     * The cluster has left.
     *
     * @param epoch the previous value of the key
     */
    record Sealed(String move, String destination, String epoch) implements ClusterLocation {
        public String text() {
            return String.join(" ", "moved", move, destination, epoch);
        }
    }

    static ClusterLocation parse(String value) {
        var words = value.split(" ", 4);
        if (words.length == 2 && words[0].equals("invited")) {
            return new Invited(words[1]);
        }
        return words.length == 4 && words[0].equals("moved")
                ? new Sealed(words[1], words[2], words[3])
                : new Active(value);
    }

    /** Why an answer with this epoch key counts as no answer. */
    static Optional<String> whyElsewhere(EtcdTransaction.Stored epochKey) {
        return switch (parse(epochKey.value())) {
            case Absent _, Active _ -> Optional.empty();
            case Invited _ -> Optional.of("the cluster has not moved to this etcd yet");
            case Sealed sealed -> Optional.of("the cluster has moved to the etcd at " + sealed.destination());
        };
    }
}
