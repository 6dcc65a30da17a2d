package io.matriarch.agent.process;

import io.matriarch.agent.postgres.PostgresServer;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.agent.postgres.WalStorage;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.WorkResult;
import java.util.function.Consumer;

/** Turns a {@link ServerWork} into a call of the server. */
final class ServerWorker {

    private final PostgresServer server;

    ServerWorker(PostgresServer server) {
        this.server = server;
    }

    /** Blocks until the work has ended. */
    WorkResult perform(ServerWork work, Consumer<Progress> progress) {
        return switch (work) {
            case ServerWork.Adopt() -> new WorkResult.Adopted(server.adopt(), server.isAsync());
            case ServerWork.Inspect() -> new WorkResult.Inspected(server.inspect());
            case ServerWork.CheckFit(var leader) -> new WorkResult.Fitted(server.compareWith(leader));
            case ServerWork.FindEndOfWal() -> new WorkResult.EndOfWal(server.endOfWal());
            case ServerWork.OnStorage check -> perform(check, server.storage());
            case ServerWork.Initialize() -> plain(server.initialize(progress));
            case ServerWork.StartPrimary() -> plain(server.startPrimary());
            case ServerWork.StartStandby(var leader) -> plain(server.startStandby(leader));
            case ServerWork.StartAlone() -> plain(server.startDetached());
            case ServerWork.Promote(var timeout, var timeline) ->
                plain(timeline.map(least -> server.promote(timeout, least)).orElseGet(() -> server.promote(timeout)));
            case ServerWork.Follow(var leader) -> plain(server.follow(leader));
            case ServerWork.Detach() -> plain(server.detach());
            case ServerWork.Count(var epoch, var standbys, var first) -> {
                var counted = server.setSynchronousStandbys(epoch, standbys, first);
                yield new WorkResult.Counted(counted.outcome(), counted.barrier());
            }
            case ServerWork.Stop(var timeout, var successor) -> plain(server.stop(timeout, successor));
            case ServerWork.Clone(var source, var leader) -> plain(server.cloneFrom(source, leader, progress));
            case ServerWork.Rewind(var leader) -> plain(server.rewindTo(leader));
            case ServerWork.Converge() -> plain(server.converge());
            case ServerWork.Checkpoint(var endsFile) -> plain(server.checkpoint(endsFile));
            case ServerWork.DiscardReplaced() -> {
                server.discardReplaced();
                yield plain(new Outcome.Done());
            }
            case ServerWork.TakeRestored(var restore) -> plain(server.takeRestored(restore));
            case ServerWork.DeleteData() -> plain(server.deleteData());
            case ServerWork.Reconfigure(var settings) -> plain(server.reconfigure(settings));
        };
    }

    private static WorkResult plain(Outcome outcome) {
        return new WorkResult.Plain(outcome);
    }

    static WorkResult perform(ServerWork.OnStorage work, WalStorage storage) {
        return switch (work) {
            case ServerWork.AwaitReplay(var target) -> new WorkResult.Replayed(storage.awaitReplay(target));
            case ServerWork.RepairWal(var replayed, var target, var members) ->
                new WorkResult.WalChecked(storage.repair(replayed, target, members));
            case ServerWork.VerifyWal(var members) -> new WorkResult.WalChecked(storage.verify(members));
            case ServerWork.AssessDiscard(var upstream, var grounds) ->
                new WorkResult.Assessed(storage.assess(upstream, grounds));
            case ServerWork.QuarantineWal(var wal) -> plain(storage.quarantine(wal));
            case ServerWork.PublishGivenUp(var timeline, var discardable) ->
                plain(storage.publish(timeline, discardable));
            case ServerWork.RelayGivenUp(var timeline, var source) -> plain(storage.relay(timeline, source));
        };
    }
}
