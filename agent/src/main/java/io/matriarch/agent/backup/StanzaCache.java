package io.matriarch.agent.backup;

import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Caches the readings of a large backup.info until it changes: the usual one, and the last for a restore. One reading
 * runs at a time.
 */
final class StanzaCache {

    interface Loader {
        Stanza load(Optional<RestoreSpec> wanted) throws IOException;
    }

    private final Map<Optional<RestoreSpec>, Stanza> readings = new HashMap<>();
    private String version = "";

    /** @param fileVersion changes with the file */
    synchronized Stanza get(String fileVersion, Optional<RestoreSpec> wanted, Loader loader) throws IOException {
        if (!version.equals(fileVersion)) {
            readings.clear();
            version = fileVersion;
        }
        for (var reading : readings.entrySet()) {
            if (reading.getKey().equals(wanted)
                    || wanted.filter(asked -> suffices(reading.getValue(), asked))
                            .isPresent()) {
                return reading.getValue();
            }
        }
        var stanza = loader.load(wanted);
        readings.keySet().removeIf(key -> key.isPresent() && wanted.isPresent());
        readings.put(wanted, stanza);
        return stanza;
    }

    private static boolean suffices(Stanza stanza, RestoreSpec asked) {
        return stanza.omitted() == 0
                || asked.backup()
                        .map(label -> stanza.backups()
                                .anyMatch(stored -> stored.backup().label().equals(label)))
                        .orElse(!(asked.target() instanceof RecoveryTarget.Moment
                                || asked.target() instanceof RecoveryTarget.Position));
    }
}
