package io.matriarch.core.decision;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.wal.Destruction;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * A consequence to which an operator has to agree.
 *
 * @param subject what it affects, without the figures that change from one second to the next
 */
public record Harm(Kind kind, String subject, String sentence) {

    /** The sorts of consequences. */
    public enum Kind {
        STOPS_CLUSTER,
        STOPS_COMMITS,
        ENDS_TRANSACTIONS,
        ENDS_OPERATION,
        REBOOTS_HOST,
        TAKES_STANZA,
        DESTROYS_DATA
    }

    /** Present if that destruction costs rows or backups. */
    public static Optional<Harm> of(Destruction destruction) {
        return switch (destruction.kind()) {
            case WAL -> Optional.of(destroying("commits", destruction));
            case DATA_DIRECTORY, DATABASE, SCHEMA, EXTENSION, BACKUP ->
                Optional.of(destroying(destruction.what(), destruction));
            case ROLE, PASSWORD, SLOT, SETTING, FILE, ETCD_MEMBER -> Optional.empty();
        };
    }

    public static Harm destroying(String subject, Destruction destruction) {
        return new Harm(Kind.DESTROYS_DATA, subject, "destroys: " + destruction.what());
    }

    /** Whether it ends whatever is open on a member then. False for the end of one chosen session. */
    boolean endsTransactionsOfAMember(ClusterName cluster) {
        return kind == Kind.ENDS_TRANSACTIONS && subject.matches(Pattern.quote(cluster.value()) + "-\\d+");
    }

    /** False for {@code none}, and for any other word that {@link #id} cannot return. */
    static boolean isId(String text) {
        return text.matches("[0-9a-f]{8}");
    }

    /** Short, because a command for a whole fleet sends back thousands. */
    public String id(ClusterName cluster) {
        var name = "%s %s %s".formatted(cluster, kind, subject).getBytes(StandardCharsets.UTF_8);
        return UUID.nameUUIDFromBytes(name).toString().substring(0, 8);
    }
}
