package io.matriarch.orchestrator.wire;

import java.util.Locale;

/** Spells enum constants for the API. */
final class EnumNames {

    private EnumNames() {}

    /** {@code REMOVE_WITH_DATA} as {@code remove-with-data}. */
    static String kebab(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
