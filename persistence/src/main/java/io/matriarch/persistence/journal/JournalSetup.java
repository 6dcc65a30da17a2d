package io.matriarch.persistence.journal;

import akka.actor.setup.Setup;
import akka.persistence.jdbc.db.SlickDatabase;

/**
 * Passes the open database to Akka's plugin, apart from the configuration, which is printed and must hold no secret.
 */
final class JournalSetup extends Setup {

    private final SlickDatabase database;

    JournalSetup(SlickDatabase database) {
        this.database = database;
    }

    SlickDatabase database() {
        return database;
    }
}
