package io.matriarch.inventory.yaml;

import java.util.Optional;

/** How much a part of a document holds once its aliases are expanded. */
record Extent(long values, long keys, long characters) {

    static final Extent NONE = new Extent(0, 0, 0);

    private static final int MOST_VALUES = 1_000_000;
    private static final int MOST_KEYS = 500_000;
    private static final int MOST_CHARACTERS = 32_000_000;

    Extent plus(Extent other) {
        return new Extent(values + other.values, keys + other.keys, characters + other.characters);
    }

    Extent minus(Extent other) {
        return new Extent(values - other.values, keys - other.keys, characters - other.characters);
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
