package io.matriarch.persistence.journal;

/** The databases that can hold a journal. */
enum DatabaseKind {
    /** A file of this machine, open in one process. */
    H2,
    /** A server, shared by any number of orchestrators. */
    POSTGRESQL;

    /** The class path location of its schema migrations. */
    String schemaLocation() {
        return switch (this) {
            case H2 -> "classpath:io/matriarch/persistence/schema/h2";
            case POSTGRESQL -> "classpath:io/matriarch/persistence/schema/postgresql";
        };
    }

    /** Concurrent journal calls. H2 has one writer at a time; more threads only let recoveries read beside it. */
    int journalConnections() {
        return switch (this) {
            case H2 -> 4;
            case POSTGRESQL -> 8;
        };
    }
}
