package io.matriarch.orchestrator.inspection;

import java.util.Optional;

/** A host's answer, or why there is none. */
public sealed interface Inspected<A> {

    record Answer<A>(A value) implements Inspected<A> {}

    /** The inspection may have been carried out all the same. */
    record Problem<A>(String why) implements Inspected<A> {}

    default Optional<A> answer() {
        return this instanceof Answer<A>(var value) ? Optional.of(value) : Optional.empty();
    }

    default Optional<String> problem() {
        return this instanceof Problem<A>(var why) ? Optional.of(why) : Optional.empty();
    }
}
