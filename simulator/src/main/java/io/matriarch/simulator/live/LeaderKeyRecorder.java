package io.matriarch.simulator.live;

import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.etcd.admin.EtcdChoice;
import io.matriarch.etcd.watch.EtcdLeaderWatch;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.lab.Lab;
import java.util.List;
import java.util.Optional;

/** Watches the leader key in etcd and records its changes. */
final class LeaderKeyRecorder implements AutoCloseable {

    private final EtcdLeaderWatch watch;
    private Optional<LeaderKey.Held> held = Optional.empty();
    private Optional<LiveTrace> observations = Optional.empty();

    LeaderKeyRecorder(Lab lab) {
        watch = new EtcdLeaderWatch(new EtcdChoice(lab.etcdUrls()), lab.time().ticker());
        var _ = watch.watch(lab.cluster(), lab.settings().namespace(), List.of(), this::hear);
    }

    /** Records into another trial's trace from now on, beginning with the present holder. */
    synchronized void tell(LiveTrace next) {
        observations = Optional.of(next);
        held.ifPresent(this::note);
    }

    private synchronized void hear(LeaderKey key) {
        switch (key) {
            case LeaderKey.Held now -> {
                if (held.filter(before -> isSame(before, now)).isEmpty()) {
                    note(now);
                }
                held = Optional.of(now);
            }
            case LeaderKey.Absent(var _, var revision, var _, var _, var _, var _) -> {
                held.ifPresent(before -> observations.ifPresent(
                        all -> all.note(new TraceEvent.KeyGone(before.holder(), "released or expired", revision))));
                held = Optional.empty();
            }
            case LeaderKey.Unknown _ -> {}
        }
    }

    private static boolean isSame(LeaderKey.Held one, LeaderKey.Held other) {
        return one.holder().equals(other.holder()) && one.epoch().equals(other.epoch());
    }

    private void note(LeaderKey.Held now) {
        observations.ifPresent(all -> all.note(new TraceEvent.KeyTaken(now.holder(), now.epoch(), now.revision())));
    }

    @Override
    public void close() {
        watch.close();
    }
}
