package io.matriarch.app.testing;

/** Replicated PostgreSQL servers that hold a journal. */
public interface JournalServers {

    /** Names all servers, with {@code targetServerType=primary}. */
    String url(String database);

    /** Name and password of the role that owns the databases. */
    String login();

    /** Powers off the host of the primary and returns when another server has been promoted. */
    void losePrimary() throws InterruptedException;
}
