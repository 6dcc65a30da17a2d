package io.matriarch.core.observation;

import java.time.Instant;

/** Whether there is a channel to an agent, and since when. */
public sealed interface Contact {

    Instant since();

    /** The agent is connected. */
    record Attached(Instant since) implements Contact {}

    /**
     * No channel. Says nothing about PostgreSQL.
     *
     * @param hostAnswers whether the host still accepts an SSH login, so that PostgreSQL can be fenced
     */
    record Detached(Instant since, boolean hostAnswers, String why) implements Contact {}
}
