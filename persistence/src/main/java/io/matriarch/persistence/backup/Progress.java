package io.matriarch.persistence.backup;

/** Hears how far a copy has come. Called for every row, so it has to be cheap. */
public interface Progress {

    Progress NONE = (_, _, _) -> {};

    /**
     * @param step what is being counted, such as {@code rows copied}
     * @param total 0 where it is not known
     */
    void at(String step, long done, long total);
}
