package io.matriarch.agent.backup;

import io.matriarch.agent.directory.OwnerId;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The owner of a stanza according to an annotation of one of its backups.
 *
 * @param generation raised by each takeover, so that a backup which the former owner completes afterwards does not undo it
 * @param id an {@link OwnerId}
 * @param hasBackup whether the owner has taken that backup itself
 */
public record StanzaOwner(int generation, String id, boolean hasBackup) {

    /** The annotation of every backup. */
    static final String TAKEN_BY = "owner";

    /** The annotation that a takeover adds to the newest backup. */
    static final String TAKEN_OVER_BY = "taken-over-by";

    /** The greatest one holds. The ID only makes two clusters agree that have claimed an empty stanza at the same time. */
    static final Comparator<StanzaOwner> PRECEDENCE = Comparator.comparingInt(StanzaOwner::generation)
            .thenComparing(owner -> owner.id().equals(OwnerId.ORIGINAL))
            .thenComparing(StanzaOwner::id)
            .thenComparing(StanzaOwner::hasBackup);

    private static final Pattern VALUE = Pattern.compile("(\\d{1,9}):([0-9a-z-]{1,64})");

    /** Empty for an annotation of that name that is not Matriarch's. */
    static Optional<StanzaOwner> parse(String key, String value) {
        var match = VALUE.matcher(value);
        return match.matches()
                ? Optional.of(new StanzaOwner(Integer.parseInt(match.group(1)), match.group(2), key.equals(TAKEN_BY)))
                : Optional.empty();
    }

    /** The option of pgBackRest that writes it. */
    String annotation() {
        return "--annotation=%s=%d:%s".formatted(hasBackup ? TAKEN_BY : TAKEN_OVER_BY, generation, id);
    }
}
