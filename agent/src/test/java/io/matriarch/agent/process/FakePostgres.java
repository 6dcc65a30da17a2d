package io.matriarch.agent.process;

import io.matriarch.agent.postgres.PostgresServer;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postgres.UpgradeSteps;
import io.matriarch.agent.postgres.WalStorage;
import io.matriarch.agent.state.AgentWorld;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.spec.CatalogObject;
import io.matriarch.protocol.upgrade.StepResult;
import io.matriarch.protocol.upgrade.UpgradeMessage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** A server that does at once what it is told. */
public final class FakePostgres implements PostgresServer {

    private static final UpgradeSteps NO_UPGRADE = new UpgradeSteps() {
        @Override
        public StepResult run(UpgradeMessage.Order order, ServerSettings settings, Source archive) {
            return StepResult.failed(order.step(), "this server does not support major upgrades");
        }

        @Override
        public byte[] chunk(OperationId upgrade, long offset) {
            return new byte[0];
        }

        @Override
        public void setAwaitsLinking(boolean awaits) {}
    };

    public final AtomicInteger kills = new AtomicInteger();
    volatile int filesToReport;
    volatile Runnable onPoll = () -> {};
    private DataDirectory disk = new DataDirectory.Absent();
    private Optional<ServerRole> running = Optional.empty();
    private Runnable listener = () -> {};

    synchronized boolean isWritable() {
        return running.filter(role -> role == ServerRole.PRIMARY).isPresent();
    }

    /** Another process kills the postmaster. */
    void dies() {
        synchronized (this) {
            running = Optional.empty();
        }
        listener.run();
    }

    private static DataDirectory directory(boolean standby) {
        return new DataDirectory.Present(
                AgentWorld.SYSTEM, new Timeline(1), new Timeline(1), standby, true, new Lsn(1), 15, Optional.empty());
    }

    @Override
    public synchronized DataDirectory inspect() {
        return disk;
    }

    @Override
    public synchronized Outcome initialize(Consumer<Progress> progress) {
        for (var file = 0; file < filesToReport; file++) {
            progress.accept(new Progress(file, Optional.empty()));
        }
        disk = directory(false);
        return new Outcome.Done();
    }

    @Override
    public synchronized Outcome cloneFrom(Upstream source, Upstream leader, Consumer<Progress> progress) {
        progress.accept(new Progress(1, Optional.of(2L)));
        disk = directory(true);
        return new Outcome.Done();
    }

    @Override
    public void discardReplaced() {}

    @Override
    public synchronized Outcome rewindTo(Upstream leader) {
        disk = directory(true);
        return new Outcome.Done();
    }

    @Override
    public Fit compareWith(Upstream leader) {
        return new Fit.CanStream();
    }

    @Override
    public synchronized Outcome startPrimary() {
        running = Optional.of(ServerRole.PRIMARY);
        return new Outcome.Done();
    }

    @Override
    public synchronized Outcome startStandby(Upstream leader) {
        running = Optional.of(ServerRole.STANDBY);
        return new Outcome.Done();
    }

    @Override
    public synchronized Outcome startDetached() {
        running = Optional.of(ServerRole.STANDBY);
        return new Outcome.Done();
    }

    @Override
    public Outcome detach() {
        return new Outcome.Done();
    }

    @Override
    public Counted setSynchronousStandbys(Epoch epoch, StandbySet standbys, boolean first) {
        return new Counted(new Outcome.Done(), Optional.empty());
    }

    @Override
    public Outcome follow(Upstream leader) {
        return new Outcome.Done();
    }

    @Override
    public synchronized Outcome promote(Duration timeout) {
        running = Optional.of(ServerRole.PRIMARY);
        disk = directory(false);
        return new Outcome.Done();
    }

    @Override
    public synchronized Outcome stop(Duration timeout, Optional<InstanceId> successor) {
        running = Optional.empty();
        return new Outcome.Done();
    }

    @Override
    public synchronized Outcome kill() {
        kills.incrementAndGet();
        running = Optional.empty();
        return new Outcome.Done();
    }

    @Override
    public Outcome checkpoint(boolean endsFile) {
        return new Outcome.Done();
    }

    @Override
    public Outcome commit() {
        return new Outcome.Done();
    }

    @Override
    public Outcome commit(Epoch epoch, StandbySet standbys) {
        return new Outcome.Done();
    }

    @Override
    public synchronized PostgresReport observe(Duration timeout) {
        onPoll.run();
        if (running.isEmpty()) {
            return PostgresReport.of(disk instanceof DataDirectory.Absent ? ServerState.ABSENT : ServerState.STOPPED);
        }
        return new PostgresReport(
                ServerState.RUNNING,
                running,
                Optional.of(AgentWorld.SYSTEM),
                Optional.of(new Timeline(1)),
                Optional.of(new Lsn(1)),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.of(150_017),
                Optional.empty());
    }

    @Override
    public synchronized boolean adopt() {
        return running.isPresent();
    }

    @Override
    public void onExit(Runnable listener) {
        this.listener = listener;
    }

    @Override
    public Optional<Lsn> endOfWal() {
        return Optional.of(new Lsn(1));
    }

    @Override
    public Outcome converge() {
        return new Outcome.Done();
    }

    @Override
    public synchronized Outcome takeRestored(OperationId restore) {
        return new Outcome.Failed("nothing was restored");
    }

    @Override
    public synchronized Outcome deleteData() {
        disk = new DataDirectory.Absent();
        return new Outcome.Done();
    }

    @Override
    public Outcome reconfigure(ServerSettings settings) {
        return new Outcome.Done();
    }

    @Override
    public void close() {}

    @Override
    public DriftReport drift(Duration timeout, List<CatalogObject> drops) {
        return DriftReport.NONE;
    }

    @Override
    public Outcome promote(Duration timeout, Timeline least) {
        return promote(timeout);
    }

    @Override
    public boolean isFrozen() {
        return false;
    }

    @Override
    public boolean isAsync() {
        return false;
    }

    @Override
    public void handsOff(boolean on) {}

    @Override
    public Optional<String> exitCause() {
        return Optional.empty();
    }

    @Override
    public void order(ToAgent.ChangeCatalog order) {}

    @Override
    public void order(ToAgent.StopConsumers order) {}

    @Override
    public void assigned(Assignment assignment) {}

    @Override
    public List<String> longTransactions() {
        return List.of();
    }

    @Override
    public WalStorage storage() {
        return AgentWarmup.INTACT_WAL;
    }

    @Override
    public UpgradeSteps upgrade() {
        return NO_UPGRADE;
    }
}
