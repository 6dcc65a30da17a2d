package io.matriarch.simulator.time;

import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * The source of a trial's random numbers. Each component has its own stream, derived from the seed and the component's
 * name. A draw in one component therefore shifts nothing in the others, and a fault can be removed from a plan without
 * changing the rest.
 */
public record RandomSource(long seed) {

    /** The stream of {@code component}. Each call starts it from the beginning. */
    public RandomGenerator of(String component) {
        return new SplittableRandom(mix(seed) ^ hash(component));
    }

    private static long hash(String text) {
        var hash = 0xcbf29ce484222325L;
        for (var i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
        }
        return mix(hash);
    }

    /** The finaliser of SplitMix64. */
    private static long mix(long value) {
        var z = value + 0x9e3779b97f4a7c15L;
        z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }
}
