package io.matriarch.core.host;

import io.matriarch.protocol.host.HostRequest;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.host.HostWork.Phase;
import io.matriarch.protocol.id.ClusterName;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What to do next about the hosts of all clusters. It has no state of its own: each cluster's journal has the work on its hosts.
 */
public final class MaintenanceWaves {

    /** The prefix of the failure of a host on which nothing was started. */
    public static final String NOT_BEGUN = "not begun";

    private static final int MOST_AT_ONCE = 16;
    private static final int TURN_SECONDS = 5;

    /** An operation in which no host could begin for this long ends, so that it does not go on outside its maintenance window. */
    private static final Duration STALL_TIMEOUT = Duration.ofHours(1);

    /** One step on a host. */
    public sealed interface Step {
        FleetHost host();

        record Ask(FleetHost host, HostRequest request) implements Step {}

        /** Move etcd's leadership away, and ask the cluster to advance. Its refusal is an obstacle. */
        record Proceed(FleetHost host) implements Step {}

        /** Start the command or the reboot unless it was started, and see whether it has ended. */
        record Run(FleetHost host) implements Step {}
    }

    private final List<FleetHost> hosts;
    private final List<EtcdHosts> etcds;

    /** Those that are out of service, or about to be. */
    private final List<FleetHost> away;

    public MaintenanceWaves(List<FleetHost> hosts, List<EtcdHosts> etcds) {
        this.hosts = hosts;
        this.etcds = etcds;
        away = new ArrayList<>(
                hosts.stream().filter(host -> host.phase().isOutOfService()).toList());
    }

    /** May be called once. */
    public List<Step> next(Instant now) {
        var steps = new ArrayList<Step>();
        hosts.stream()
                .filter(host -> host.work().isPresent())
                .collect(Collectors.groupingBy(
                        host -> workOn(host).order().operation(), LinkedHashMap::new, Collectors.toList()))
                .values()
                .forEach(operation -> steps.addAll(next(operation, now)));
        return steps;
    }

    private List<Step> next(List<FleetHost> operation, Instant now) {
        var steps = new ArrayList<Step>();
        var stop = whyStopped(operation, now);
        var most = operation.stream().anyMatch(host -> host.phase() == Phase.ENDED) ? MOST_AT_ONCE : 1;
        var begun = new TreeSet<ClusterName>();
        // A cluster that has refused must not take the place of one that can begin.
        var refusing = operation.stream()
                .filter(host ->
                        host.phase() == Phase.QUEUED && workOn(host).obstacle().isPresent())
                .map(host -> host.cluster().name())
                .distinct()
                .toList();
        Comparator<FleetHost> inTurns = Comparator.comparingInt(host -> refusing.contains(
                        host.cluster().name())
                ? Math.floorMod(
                        refusing.indexOf(host.cluster().name()) + now.getEpochSecond() / TURN_SECONDS, refusing.size())
                : -1);
        for (var host :
                operation.stream().filter(FleetHost::isBusy).sorted(inTurns).toList()) {
            var work = workOn(host);
            var hasJob = work.order().job().isPresent();
            switch (work.phase()) {
                case QUEUED -> {
                    if (stop.isPresent()) {
                        steps.add(new Step.Ask(
                                host, new HostRequest.Fail(work.order().operation(), work.phase(), stop.get())));
                    } else if (begun.add(host.cluster().name()) && (!hasJob || fitsInWave(host, most))) {
                        proceed(host).ifPresent(steps::add);
                    }
                }
                case DRAINED, PATCHED -> {
                    if (hasJob) {
                        proceed(host).ifPresent(steps::add);
                    }
                }
                case PATCHING, REBOOTING -> steps.add(new Step.Run(host));
                case BUILDING, SWITCHING, LEAVING, STOPPING, RETURNING, ENDED -> {}
            }
        }
        return steps;
    }

    private static Optional<String> whyStopped(List<FleetHost> operation, Instant now) {
        var isStalled = operation.stream()
                .allMatch(host -> !host.phase().isOutOfService()
                        && workOn(host).order().successor().isEmpty()
                        && now.isAfter(workOn(host).since().plus(STALL_TIMEOUT)));
        return operation.stream()
                .filter(host -> workOn(host).failure().isPresent())
                .findAny()
                .map(_ -> NOT_BEGUN + ", because the operation has failed or was aborted on another host")
                .or(() -> Optional.of(NOT_BEGUN + " within an hour"
                                + operation.stream()
                                        .flatMap(host -> workOn(host).obstacle().stream())
                                        .findFirst()
                                        .map(": %s"::formatted)
                                        .orElse(""))
                        .filter(_ -> isStalled));
    }

    /** One host of each cluster and of each etcd at a time, and one zone. */
    private boolean fitsInWave(FleetHost host, int most) {
        var wave = away.stream()
                .filter(other -> workOn(other).order().job().isPresent()
                        && workOn(other).failure().isEmpty())
                .toList();
        return wave.stream()
                                .filter(other -> workOn(other)
                                        .order()
                                        .operation()
                                        .equals(workOn(host).order().operation()))
                                .count()
                        < most
                && wave.stream()
                        .allMatch(other ->
                                !other.cluster().name().equals(host.cluster().name())
                                        && other.member()
                                                .spec()
                                                .zone()
                                                .equals(host.member().spec().zone())
                                        && etcds.stream()
                                                .noneMatch(etcd ->
                                                        etcd.isOn(host.address()) && etcd.isOn(other.address())));
    }

    private Optional<Step> proceed(FleetHost host) {
        var obstacle = obstacle(host).filter(_ -> !workOn(host).order().forcesEtcd());
        if (obstacle.isPresent()) {
            return heldUp(host, obstacle.get()).map(request -> new Step.Ask(host, request));
        }
        if (!host.phase().isOutOfService()) {
            away.add(host);
        }
        return Optional.of(new Step.Proceed(host));
    }

    /** Why an etcd needs that host now. */
    public Optional<String> obstacle(FleetHost host) {
        return etcds.stream()
                .flatMap(etcd -> etcd.obstacle(host.address(), away()).stream())
                .findFirst();
    }

    public List<String> away() {
        return away.stream().map(FleetHost::address).toList();
    }

    /** Only the first obstacle of a phase is recorded. */
    public static Optional<HostRequest> heldUp(FleetHost host, String why) {
        return host.work()
                .filter(work -> work.obstacle().isEmpty())
                .map(work -> new HostRequest.Wait(work.order().operation(), work.phase(), why));
    }

    private static HostWork workOn(FleetHost host) {
        return host.work().orElseThrow();
    }
}
