package io.matriarch.agent.mirror;

import io.matriarch.protocol.postgres.Secret;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What two stanzas must share to hold the same files, from their {@code archive.info}.
 *
 * @param key the key of an encrypted archive; each stanza is created with its own
 * @param systems one for each major upgrade, rollback or new cluster; WAL and backups refer to them by their numbers
 */
record StanzaIdentity(Optional<Secret> key, Set<String> systems) {

    static StanzaIdentity parse(String archiveInfo) {
        return new StanzaIdentity(
                archiveInfo
                        .lines()
                        .filter(line -> line.startsWith("cipher-pass="))
                        .findFirst()
                        .map(Secret::new),
                archiveInfo.lines().filter(line -> line.matches("\\d+=\\{.*")).collect(Collectors.toSet()));
    }

    /** Whether this stanza can hold all files of the other. */
    boolean includes(StanzaIdentity other) {
        return key.equals(other.key) && systems.containsAll(other.systems);
    }
}
