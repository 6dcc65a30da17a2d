package io.matriarch.core.disk;

import io.matriarch.protocol.disk.DiskStep;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What {@link DiskPolicy} remembers. The agent stores it, so a new component is an {@code Optional}.
 *
 * @param episodes by the name of the volume
 * @param refusesWrites whether it runs as primary and refuses writes
 * @param releasing the slots that the next checkpoint invalidates
 * @param parameters that override postgresql.conf
 */
public record DiskState(
        Map<String, Episode> episodes,
        boolean refusesWrites,
        List<String> releasing,
        Map<String, String> parameters,
        List<DiskStep> steps) {

    public static final DiskState NONE = new DiskState(Map.of(), false, List.of(), Map.of(), List.of());

    /**
     * Lasts from the first warning about a volume until it has had space for a while.
     *
     * @param fullSince when it fell below the limit for writes, until they may resume
     */
    public record Episode(boolean cleansUp, Optional<Instant> fullSince, Optional<Instant> calmSince) {}

    public DiskState {
        episodes = Collections.unmodifiableMap(new TreeMap<>(episodes));
        releasing = List.copyOf(releasing);
        parameters = Collections.unmodifiableMap(new TreeMap<>(parameters));
        steps = List.copyOf(steps);
    }
}
