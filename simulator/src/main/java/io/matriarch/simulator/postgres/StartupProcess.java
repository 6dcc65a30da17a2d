package io.matriarch.simulator.postgres;

import io.matriarch.simulator.postgres.VirtualServer.Phase;

/** PostgreSQL's startup process: recovery after a start, and promotion. */
final class StartupProcess {

    private static final long END_OF_RECOVERY_BYTES = 48;

    private final VirtualServer server;
    private final Machine machine;
    private boolean promotionAsked;
    private boolean promoting;

    StartupProcess(VirtualServer server) {
        this.server = server;
        this.machine = server.machine;
    }

    /** Forgets the previous run. A standby that is started as a primary is promoted after its recovery. */
    void reset(boolean promoteAfterRecovery) {
        promotionAsked = promoteAfterRecovery;
        promoting = false;
    }

    /** Replays the local WAL of a server that has just started. */
    void recover(DataFiles data) {
        var crashed = server.isPrimary() && !data.cleanlyShutDown;
        data.cleanlyShutDown = false;
        var takes = machine.draw(crashed ? machine.calibration.crashRecovery() : machine.calibration.startClean());
        server.after(takes + data.recoveryNanos + Replay.nanosFor(data.written - data.redo), this::recovered);
    }

    void abortPromotion() {
        promoting = false;
    }

    private void recovered() {
        if (machine.cannotCreateFiles()) {
            server.panic();
            return;
        }
        if (machine.fsyncIsStalled()) {
            server.after(VirtualServer.DISK_POLL_NANOS, this::recovered);
            return;
        }
        var data = server.data();
        if (!recoversWal(data)) {
            return;
        }
        data.endAt(data.written);
        server.enter(Phase.RUNNING);
        server.replay.startAt(data.flushed, machine.now());
        server.log.add(machine.now(), data.flushed);
        if (server.isPrimary()) {
            server.checkpoint();
            server.becomeWritable();
        } else if (promotionAsked) {
            beginPromotion();
        } else {
            server.receiver.start();
        }
        server.scheduleCheckpoint();
    }

    /** Recovery takes the first unreadable record for the end of WAL. A standby can fetch what it lacks, its checkpoint too. */
    private boolean recoversWal(DataFiles data) {
        var faults = data.faults;
        if (faults.empty && server.isPrimary()) {
            server.end("PANIC: could not locate a valid checkpoint record");
            return false;
        }
        if (faults.empty && !server.receiver.couldStream()) {
            server.after(VirtualServer.DISK_POLL_NANOS, this::recovered);
            return false;
        }
        faults.empty = false;
        faults.receivedSinceStart = false;
        faults.replayEndsAt = data.readable() < data.written ? data.readable() : WalFaults.NOWHERE;
        if (server.isPrimary() && (data.readable() < data.written || faults.lostUpTo > data.written)) {
            data.truncate(data.readable());
            data.branch = data.branch.fork(data.written, data.branch.timeline, machine.self);
            faults.lostUpTo = 0;
            server.log.restart(machine.now(), data.flushed);
        }
        return true;
    }

    /** The promote file is there and the signal was sent. */
    void promote() {
        server.whenActing(() -> {
            promotionAsked = true;
            if (server.phase() == Phase.RUNNING && !server.isPrimary() && !promoting) {
                beginPromotion();
            }
        });
    }

    private void beginPromotion() {
        promoting = true;
        server.receiver.stop("promotion");
        if (server.replay.isPaused()) {
            server.replay.pause(false, machine.now(), server.data().flushed);
        }
        var backlog = server.data().flushed - server.replay.at(machine.now(), server.data().flushed);
        server.after(Replay.nanosFor(backlog) + machine.draw(machine.calibration.promote()), this::forkOff);
    }

    private void forkOff() {
        if (server.phase() != Phase.RUNNING) {
            return;
        }
        if (machine.cannotCreateFiles()) {
            server.panic();
            return;
        }
        if (machine.fsyncIsStalled()) {
            server.after(VirtualServer.DISK_POLL_NANOS, this::forkOff);
            return;
        }
        server.senders.endAll(WalReceiver.END_OF_TIMELINE);
        server.data().fork(machine.self);
        server.becomePrimary();
        promoting = false;
        promotionAsked = false;
        server.commits.flushAllAnd(END_OF_RECOVERY_BYTES);
        server.becomeWritable();
    }
}
