package io.matriarch.simulator.node;

import io.matriarch.protocol.agent.TakeoverPlan;
import java.util.Optional;

/** What adoptions and releases have left on one host, and the state of its Patroni. All of it survives a reboot. */
public final class HandoverFiles {
    Optional<TakeoverPlan> takeover = Optional.empty();
    boolean released;
    boolean releaseIsFinal;
    boolean patroniSaved;
    boolean patroniEnabled;
    /** As this member last read it from etcd. */
    boolean patroniPaused;

    /** Whether no agent may start. */
    public boolean isReleased() {
        return released;
    }

    public Optional<TakeoverPlan> takeover() {
        return takeover;
    }

    public void takenOver() {
        takeover = Optional.empty();
    }

    /** Returns false for a Patroni that is not paused, which is left running. */
    public boolean stopPatroni() {
        patroniEnabled &= !patroniPaused;
        return !patroniEnabled;
    }

    public boolean canReturnToPatroni() {
        return patroniSaved;
    }

    /** Whether it is paused or not. */
    public void disablePatroni() {
        patroniEnabled = false;
    }
}
