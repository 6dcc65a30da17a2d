package io.matriarch.simulator.mutation;

/** A mutation does not match its target: the code has changed, and the mutant has to be updated. */
final class MutationMissed extends RuntimeException {

    private static final long serialVersionUID = 1;

    MutationMissed(String what) {
        super(what);
    }
}
