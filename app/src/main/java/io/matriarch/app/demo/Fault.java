package io.matriarch.app.demo;

/** The fault that the demo injects into the primary. */
enum Fault {
    /** SIGKILL to the postmaster only. */
    POSTMASTER,
    /** SIGKILL to everything of the node at once: PostgreSQL, agent, sshd. */
    HOST,
    /** A planned switchover. */
    SWITCHOVER
}
