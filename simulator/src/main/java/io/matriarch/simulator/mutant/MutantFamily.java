package io.matriarch.simulator.mutant;

/** The area of a planted bug. */
public enum MutantFamily {
    FENCING_AND_LEASE("fencing and lease"),
    ELECTION("election"),
    PROTOCOL("protocol"),
    REPAIR("repair"),
    STABILITY("stability"),
    QUORUM("quorum mode");

    private final String words;

    MutantFamily(String words) {
        this.words = words;
    }

    /** Its name in reports. */
    public String words() {
        return words;
    }
}
