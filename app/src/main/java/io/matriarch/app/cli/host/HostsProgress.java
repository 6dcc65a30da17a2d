package io.matriarch.app.cli.host;

import io.matriarch.app.cli.operation.Standing;
import io.matriarch.core.host.MaintenanceWaves;
import io.matriarch.orchestrator.wire.HostsBody;
import io.matriarch.orchestrator.wire.RowBody;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.id.ClusterName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * How far one drain, maintenance or replacement has come.
 *
 * @param hosts as each was last seen in this operation
 * @param unready the successor that is not healthy, although the member that it replaces is gone
 */
record HostsProgress(List<HostsBody.Entry> hosts, Optional<RowBody> unready) {

    HostsProgress(List<HostsBody.Entry> hosts) {
        this(hosts, Optional.empty());
    }

    /**
     * After another look at all hosts. One that another operation has taken, or that was removed, is no longer waited for.
     *
     * @param rowsOf reads the members of a cluster
     */
    HostsProgress seeing(List<HostsBody.Entry> all, Function<ClusterName, List<RowBody>> rowsOf) {
        var next = new ArrayList<HostsBody.Entry>();
        var stillUnready = unready;
        for (var before : hosts) {
            var now = all.stream()
                    .filter(host -> host.instance().equals(before.instance()))
                    .findFirst();
            if (now.isPresent() && now.get().operation().equals(before.operation())) {
                next.add(now.get());
            } else if (!before.busy()) {
                next.add(before);
            } else if (now.isPresent()) {
                next.add(now.get()
                        .endedBy("superseded by the operation "
                                + now.get().operation().orElse("that has added it again")));
            } else {
                var successor = successorOf(before, all, rowsOf);
                if (successor.isEmpty()) {
                    next.add(before.endedBy(before.instance() + " was removed"));
                } else if (!successor.get().isHealthy()) {
                    stillUnready = successor;
                    next.add(before.endedBy("%s was removed, but its successor %s is not healthy"
                            .formatted(before.instance(), successor.get().instance())));
                }
            }
        }
        return new HostsProgress(next, stillUnready);
    }

    private static Optional<RowBody> successorOf(
            HostsBody.Entry old, List<HostsBody.Entry> all, Function<ClusterName, List<RowBody>> rowsOf) {
        return all.stream()
                .filter(host -> old.successor().equals(Optional.of(host.instance())))
                .flatMap(host -> rowsOf.apply(new ClusterName(host.cluster())).stream()
                        .filter(row -> row.instance().equals(host.instance())))
                .findFirst();
    }

    long busy() {
        return hosts.stream().filter(HostsBody.Entry::busy).count();
    }

    /** A failure is the outcome, however long its host then takes to return. The server empties the queue within seconds of it. */
    boolean isDecided() {
        return busy() == 0
                || (failure().isPresent() && hosts.stream().noneMatch(host -> host.busy() && isQueued(host)));
    }

    private static boolean isQueued(HostsBody.Entry host) {
        return host.phase().equals(Optional.of(HostWork.Phase.QUEUED.word()));
    }

    /** The cause, rather than a host that was not begun because of it. */
    Optional<String> failure() {
        return hosts.stream()
                .filter(host -> host.failure().isPresent())
                .min(Comparator.comparing(HostsProgress::isNotBegun))
                .map(host -> "%s: %s".formatted(host.host(), host.failure().orElseThrow()));
    }

    private static boolean isNotBegun(HostsBody.Entry host) {
        return host.failure()
                .filter(why -> why.startsWith(MaintenanceWaves.NOT_BEGUN))
                .isPresent();
    }

    /** Indented lines on the hosts that are done, and on the others. */
    String standing() {
        if (unready.isPresent()) {
            var successor = unready.get();
            return Standing.line(
                            "in place", "the removal of the old member, and the declaration of " + successor.instance())
                    + Standing.line(
                            "left",
                            "%s on %s is %s; the server goes on with it, see matriarch list"
                                    .formatted(successor.instance(), successor.host(), successor.state()));
        }
        var byDone = hosts.stream()
                .collect(Collectors.partitioningBy(
                        host -> !host.busy() && host.failure().isEmpty(),
                        Collectors.mapping(HostsProgress::words, Collectors.joining(", "))));
        return Standing.line("done", byDone.getOrDefault(true, ""))
                + Standing.line("left", byDone.getOrDefault(false, ""));
    }

    private static String words(HostsBody.Entry host) {
        return "%s (%s%s)"
                .formatted(
                        host.host(),
                        isNotBegun(host) ? MaintenanceWaves.NOT_BEGUN : HostCommand.stateOf(host),
                        host.obstacle()
                                .filter(_ -> host.busy())
                                .map(": %s"::formatted)
                                .orElse(""));
    }
}
