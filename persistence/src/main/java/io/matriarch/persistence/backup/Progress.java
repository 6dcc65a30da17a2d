package io.matriarch.persistence.backup;

/** Receives the progress of a copy. Called for every row, so it must be cheap. */
public interface Progress {

    Progress NONE = (_, _, _) -> {};

    /**
     * @param step what is being counted, such as {@code rows copied}
     * @param total 0 where it is not known
     */
    void at(String step, long done, long total);
}
