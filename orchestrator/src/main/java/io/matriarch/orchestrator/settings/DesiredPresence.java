package io.matriarch.orchestrator.settings;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Names that are declared present or absent, in the order of the file. The last declaration of a name wins.
 *
 * @param all true for present, false for absent
 */
record DesiredPresence<T>(Map<T, Boolean> all) {

    DesiredPresence {
        all = Collections.unmodifiableMap(new LinkedHashMap<>(all));
    }

    DesiredPresence<T> with(DesiredPresence<T> later) {
        var both = new LinkedHashMap<>(all);
        both.putAll(later.all);
        return new DesiredPresence<>(both);
    }

    List<T> present() {
        return those(true);
    }

    List<T> absent() {
        return those(false);
    }

    private List<T> those(boolean present) {
        return all.entrySet().stream()
                .filter(entry -> entry.getValue() == present)
                .map(Map.Entry::getKey)
                .toList();
    }
}
