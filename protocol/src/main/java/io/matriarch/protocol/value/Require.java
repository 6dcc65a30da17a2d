package io.matriarch.protocol.value;

/** Checks of invariants in compact constructors. */
public final class Require {

    private Require() {}

    /**
     * Fails unless {@code holds}.
     *
     * @throws IllegalArgumentException with the formatted sentence
     */
    public static void that(boolean holds, String sentence, Object... values) {
        if (!holds) {
            throw new IllegalArgumentException(sentence.formatted(values));
        }
    }
}
