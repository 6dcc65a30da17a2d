package io.matriarch.simulator.postgres;

import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.ReceiverGate;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.state.SitePair;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.postgres.Slots.Slot;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A standby's WAL receiver, which keeps connecting to its upstream until it streams. */
final class WalReceiver {

    /** As in the connection string. */
    private static final long CONNECT_TIMEOUT_NANOS = 3_000_000_000L;

    /** Why a sender ends whose server was promoted. Its standby asks for the next timeline at once, over the same connection. */
    static final String END_OF_TIMELINE = "end of timeline";

    private static final long NEXT_TIMELINE_NANOS = 10_000_000;

    private final VirtualServer server;
    private @Nullable Upstream upstream;
    private @Nullable WalStream stream;
    private boolean wanted;
    private ReceiverGate gate = ReceiverGate.OPEN;
    private @Nullable WalStream hung;
    private long flushDelayNanos;
    private boolean broken;
    private int attempt;
    private boolean connecting;
    private String obstacle = "";

    WalReceiver(VirtualServer server) {
        this.server = server;
    }

    @Nullable
    WalStream stream() {
        return stream;
    }

    /** Whether a receiver process exists, streaming or logging in. */
    boolean isThere() {
        return stream != null || connecting;
    }

    /** Starts a new attempt, which invalidates earlier ones. */
    private int begin() {
        connecting = false;
        attempt++;
        return attempt;
    }

    /** Why the last attempt failed; empty if it succeeded. */
    String obstacle() {
        return obstacle;
    }

    /** Sets the upstream, or null for none. A running or connecting receiver switches at once. */
    void follow(@Nullable Upstream other) {
        var same = Objects.equals(upstream, other);
        upstream = other;
        if (wanted && !same) {
            server.whenActing(() -> {
                begin();
                disconnect("the upstream was changed", true);
                connect();
            });
        }
    }

    /** The agent supplies or withdraws the replication password. */
    void gate(UnaryOperator<ReceiverGate> change) {
        gate = change.apply(gate);
    }

    Optional<Upstream> upstream() {
        return Optional.ofNullable(upstream);
    }

    void start() {
        wanted = true;
        connect();
    }

    void stop(String why) {
        wanted = false;
        begin();
        disconnect(why, server.machine.isUp());
    }

    /** Keeps the receiver from connecting while on. */
    void breakDown(boolean on) {
        broken = on;
        if (on && stream != null) {
            server.whenActing(() -> {
                disconnect("broken", true);
                retry();
            });
        }
    }

    void delayFlushes(long nanos) {
        if (stream != null) {
            stream.settle();
        }
        flushDelayNanos = nanos;
        if (stream != null) {
            stream.up.senders.flowsAgain();
        }
    }

    long flushDelayNanos() {
        return flushDelayNanos;
    }

    /** Stops its present WAL sender, or resumes the one that was stopped. */
    void hangSender(boolean on) {
        var which = on ? stream : hung;
        hung = on ? stream : null;
        if (which != null) {
            which.hangSender(on);
        }
    }

    void flowChanged() {
        if (stream != null) {
            stream.flowChanged();
        }
    }

    /** Applies the WAL that has arrived by now. */
    void settle() {
        var current = stream;
        if (current == null) {
            return;
        }
        var data = server.data();
        var has = current.flushedAt(server.machine.now());
        if (has > data.flushed) {
            data.endAt(has);
            var before = data.branch.timeline;
            data.branch = current.branchAt(has);
            if (!before.equals(data.branch.timeline)) {
                data.faults.mark = 0;
                data.faults.lostUpTo = 0;
            }
            data.knowsOf(data.branch.timeline);
        }
    }

    void streamEnded(WalStream which, String why) {
        if (stream == which) {
            disconnect(why, true);
            if (why.equals(END_OF_TIMELINE)) {
                var mine = begin();
                var name = name();
                connecting = true;
                server.after(server.machine.upTo(NEXT_TIMELINE_NANOS), () -> {
                    if (mine == attempt) {
                        connecting = false;
                        attach(which.up, name);
                    }
                });
            } else {
                retry();
            }
        }
    }

    private void disconnect(String why, boolean told) {
        var current = stream;
        if (current == null) {
            return;
        }
        settle();
        stream = null;
        current.closeDown(told);
        server.flushed();
        server.machine.history.note(new TraceEvent.StreamingEnded(server.machine.self, why));
    }

    private void retry() {
        later(server.parameters().retryNanos());
    }

    private void later(long nanos) {
        if (wanted) {
            var mine = begin();
            server.after(nanos, () -> {
                if (mine == attempt) {
                    connect();
                }
            });
        }
    }

    private void connect() {
        var target = upstream;
        if (!wanted || target == null || stream != null) {
            return;
        }
        if (broken || loops()) {
            obstacle = "broken";
            retry();
            return;
        }
        if (!gate.isOpen()) {
            obstacle = "no password supplied";
            retry();
            return;
        }
        var peer = server.peers.at(target.address()).map(VirtualPostgres::server);
        if (peer.isEmpty() || !answers(peer.get())) {
            obstacle = "connection timed out";
            later(CONNECT_TIMEOUT_NANOS);
        } else if (peer.get().phase() != VirtualServer.Phase.RUNNING) {
            obstacle = "connection refused";
            retry();
        } else {
            var mine = begin();
            var name = name();
            connecting = true;
            server.after(server.machine.draw(server.machine.calibration.reconnect()), () -> {
                if (mine == attempt) {
                    connecting = false;
                    attach(peer.get(), name);
                }
            });
        }
    }

    /** Recovery ends each WAL receiver at once while it believes that it has the record already. */
    private boolean loops() {
        return server.isStuck() && server.data().faults.receivedSinceStart;
    }

    void stopIfStuck() {
        if (stream != null && loops()) {
            disconnect("unreadable WAL", true);
            retry();
        }
    }

    boolean couldStream() {
        return upstream()
                .flatMap(target -> server.peers.at(target.address()))
                .map(VirtualPostgres::server)
                .filter(peer -> !broken && answers(peer) && refusal(peer).isEmpty())
                .isPresent();
    }

    /**
     * Streaming rewrites the current segment with the upstream's bytes, which no sender checks.
     *
     * @return whether replay can go on
     */
    private boolean takesSegmentOf(VirtualServer peer) {
        var ours = server.data();
        var faults = ours.faults;
        var theirs = peer.data().faults.damagedAt;
        var from = Math.min(ours.flushed, faults.replayEndsAt);
        if (faults.damagedAt >= DataFiles.segmentOf(from) && faults.damagedAt < peer.data().flushed) {
            faults.repaired();
        }
        if (theirs != WalFaults.NOWHERE && theirs >= DataFiles.segmentOf(from)) {
            faults.damagedAt = theirs;
            if (theirs >= from) {
                ours.endAt(Math.max(ours.flushed, theirs + 1));
                ours.branch = peer.data().branch.at(ours.flushed);
                server.flushed();
                faults.replayEndsAt = theirs;
                faults.receivedSinceStart = true;
                return false;
            }
        }
        return true;
    }

    private boolean answers(VirtualServer peer) {
        return peer.machine.isUp()
                && !peer.machine.isStalled()
                && !peer.isHung()
                && server.machine.network.connects(server.machine.place, peer.machine.place);
    }

    /** @param name the one under which it has logged in */
    private void attach(VirtualServer peer, String name) {
        var refusal = answers(peer) ? refusal(peer) : Optional.of("connection timed out");
        obstacle = refusal.orElse("");
        if (refusal.isPresent()) {
            retry();
            return;
        }
        var data = server.data();
        if (!takesSegmentOf(peer)) {
            obstacle = "incorrect resource manager data checksum";
            retry();
            return;
        }
        data.knowsOf(peer.data().newest);
        stream = new WalStream(peer, server, slotAt(peer), name);
        peer.senders.add(stream);
        server.machine.history.note(new TraceEvent.StreamingBegan(server.machine.self, peer.machine.self, name));
        stream.flowChanged();
    }

    /** Its slot on {@code peer}; a server of another cluster has none for it. */
    private @Nullable Slot slotAt(VirtualServer peer) {
        return server.isOfSameCluster(peer) ? peer.data().slots.named(server.machine.self.slotName()) : null;
    }

    private String name() {
        var isLink = server.parameters().site().isPresent()
                && upstream()
                        .flatMap(target -> server.peers.at(target.address()))
                        .filter(peer -> !server.isOfSameCluster(peer.server()))
                        .isPresent();
        return StandbyName.of(
                isLink ? SitePair.LINK : server.machine.self, upstream().flatMap(Upstream::epoch));
    }

    /** Why streaming from {@code peer} is impossible; empty if it is possible. */
    private Optional<String> refusal(VirtualServer peer) {
        if (peer.phase() != VirtualServer.Phase.RUNNING) {
            return Optional.of("connection refused");
        }
        if (upstream().filter(Upstream::onlyAsPrimary).isPresent() && !peer.isPrimary()) {
            return Optional.of("server is in hot standby mode");
        }
        var ours = server.data();
        var theirs = peer.data();
        if (!ours.system.equals(theirs.system)) {
            return Optional.of("database system identifier differs between the primary and standby");
        }
        var slot = slotAt(peer);
        if (slot == null && server.isOfSameCluster(peer)) {
            return Optional.of("replication slot does not exist");
        }
        if (slot != null && slot.isActive()) {
            return Optional.of("replication slot is active");
        }
        if ((slot != null && slot.isLost()) || ours.flushed < theirs.oldest) {
            return Optional.of("requested WAL segment has already been removed");
        }
        if (!theirs.branch.passesThrough(ours.branch, ours.flushed)) {
            // Streaming starts at the beginning of the standby's last segment.
            if (theirs.branch.isMistakenFor(ours.branch, DataFiles.segmentOf(ours.flushed))) {
                server.machine.history.note(
                        new TraceEvent.ForksMixed(server.machine.self, peer.machine.self, ours.branch.timeline));
            }
            return Optional.of("requested starting point is not in this server's history");
        }
        // A ring of standbys receives no WAL, and computing its positions would never end.
        return peer.streamsFrom(server) ? Optional.of("the upstream streams from this server") : Optional.empty();
    }
}
