package io.matriarch.simulator.postgres;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.report.PostgresReport.StandbyLink;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The WAL senders of a server, one for each standby that it believes to be connected. */
final class WalSenders {

    private final VirtualServer server;
    private final List<WalStream> all = new ArrayList<>();
    /** Streams whose standbys have not yet noticed that this host crashed. */
    private final List<WalStream> orphans = new ArrayList<>();

    private @Nullable Runnable whenDrained;

    WalSenders(VirtualServer server) {
        this.server = server;
    }

    void add(WalStream stream) {
        all.add(stream);
        orphans.removeIf(WalStream::isOver);
        if (server.commits.isSynchronous()) {
            awaitAcknowledgement();
        }
    }

    int size() {
        return all.size();
    }

    /** The one whose standby is {@code instance}. */
    Optional<WalStream> to(InstanceId instance) {
        return all.stream()
                .filter(stream ->
                        stream.down.machine.self.equals(instance) || StandbyName.isOf(instance, stream.name()))
                .findFirst();
    }

    List<StandbyLink> links() {
        if (all.isEmpty()) {
            return List.of();
        }
        var links = new ArrayList<StandbyLink>(all.size());
        all.forEach(stream -> links.add(stream.link()));
        links.sort((one, other) -> one.applicationName().compareTo(other.applicationName()));
        return List.copyOf(links);
    }

    void flowChanged() {
        for (var stream : List.copyOf(all)) {
            stream.flowChanged();
        }
    }

    /** Called after a flush that standbys have to acknowledge. */
    void awaitAcknowledgement() {
        for (var i = 0; i < all.size(); i++) {
            all.get(i).expectAcknowledgement(server.commits::acknowledge);
        }
    }

    /** Called when an interrupted stream flows again. */
    void flowsAgain() {
        if (server.commits.isSynchronous()) {
            awaitAcknowledgement();
        }
        if (whenDrained != null) {
            drainEach();
        }
    }

    /** How far commits are acknowledged by the standbys that stream. */
    long acknowledged(SyncRule rule) {
        var names = new ArrayList<String>(all.size());
        var acked = new long[all.size()];
        for (var i = 0; i < acked.length; i++) {
            names.add(all.get(i).name());
            acked[i] = all.get(i).acked();
        }
        return rule.acknowledged(names, acked);
    }

    /** Ends each sender once its standby has all WAL, and calls {@code then} after the last. */
    void drain(Runnable then) {
        whenDrained = then;
        if (all.isEmpty()) {
            drained();
        } else {
            drainEach();
        }
    }

    private void drainEach() {
        for (var stream : List.copyOf(all)) {
            stream.expectAcknowledgement(() -> stream.closeUp("the upstream was shut down"));
        }
    }

    private void drained() {
        var then = whenDrained;
        whenDrained = null;
        if (then != null) {
            then.run();
        }
    }

    /** Ends all senders at once. */
    void endAll(String why) {
        for (var stream : List.copyOf(all)) {
            stream.closeUp(why);
        }
    }

    /** {@code told}: the machine is up and closes the connections. */
    void serverEnded(boolean told) {
        whenDrained = null;
        for (var stream : List.copyOf(all)) {
            if (told) {
                stream.closeUp("the upstream closed the connection");
            } else {
                stream.upVanished();
                orphans.add(stream);
            }
        }
    }

    /** After a reboot, resets the connections that standbys still have. */
    void meetClosedEnds() {
        for (var orphan : List.copyOf(orphans)) {
            orphan.flowChanged();
        }
        orphans.clear();
    }

    void closed(WalStream stream) {
        all.remove(stream);
        if (all.isEmpty() && whenDrained != null) {
            drained();
        } else if (server.commits.isSynchronous()) {
            server.commits.acknowledge();
        }
    }
}
