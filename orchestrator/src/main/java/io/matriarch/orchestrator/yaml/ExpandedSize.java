package io.matriarch.orchestrator.yaml;

import java.util.Optional;

/** How much a part of a document holds once its aliases are expanded. */
record ExpandedSize(long values, long keys, long characters) {

    static final ExpandedSize NONE = new ExpandedSize(0, 0, 0);

    private static final int MOST_VALUES = 1_000_000;
    private static final int MOST_KEYS = 500_000;
    private static final int MOST_CHARACTERS = 32_000_000;

    ExpandedSize plus(ExpandedSize other) {
        return new ExpandedSize(values + other.values, keys + other.keys, characters + other.characters);
    }

    ExpandedSize minus(ExpandedSize other) {
        return new ExpandedSize(values - other.values, keys - other.keys, characters - other.characters);
    }

    /** The limit that a document of this extent exceeds. */
    Optional<String> exceededLimit() {
        if (values > MOST_VALUES) {
            return Optional.of(MOST_VALUES + " values");
        }
        if (keys > MOST_KEYS) {
            return Optional.of(MOST_KEYS + " keys");
        }
        return characters > MOST_CHARACTERS ? Optional.of(MOST_CHARACTERS + " characters") : Optional.empty();
    }
}
