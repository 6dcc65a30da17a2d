package io.matriarch.orchestrator.variable;

/**
 * Limits the work of reading one inventory. Through inheritance, a small file can give many hosts many groups or long
 * lists.
 */
public final class ReadingBudget {

    private static final int MOST_INHERITED = 5_000_000;
    private static final int MOST_ENTRIES = 1_000_000;

    /** Ends the reading; the message names the limit. */
    public static final class Exceeded extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public Exceeded(String rule) {
            super(rule, null, false, false);
        }
    }

    private long inherited;
    private long entries;

    /** Counts groups and variables that are looked up for a host or a group. */
    void inherit(int count) {
        inherited += count;
        if (inherited > MOST_INHERITED) {
            throw new Exceeded(
                    "inheritance may take at most %d lookups of groups and variables; put hosts and groups into fewer groups"
                            .formatted(MOST_INHERITED));
        }
    }

    /** Counts the entries of a list or a mapping, each time that it is read. */
    public void read(int count) {
        entries += count;
        if (entries > MOST_ENTRIES) {
            throw new Exceeded(
                    "an inventory may have at most %d entries of lists and mappings, counting inherited ones again for each cluster and each host with settings of its own"
                            .formatted(MOST_ENTRIES));
        }
    }
}
