package io.matriarch.inventory.internal.catalog;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Names that are declared present or absent, in the order of the file. The last declaration of a name wins.
 *
 * @param all true for present, false for absent
 */
record Wishes<T>(Map<T, Boolean> all) {

    Wishes {
        all = Collections.unmodifiableMap(new LinkedHashMap<>(all));
    }

    Wishes<T> with(Wishes<T> later) {
        var both = new LinkedHashMap<>(all);
        both.putAll(later.all);
        return new Wishes<>(both);
    }

    List<T> wanted() {
        return those(true);
    }

    List<T> unwanted() {
        return those(false);
    }

    private List<T> those(boolean wanted) {
        return all.entrySet().stream()
                .filter(entry -> entry.getValue() == wanted)
                .map(Map.Entry::getKey)
                .toList();
    }
}
