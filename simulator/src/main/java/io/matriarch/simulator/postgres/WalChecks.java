package io.matriarch.simulator.postgres;

import io.matriarch.agent.postgres.DiscardRule;
import io.matriarch.agent.postgres.DiscardedWalParameter;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.WalStorage;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.wal.DiscardableWal;
import io.matriarch.protocol.wal.DiscardedWal;
import io.matriarch.protocol.wal.WalDamage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The agent's calls of {@link WalStorage}, with the outcomes of production. */
record WalChecks(AgentSide agent, PeerQueries questions) {
    private static final WorkResult DONE = new WorkResult.Plain(new Outcome.Done());
    private static final long POLL_NANOS = 3_000_000;
    private static final long ANSWER_NANOS = 2_000_000_000L;
    private static final long BEFORE_START_NANOS = 1_000_000_000L;
    private static final long FOR_REPAIR_NANOS = 3_000_000_000L;

    void perform(ServerWork.OnStorage work, Consumer<WorkResult> done) {
        Consumer<WalStorage.Check> checked = check -> done.accept(new WorkResult.WalChecked(check));
        agent.after(POLL_NANOS, () -> {
            agent.server.settle();
            var data = agent.disk.data();
            if (data == null) {
                done.accept(AgentSide.failed("there is no data directory"));
                return;
            }
            switch (work) {
                case ServerWork.AwaitReplay _ -> awaitReplay(done);
                case ServerWork.RepairWal repair -> repair(data, repair, checked);
                case ServerWork.VerifyWal(var members) -> verify(data, members, checked);
                case ServerWork.AssessDiscard assess ->
                    questions.ask(
                            assess.upstream(),
                            answer -> done.accept(new WorkResult.Assessed(assess(data, assess, answer))));
                case ServerWork.QuarantineWal _ -> done.accept(DONE);
                case ServerWork.PublishGivenUp(var timeline, var discardable) ->
                    done.accept(publish(timeline, discardable));
                case ServerWork.RelayGivenUp(var timeline, var source) ->
                    questions.ask(source, answer -> done.accept(relay(timeline, answer)));
            }
        });
    }

    private void awaitReplay(Consumer<WorkResult> done) {
        var server = agent.server;
        if (server.phase() == VirtualServer.Phase.RUNNING
                && !server.isHung()
                && !server.isExhausted()
                && server.replay.isPaused()) {
            server.pauseReplay(false);
        }
        agent.after(server.isHung() ? ANSWER_NANOS : POLL_NANOS, () -> {
            var answers = server.phase() == VirtualServer.Phase.RUNNING
                    && !server.isHung()
                    && !server.isExhausted()
                    && !server.isPrimary();
            done.accept(new WorkResult.Replayed(new WalStorage.Replay(
                    answers ? Optional.of(new Lsn(server.replayed())) : Optional.empty(),
                    answers && server.replayed() == data().faults.replayEndsAt)));
        });
    }

    private DataFiles data() {
        return agent.server.data();
    }

    private void repair(DataFiles data, ServerWork.RepairWal work, Consumer<WalStorage.Check> done) {
        var at = data.faults.replayEndsAt;
        if (questions.isRecovering() || (!data.hasLostItsEnd() && at == WalFaults.NOWHERE)) {
            done.accept(new WalStorage.Check.Intact());
        } else if (data.hasLostItsEnd()) {
            done.accept(damaged(work.replayed(), "the end of its WAL is lost"));
        } else {
            anyMember(work.members(), FOR_REPAIR_NANOS, peer -> canRead(peer.data(), data.branch, at), found -> {
                if (found) {
                    data.faults.repaired();
                }
                done.accept(
                        found
                                ? new WalStorage.Check.Intact()
                                : damaged(work.replayed(), "no reachable member has the record at " + new Lsn(at)));
            });
        }
    }

    private static boolean canRead(DataFiles theirs, TimelineBranch branch, long at) {
        return theirs.faults.damagedAt != at
                && theirs.oldest <= at
                && at < theirs.flushed
                && theirs.branch.passesThrough(branch.at(at + 1), at + 1);
    }

    private void verify(DataFiles data, List<Upstream> members, Consumer<WalStorage.Check> done) {
        var readable = Optional.of(new Lsn(data.readable())).filter(_ -> !data.faults.empty);
        var successors = new ArrayList<Timeline>();
        Predicate<VirtualServer> hasMore = peer -> {
            DiscardedWalParameter.successorOf(PeerQueries.past(data), peer.published, PeerQueries.past(peer))
                    .ifPresent(successors::add);
            return !peer.isPrimary()
                    && peer.data().system.equals(data.system)
                    && peer.data().branch.history().equals(data.branch.history())
                    && peer.data().flushed > data.written;
        };
        damage(data)
                .ifPresentOrElse(
                        cause -> done.accept(damaged(readable, cause)),
                        () -> anyMember(
                                members,
                                BEFORE_START_NANOS,
                                hasMore,
                                found -> done.accept(
                                        found
                                                ? damaged(readable, "a standby has received more WAL")
                                                : WalStorage.Check.undamaged(successors))));
    }

    private static Optional<String> damage(DataFiles data) {
        return Optional.of("WAL is readable only up to " + new Lsn(data.readable()))
                .filter(_ -> data.hasLostItsEnd() || data.readable() < data.written);
    }

    /** Queries all members at once, and completes at the first match, when all have answered, or at the timeout. */
    private void anyMember(
            List<Upstream> members, long nanos, Predicate<VirtualServer> wanted, Consumer<Boolean> done) {
        var open = new ArrayList<>(members);
        var over = new AtomicBoolean();
        Consumer<Boolean> once = found -> {
            if (!over.getAndSet(true)) {
                done.accept(found);
            }
        };
        agent.after(members.isEmpty() ? 1 : nanos, () -> once.accept(false));
        members.forEach(member -> questions.ask(member, answer -> {
            open.remove(member);
            var found = answer instanceof PeerQueries.Answer.Value(var peer) && wanted.test(peer);
            if (found || open.isEmpty()) {
                once.accept(found);
            }
        }));
    }

    private static WalStorage.Discard assess(DataFiles data, ServerWork.AssessDiscard work, PeerQueries.Answer answer) {
        return switch (answer) {
            case PeerQueries.Answer.None(var why) -> new WalStorage.Discard.Unknown(why);
            case PeerQueries.Answer.Value(var peer) -> {
                var discard = new DiscardRule(
                                PeerQueries.past(data), PeerQueries.past(peer), work.grounds(), new Facts(data, peer))
                        .assess(PeerQueries.compare(data, peer));
                yield discard instanceof WalStorage.Discard.Known(var wal, var _)
                        ? new WalStorage.Discard.Known(wal, damage(data))
                        : discard;
            }
        };
    }

    private WorkResult publish(Timeline timeline, DiscardableWal discardable) {
        agent.server.published = DiscardedWalParameter.value(timeline, discardable);
        return DONE;
    }

    private WorkResult relay(Timeline timeline, PeerQueries.Answer answer) {
        return (answer instanceof PeerQueries.Answer.Value(var peer)
                                && peer.data().branch.timeline.equals(timeline)
                        ? publishedBy(peer)
                        : Optional.<DiscardableWal>empty())
                .map(discardable -> publish(timeline, discardable))
                .orElseGet(() -> AgentSide.failed("the upstream has published nothing for this timeline yet"));
    }

    private static Optional<DiscardableWal> publishedBy(VirtualServer peer) {
        return DiscardedWalParameter.read(peer.published, PeerQueries.past(peer));
    }

    private record Facts(DataFiles data, VirtualServer peer) implements DiscardRule.Facts {

        @Override
        public Optional<Lsn> recordEnd(Lsn start) {
            return Optional.of(new Lsn(start.value() + 1));
        }

        @Override
        public DiscardedWal counted(DiscardedWal wal) {
            return damage(data).isPresent() || wal.from().value() < data.oldest
                    ? wal
                    : wal.holding(
                            data.branch.commitsBetween(
                                    wal.from().value(), wal.to().value()),
                            Optional.empty());
        }

        @Override
        public boolean isOfAnotherPromotion() {
            var theirs = peer.data().branch;
            return theirs.history().equals(data.branch.history()) && theirs.origin() != data.branch.origin();
        }

        @Override
        public Optional<DiscardableWal> published() {
            return publishedBy(peer);
        }
    }

    private static WalStorage.Check damaged(Optional<Lsn> readable, String cause) {
        return new WalStorage.Check.Damaged(new WalDamage(readable, cause));
    }
}
