package io.matriarch.simulator.postgres;

import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.TimelineCompatibility;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.site.PeerServer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** An agent's queries to other servers, and the comparison of their WAL with its own. */
final class PeerQueries {

    /** How long it waits for an answer. */
    private static final long TIMEOUT_NANOS = 3_000_000_000L;

    private final AgentSide agent;
    private final Peers peers;

    PeerQueries(AgentSide agent, Peers peers) {
        this.agent = agent;
        this.peers = peers;
    }

    /** The result of a query. */
    sealed interface Answer {
        record Value(VirtualServer leader) implements Answer {}

        record None(String why) implements Answer {}
    }

    /** Connects as the replication role and asks for the timeline history. */
    void ask(Upstream leader, Consumer<Answer> then) {
        var machine = agent.machine;
        var found = peers.at(leader.address()).map(VirtualPostgres::server);
        if (found.isEmpty() || !isReachable(found.get())) {
            agent.after(TIMEOUT_NANOS, () -> then.accept(new Answer.None("timed out")));
            return;
        }
        var peer = found.get();
        var thereAndBack = machine.network.drawNanos(machine.place, peer.machine.place)
                + machine.network.drawNanos(peer.machine.place, machine.place);
        var takes = 2 * thereAndBack + machine.draw(machine.calibration.look());
        agent.after(Math.min(takes, TIMEOUT_NANOS), () -> {
            if (takes > TIMEOUT_NANOS) {
                then.accept(new Answer.None("timed out"));
            } else if (isReachable(peer)) {
                then.accept(answer(peer));
            } else {
                agent.after(TIMEOUT_NANOS, () -> then.accept(new Answer.None("timed out")));
            }
        });
    }

    /** The answer describes the server as it was when it replied. */
    void askPeer(NodeAddress target, Consumer<Optional<PeerServer>> done) {
        var machine = agent.machine;
        peers.at(target)
                .map(VirtualPostgres::server)
                .ifPresent(peer -> machine.network.send(machine.place, peer.machine.place, () -> {
                    if (peer.getsCpu()) {
                        var shown = Optional.of(peer)
                                .filter(_ -> answer(peer) instanceof Answer.Value)
                                .map(_ -> shown(target, peer));
                        machine.network.send(peer.machine.place, machine.place, () -> done.accept(shown));
                    }
                }));
    }

    private static PeerServer shown(NodeAddress address, VirtualServer peer) {
        var data = peer.data();
        return new PeerServer(
                address,
                data.system,
                peer.isPrimary(),
                data.branch.timeline,
                peer.parameters().site(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                List.of(),
                new Lsn(peer.isPrimary() ? data.flushed : peer.replayed()),
                Optional.empty());
    }

    /** Whether it responds and the network passes in both directions. */
    boolean isReachable(VirtualServer peer) {
        return peer.machine.isUp()
                && !peer.machine.isStalled()
                && !peer.isHung()
                && agent.machine.network.connects(agent.machine.place, peer.machine.place);
    }

    private static Answer answer(VirtualServer peer) {
        return switch (peer.phase()) {
            case DOWN -> new Answer.None("connection refused");
            case STARTING -> new Answer.None("the database system is starting up (57P03)");
            case STOPPING -> new Answer.None("the database system is shutting down (57P03)");
            case RUNNING -> {
                peer.settle();
                yield peer.data().replicator
                        ? new Answer.Value(peer)
                        : new Answer.None("password authentication failed for user \"replicator\" (28P01)");
            }
        };
    }

    /** Whether the data directory here can stream from {@code leader}. */
    void fit(Upstream leader, Consumer<Fit> then) {
        var data = agent.disk.data();
        if (data == null) {
            agent.after(1, () -> then.accept(new Fit.Unknown("cannot read the local data directory")));
            return;
        }
        ownEnd(known -> ask(
                leader,
                answer -> then.accept(
                        known || answer instanceof Answer.None
                                ? judged(leader, answer)
                                : new Fit.Untold(isRecovering()))));
    }

    boolean isRecovering() {
        return agent.server.phase() == VirtualServer.Phase.STARTING
                && !agent.server.isHung()
                && !agent.server.data().faults.empty;
    }

    /** Asks the server when it runs, and reads the WAL on disk when it does not. */
    private void ownEnd(Consumer<Boolean> then) {
        var machine = agent.machine;
        var server = agent.server;
        if (!server.isRunning()) {
            var takes = agent.endKnown ? 1 : machine.draw(machine.calibration.walEnd());
            agent.after(takes, () -> {
                agent.endKnown = !server.isRunning();
                then.accept(true);
            });
        } else if (server.isHung()) {
            agent.after(TIMEOUT_NANOS, () -> then.accept(false));
        } else {
            agent.after(
                    machine.draw(machine.calibration.look()),
                    () -> then.accept(server.phase() == VirtualServer.Phase.RUNNING && !server.isExhausted()));
        }
    }

    private Fit judged(Upstream leader, Answer answer) {
        return switch (answer) {
            case Answer.None(var why) -> new Fit.Unknown(leader.instance() + ": " + why);
            case Answer.Value(var peer) -> judged(leader, peer);
        };
    }

    /** Whether the WAL just before {@code end} is the same on both. WAL that has been removed is not compared. */
    private static boolean isSame(DataFiles ours, DataFiles theirs, long end) {
        return end - 1 < Math.max(ours.oldest, theirs.oldest) || theirs.branch.passesThrough(ours.branch.at(end), end);
    }

    private Fit judged(Upstream leader, VirtualServer peer) {
        var theirs = peer.data();
        agent.server.settle();
        var ours = agent.disk.data();
        if (ours == null) {
            return new Fit.Unknown("cannot read the local data directory");
        }
        var end = new Lsn(ours.written);
        var fit = compare(ours, peer);
        if (!agent.server.isRunning() && (ours.hasLostItsEnd() || ours.readable() < ours.written)) {
            if (fit instanceof Fit.Diverged(var fork, var _)) {
                return new Fit.OtherFork(fork, end);
            }
            if (fit instanceof Fit.CanStream && !ours.standby) {
                return new Fit.OtherFork(new Lsn(ours.readable()), end);
            }
        }
        if (fit instanceof Fit.CanStream) {
            if (ours.written < theirs.oldest) {
                return new Fit.WalRemoved(leader.instance() + " has removed the WAL after " + end);
            }
            theirs.slots.renewLost(agent.machine.self.slotName(), peer.isPrimary() ? theirs.redo : Slots.NOTHING);
        }
        return fit;
    }

    /** Compares the timeline histories, and the WAL itself. */
    static Fit compare(DataFiles ours, VirtualServer peer) {
        var our = past(ours);
        var their = past(peer);
        var fit = TimelineCompatibility.of(our, their);
        var same = TimelineCompatibility.sameUpTo(fit, our).map(Lsn::value);
        return same.isPresent() && !isSame(ours, peer.data(), same.get())
                ? TimelineCompatibility.forked(our, their)
                : fit;
    }

    static TimelineCompatibility.WalHistory past(DataFiles data) {
        return new TimelineCompatibility.WalHistory(
                data.system, data.branch.history(), new Lsn(data.written), data.standby);
    }

    static TimelineCompatibility.WalHistory past(VirtualServer peer) {
        var data = peer.data();
        return new TimelineCompatibility.WalHistory(
                data.system, data.branch.history(), new Lsn(data.flushed), !peer.isPrimary());
    }
}
