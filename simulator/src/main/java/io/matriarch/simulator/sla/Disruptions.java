package io.matriarch.simulator.sla;

/**
 * What Matriarch did to a cluster that was only slow, since it was built.
 *
 * @param leaderChanges how often another instance became the primary
 * @param killedProcesses how often PostgreSQL, an agent or a watchdog process was killed or stopped
 * @param journalEvents events that were written to the journal
 */
public record Disruptions(int leaderChanges, int killedProcesses, int journalEvents) {

    /** Whether there was a needless failover. */
    public boolean hasFailover() {
        return leaderChanges + killedProcesses > 0;
    }
}
