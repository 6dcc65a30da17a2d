package io.matriarch.simulator.postgres;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What the agent's process knows about its server, and its work in progress. Both are lost when that process ends. */
final class AgentSide {

    final Machine machine;
    final VirtualServer server;
    final DataVolume disk;
    final AppliedCatalog contents = new AppliedCatalog();

    /** Whether the server has accepted a connection since its start. */
    boolean answered;

    boolean endedOnPurpose;
    /** Whether the end of the WAL on disk is known. */
    boolean endKnown;
    /** The number of kills so far, by which a start detects a concurrent one. */
    int kills;

    @Nullable
    ServerState activity;

    private final List<Runnable> exitListeners = new ArrayList<>();
    private @Nullable Runnable interruption;
    private int incarnation;
    private int watched = -1;

    AgentSide(Machine machine, VirtualServer server, DataVolume disk) {
        this.machine = machine;
        this.server = server;
        this.disk = disk;
    }

    void onExit(Runnable listener) {
        exitListeners.add(listener);
    }

    /** Whether the agent watches for the exit of the running server. */
    boolean isWatching() {
        return watched == server.incarnation();
    }

    /** Watches for the exit of the running server. */
    void watch() {
        watched = server.incarnation();
        server.onExit(guarded(this::tellExit));
    }

    private void tellExit() {
        List.copyOf(exitListeners).forEach(Runnable::run);
    }

    /** The agent's process is gone. */
    void ended() {
        incarnation++;
        exitListeners.clear();
        contents.forget();
        answered = false;
        endedOnPurpose = false;
        endKnown = false;
        activity = null;
        watched = -1;
        interrupt();
    }

    /** Sets what happens to the disk if the work in progress is interrupted. */
    void ifInterrupted(@Nullable Runnable what) {
        interruption = what;
    }

    private void interrupt() {
        var what = interruption;
        interruption = null;
        if (what != null) {
            what.run();
        }
    }

    /** Schedules a step of the agent or of one of its programs. It is dropped if the agent exits first. */
    void after(long delayNanos, Runnable what) {
        machine.after(delayNanos, guarded(what));
    }

    /** Wraps a step so that it does nothing once this agent process has exited. */
    Runnable guarded(Runnable what) {
        var mine = incarnation;
        return () -> {
            if (mine == incarnation) {
                what.run();
            }
        };
    }

    /** Called when the WAL on disk changes. */
    void forgetEnd() {
        endKnown = false;
    }

    static WorkResult done() {
        return new WorkResult.Plain(new Outcome.Done());
    }

    static WorkResult failed(String why) {
        return new WorkResult.Plain(new Outcome.Failed(why));
    }

    static WorkResult timedOut(String what) {
        return new WorkResult.Plain(new Outcome.TimedOut(what));
    }

    /** Runs work that needs all server processes to be gone. Health checks report {@code state} meanwhile. */
    void during(@Nullable ServerState state, Consumer<WorkResult> done, Consumer<Consumer<WorkResult>> work) {
        if (server.isRunning() || server.lingers()) {
            done.accept(failed("processes are still running in the data directory"));
            return;
        }
        activity = state;
        work.accept(result -> {
            activity = null;
            interruption = null;
            done.accept(result);
        });
    }
}
