package io.matriarch.persistence.evolution;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.protocol.value.Require;
import java.util.function.UnaryOperator;

/**
 * Converts stored JSON from one manifest to the next.
 *
 * @param from the manifest that it takes
 * @param to the manifest of the result; its name differs if the event was renamed
 * @param change pure; gets a copy that it may change
 */
public record Upcaster(Manifest from, Manifest to, UnaryOperator<ObjectNode> change) {

    public Upcaster {
        Require.that(!from.equals(to), "the upcaster from %s has the same source and target", from);
    }

    /** The step to the next version under the same name. */
    public static Upcaster from(Manifest from, UnaryOperator<ObjectNode> change) {
        return new Upcaster(from, from.next(), change);
    }
}
