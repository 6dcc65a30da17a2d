package io.matriarch.simulator.postgres;

import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.upgrade.StepResult;
import io.matriarch.protocol.upgrade.UpgradeMessage;
import io.matriarch.protocol.upgrade.UpgradeStep;
import io.matriarch.protocol.upgrade.UpgradedData;
import io.matriarch.simulator.history.TraceEvent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The data directories of upgrades and restores, renamed as {@code LocalUpgrade} does. No relation file is modelled. */
final class Directories implements OperationFiles {
    private static final long LONGEST_COPY_NANOS = Duration.ofSeconds(6).toNanos();
    private static final String FAILURE = "Input/output error";

    private final AgentSide agent;
    private final DataVolume disk;
    private final Function<NodeAddress, Directories> others;
    private @Nullable DataFiles old;
    private @Nullable DataFiles archive;
    private @Nullable DataFiles rolledBack;
    private @Nullable DataFiles restored;
    /** Where the WAL of the linked directory ended before any server ran on it. */
    private long linkedAt;

    private boolean failing;
    private boolean cancelled;

    Directories(AgentSide agent, Function<NodeAddress, Directories> others) {
        this.agent = agent;
        this.disk = agent.disk;
        this.others = others;
    }

    @Override
    public Supplier<StepResult> begin(UpgradeMessage.Order order, Optional<NodeAddress> source) {
        var step = order.step();
        if (step == UpgradeStep.UPGRADE) {
            return upgrade(order);
        }
        var files = source.map(others).map(primary -> primary.archive);
        return () -> {
            var failure = failing ? Optional.of(FAILURE) : run(order, files);
            if (step.needsStoppedServer()) {
                agent.forgetEnd();
            }
            return failure.map(why -> StepResult.failed(step, why)).orElseGet(() -> StepResult.done(step, List.of()));
        };
    }

    private Supplier<StepResult> upgrade(UpgradeMessage.Order order) {
        var data = disk.data();
        if (old != null || data == null || data.standby || !data.cleanlyShutDown) {
            return () -> StepResult.failed(
                    order.step(), "the step was interrupted, or the primary was not shut down cleanly");
        }
        old = disk.takeAway();
        return () -> {
            if (failing) {
                return StepResult.failed(order.step(), FAILURE);
            }
            var fresh = data.upgraded(DataFiles.newSystem(agent.machine.random), order.to(), agent.machine.self);
            archive = fresh.snapshot();
            install(fresh);
            return new StepResult(
                    order.step(),
                    Optional.empty(),
                    List.of(),
                    List.of(),
                    Optional.of(new UpgradedData(fresh.system, new Lsn(data.flushed), 1, "")));
        };
    }

    /** Returns why it failed. */
    private Optional<String> run(UpgradeMessage.Order order, Optional<DataFiles> files) {
        return switch (order.step()) {
            case SERVE, RETURN, OPEN, FORCE -> throw new IllegalStateException("logical links are not simulated");
            case CHECK -> unlessVersion(order.from());
            case REHEARSE, ANALYZE, EXTENSIONS -> unless(agent.server.isWritable(), "connection refused");
            case UPGRADE -> throw new IllegalArgumentException("begun elsewhere: " + order);
            case VERIFY -> compare(order, files);
            case LINK -> {
                if (rolledBack != null && disk.data() == null) {
                    install(rolledBack);
                    rolledBack = null;
                }
                yield hasVersion(order.to()) ? Optional.empty() : link(order, files);
            }
            case UNDO -> {
                restoreOld();
                yield unlessVersion(order.from());
            }
            case DISCARD -> {
                if (!hasVersion(order.to())) {
                    restoreOld();
                    disk.retire();
                    renamed();
                }
                yield Optional.empty();
            }
            case SET_ASIDE -> {
                if (hasVersion(order.to())) {
                    rolledBack = disk.takeAway();
                    old = null;
                    renamed();
                }
                restoreOld();
                yield Optional.empty();
            }
            case CLEAN -> {
                old = hasVersion(order.to()) ? null : old;
                archive = null;
                yield Optional.empty();
            }
        };
    }

    private Optional<String> compare(UpgradeMessage.Order order, Optional<DataFiles> files) {
        var data = disk.data();
        return unless(
                        data != null
                                && data.cleanlyShutDown
                                && data.redo
                                        == order.upgraded()
                                                .orElseThrow()
                                                .checkpoint()
                                                .value(),
                        "its latest checkpoint is not the primary's")
                .or(() -> unless(files.isPresent(), "the instance that ran pg_upgrade does not send the new files"));
    }

    private Optional<String> link(UpgradeMessage.Order order, Optional<DataFiles> files) {
        var failure = compare(order, files);
        if (failure.isEmpty()) {
            var primary = files.orElseThrow();
            var fresh = DataFiles.copyOf(primary, primary.redo, primary.flushed);
            fresh.cleanlyShutDown = true;
            old = disk.takeAway();
            install(fresh);
        }
        return failure;
    }

    /** As {@code DataReplacement.deleteAll} does. */
    void deleteAll() {
        old = null;
        archive = null;
        rolledBack = null;
        restored = null;
    }

    private void renamed() {
        agent.machine.history.note(new TraceEvent.DataReplaced(agent.machine.self, "major upgrade", true));
    }

    private void install(DataFiles fresh) {
        disk.replaceBy(fresh);
        linkedAt = fresh.written;
        agent.forgetEnd();
    }

    /** Both directories share their relation files, so the old one is ruined once the new one has changed. */
    private void restoreOld() {
        if (old != null) {
            var fresh = disk.takeAway();
            if (fresh != null && fresh.written != linkedAt) {
                disk.corrupt("the new version has written to the linked files");
            } else {
                disk.replaceBy(old);
            }
            old = null;
        }
    }

    private boolean hasVersion(int major) {
        var data = disk.data();
        return data != null && data.major == major;
    }

    private Optional<String> unlessVersion(int major) {
        return unless(hasVersion(major), "there is no data directory of PostgreSQL " + major);
    }

    private static Optional<String> unless(boolean holds, String failure) {
        return holds ? Optional.empty() : Optional.of(failure);
    }

    @Override
    public void backUp(Consumer<Outcome> done) {
        var server = agent.server.incarnation();
        cancelled = false;
        agent.after(
                agent.machine.upTo(LONGEST_COPY_NANOS),
                () -> done.accept(
                        failing || cancelled || server != agent.server.incarnation()
                                ? new Outcome.Failed(FAILURE)
                                : new Outcome.Done()));
    }

    @Override
    public void restore(OperationId operation, Consumer<Outcome> done) {
        agent.server.settle();
        var data = disk.data();
        cancelled = false;
        var copy = data == null ? null : DataFiles.copyOf(data, data.flushed, data.flushed);
        agent.after(agent.machine.upTo(LONGEST_COPY_NANOS), () -> {
            if (failing || cancelled || copy == null) {
                done.accept(new Outcome.Failed(FAILURE));
                return;
            }
            copy.fork(agent.machine.self);
            copy.endAt(copy.flushed + Long.BYTES);
            copy.checkpointTimeline = copy.branch.timeline;
            copy.cleanlyShutDown = true;
            copy.restoredBy = Optional.of(operation);
            restored = copy;
            done.accept(new Outcome.Done());
        });
    }

    @Override
    public void cancel(OperationId operation, boolean running) {
        cancelled |= running;
        if (restored != null && restored.restoredBy.equals(Optional.of(operation))) {
            restored = null;
        }
    }

    void takeRestored(OperationId operation, Consumer<WorkResult> done) {
        agent.during(
                null,
                done,
                ended -> agent.after(agent.machine.draw(agent.machine.calibration.look()), () -> {
                    if (restored != null && restored.restoredBy.equals(Optional.of(operation))) {
                        agent.machine.history.note(
                                new TraceEvent.DataReplaced(agent.machine.self, "restore", disk.takeAway() != null));
                        disk.replaceBy(restored);
                        disk.waitFor(new SyncRule.Off());
                        agent.forgetEnd();
                        restored = null;
                    }
                    ended.accept(
                            directory()
                                            .flatMap(DataDirectory.Present::restoredBy)
                                            .equals(Optional.of(operation))
                                    ? AgentSide.done()
                                    : AgentSide.failed("the restored data are gone"));
                }));
    }

    @Override
    public boolean hasArchive() {
        return archive != null;
    }

    @Override
    public boolean hasLeftovers() {
        return old != null || archive != null;
    }

    @Override
    public void failSteps(boolean on) {
        failing = on;
    }

    @Override
    public boolean stepsFail() {
        return failing;
    }

    @Override
    public Optional<DataDirectory.Present> directory() {
        agent.server.settle();
        return Optional.ofNullable(disk.data()).map(data -> data.asPresent(agent.server.isRunning()));
    }

    @Override
    public boolean hasRolledBackData() {
        return rolledBack != null;
    }
}
