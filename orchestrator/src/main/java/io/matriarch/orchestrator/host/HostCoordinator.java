package io.matriarch.orchestrator.host;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.core.host.EtcdHosts;
import io.matriarch.core.host.FleetHost;
import io.matriarch.core.host.MaintenanceWaves;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.host.HostRequest;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.state.ClusterState;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the steps of {@link MaintenanceWaves}, on one orchestrator. It keeps no state, so any other orchestrator can continue. */
public final class HostCoordinator implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(HostCoordinator.class);
    private static final Duration WHILE_BUSY = Duration.ofSeconds(1);
    private static final Duration WHILE_IDLE = Duration.ofSeconds(10);
    private static final int AT_ONCE = 32;

    private final ClusterGateway clusters;

    /** May answer from a cache, so it only says whether there is work. */
    private final ClusterGateway changed;

    private final HostAccess access;
    private final InstantSource clock;
    private final Thread thread;

    /** @param journalEnd while it is the same and no host is busy, the clusters are not asked */
    public HostCoordinator(
            ClusterGateway clusters,
            ClusterGateway changed,
            HostAccess access,
            BooleanSupplier isInCharge,
            Supplier<?> journalEnd,
            InstantSource clock) {
        this.clusters = clusters;
        this.changed = changed;
        this.access = access;
        this.clock = clock;
        thread = Thread.ofVirtual().name("hosts").start(() -> run(isInCharge, journalEnd));
    }

    private void run(BooleanSupplier isInCharge, Supplier<?> journalEnd) {
        Optional<?> idleAt = Optional.empty();
        var pause = WHILE_BUSY;
        try {
            while (true) {
                var isOrdered = access.wakeUp().tryAcquire(pause.toMillis(), TimeUnit.MILLISECONDS);
                try {
                    var end = Optional.of(journalEnd.get());
                    var isBusy = false;
                    if (isInCharge.getAsBoolean() && (isOrdered || !end.equals(idleAt))) {
                        isBusy = advance();
                        idleAt = isBusy ? Optional.empty() : end;
                    }
                    pause = isBusy ? WHILE_BUSY : WHILE_IDLE;
                } catch (RuntimeException e) {
                    LOG.info("cannot advance the work on hosts: {}", e.toString());
                    pause = WHILE_IDLE;
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Returns whether any host is busy. It does nothing unless every cluster answers, because the budgets are unknown
     * then.
     */
    private boolean advance() {
        if (FleetHost.of(states(changed)).stream().noneMatch(FleetHost::isBusy)) {
            return false;
        }
        var states = states(clusters);
        var hosts = FleetHost.of(states);
        var etcds = access.etcds().of(states);
        var waves = new MaintenanceWaves(hosts, etcds);
        waves.next(clock.instant()).stream()
                .gather(Gatherers.mapConcurrent(
                        AT_ONCE,
                        step -> Map.entry(
                                step.host(),
                                switch (step) {
                                    case MaintenanceWaves.Step.Ask(var _, var request) -> Optional.of(request);
                                    case MaintenanceWaves.Step.Run(var host) -> runOn(host);
                                    case MaintenanceWaves.Step.Proceed(var host) ->
                                        proceed(
                                                host,
                                                () -> etcds.forEach(
                                                        etcd -> moveLeadership(etcd, host, waves.away(), states)));
                                })))
                .forEach(due -> due.getValue().ifPresent(request -> ask(due.getKey(), request, false)));
        return true;
    }

    /** A dry run comes first, because each refusal of a command is an event. */
    private Optional<HostRequest> proceed(FleetHost host, Runnable moveLeadership) {
        if (ask(host, host.advance(), true) instanceof CommandAnswer.Refused(var refusal)) {
            return MaintenanceWaves.heldUp(host, refusal.sentence());
        }
        moveLeadership.run();
        return Optional.of(host.advance());
    }

    /** etcd also hands over when it is stopped, so a failure holds nothing up. */
    private void moveLeadership(EtcdHosts etcd, FleetHost host, List<String> away, List<ClusterState> states) {
        var successor = etcd.successorOf(host.address(), away);
        if (successor.isPresent()) {
            try {
                access.etcds()
                        .moveLeadership(
                                states.stream()
                                        .filter(state -> etcd.clusters().contains(state.name()))
                                        .findFirst()
                                        .orElseThrow(),
                                successor.get());
                LOG.info("moved etcd's leadership from {} to {}", host.address(), successor.get());
            } catch (IOException e) {
                LOG.warn("cannot move etcd's leadership from {}: {}", host.address(), e.getMessage());
            }
        }
    }

    private Optional<HostRequest> runOn(FleetHost host) {
        var work = host.work().orElseThrow();
        var command = work.order().job().orElseThrow().upgradePackages()
                ? HostPrograms.Action.UPGRADE
                : HostPrograms.Action.COMMAND;
        var action = work.phase() == HostWork.Phase.REBOOTING ? HostPrograms.Action.REBOOT : command;
        return switch (access.programs().run(host, work.order().operation(), action)) {
            case HostPrograms.Result.Done() -> Optional.of(host.advance());
            case HostPrograms.Result.Failed(var why) ->
                Optional.of(new HostRequest.Fail(work.order().operation(), work.phase(), why));
            case HostPrograms.Result.Unknown(var why) ->
                MaintenanceWaves.heldUp(host, why).filter(_ -> action == command);
            case HostPrograms.Result.Running() -> Optional.empty();
        };
    }

    private CommandAnswer ask(FleetHost host, HostRequest request, boolean dryRun) {
        return clusters.execute(host.cluster().name(), new ClusterCommand.Host(host.id(), request, dryRun))
                .toCompletableFuture()
                .join();
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    private static List<ClusterState> states(ClusterGateway gateway) {
        return gateway.all().toCompletableFuture().join().stream()
                .map(ClusterView::state)
                .toList();
    }
}
