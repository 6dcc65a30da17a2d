package io.matriarch.protocol.upgrade;

/** What one agent does for a major upgrade. Each may be ordered again after a crash. The names are stored in the journal. */
public enum UpgradeStep {
    /** Checks that the new version is installed with all extensions, and accepts the configuration. */
    CHECK("check"),
    /** On the primary: {@code pg_upgrade --check}, and a restore of the schema into a scratch server. */
    REHEARSE("rehearsal"),
    /** On the primary: {@code pg_upgrade --link}, and the archive of the new files for the standbys. */
    UPGRADE("pg_upgrade"),
    /** On the fallback: compares its last checkpoint and its relation files with the primary's, and changes nothing. */
    VERIFY("verification"),
    /** On a standby: builds the new data directory from the primary's archive and links to its own relation files. */
    LINK("linking"),
    /** On a standby that could not be linked: puts the old data directory aside, so that it is cloned. */
    DISCARD("preparing a clone"),
    /** Puts the old data directory back; only while the new one has never been started. */
    UNDO("undo"),
    /** After a rollback: puts the upgraded data directory aside for good, so that the instance is cloned. */
    SET_ASIDE("setting the upgraded data aside"),
    /** On the stopped primary of a reversible upgrade: runs it for the fallback alone, until the next step. */
    SERVE("serving the fallback"),

    /** Ends {@link #SERVE}, and puts the data directory back. */
    RETURN("stopping the private server"),

    /** On a fallback that has every write: removes its link, and stops it. */
    OPEN("removing the link"),

    /** The same on one that may lack writes. It also advances the sequences. */
    FORCE("removing the link and advancing the sequences"),

    /** On the primary: rebuilds planner statistics. */
    ANALYZE("ANALYZE"),
    /** On the primary: {@code ALTER EXTENSION ... UPDATE} in every database. */
    EXTENSIONS("extension update"),
    /** Deletes the old data directory and the working files. */
    CLEAN("cleanup");

    private final String word;

    UpgradeStep(String word) {
        this.word = word;
    }

    /** Its name in messages. */
    public String word() {
        return word;
    }

    /** Whether an agent runs it only while it is told to keep PostgreSQL stopped. */
    public boolean needsStoppedServer() {
        return switch (this) {
            case UPGRADE, VERIFY, LINK, DISCARD, UNDO, SET_ASIDE, SERVE, RETURN, OPEN, FORCE -> true;
            case CHECK, REHEARSE, ANALYZE, EXTENSIONS, CLEAN -> false;
        };
    }
}
