package io.matriarch.app.cli.host;

import io.matriarch.app.cli.operation.Standing;
import io.matriarch.core.host.MaintenanceWaves;
import io.matriarch.orchestrator.wire.HostsBody;
import io.matriarch.protocol.host.HostWork;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * How far one drain, maintenance or replacement has come.
 *
 * @param hosts as each was last seen in this operation
 */
record HostsProgress(List<HostsBody.Entry> hosts) {

    /** After another look at all hosts. One that another operation has taken, or that was removed, is no longer waited for. */
    HostsProgress seeing(List<HostsBody.Entry> all) {
        var next = new ArrayList<HostsBody.Entry>();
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
            } else if (!isReplaced(before, all)) {
                next.add(before.endedBy(before.instance() + " was removed"));
            }
        }
        return new HostsProgress(next);
    }

    private static boolean isReplaced(HostsBody.Entry old, List<HostsBody.Entry> all) {
        return all.stream().anyMatch(host -> old.successor().equals(Optional.of(host.instance())));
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
