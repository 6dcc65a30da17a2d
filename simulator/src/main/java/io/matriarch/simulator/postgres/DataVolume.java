package io.matriarch.simulator.postgres;

import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The volume with the data directory, and the replaced directories beside it. */
final class DataVolume {

    private final List<DataFiles> replaced = new ArrayList<>();
    private @Nullable DataFiles data;
    private @Nullable String unusable;
    private SyncRule waitsFor = new SyncRule.Off();

    /** Its own contents while another volume is mounted. */
    private @Nullable DataVolume own;

    /** What the next initdb restores instead, as in a cluster with {@code pg_pitr}. */
    @Nullable
    DataFiles origin;

    /** The data directory; null if it is missing or unusable. */
    @Nullable
    DataFiles data() {
        return data;
    }

    boolean isAbsent() {
        return data == null && unusable == null;
    }

    DataDirectory inspect(boolean running) {
        if (data != null) {
            return data.asPresent(running);
        }
        return unusable != null ? new DataDirectory.Unusable(unusable) : new DataDirectory.Absent();
    }

    /**
     * Replaces the data directory. An intact one is kept until it is discarded.
     *
     * @return whether there was a directory
     */
    boolean replaceBy(DataFiles fresh) {
        var hadSomething = !isAbsent();
        if (data != null) {
            replaced.add(data);
        }
        data = fresh;
        unusable = null;
        return hadSomething;
    }

    /** Replaces the files without keeping the old ones, as a rewind does. */
    void rewoundTo(DataFiles fresh) {
        data = fresh;
    }

    /** The {@code synchronous_standby_names} of its configuration. */
    SyncRule waitsFor() {
        return waitsFor;
    }

    void waitFor(SyncRule rule) {
        waitsFor = rule;
    }

    /** Makes the data directory unusable. */
    void corrupt(String why) {
        data = null;
        unusable = why;
    }

    /** @return whether there was a leftover */
    boolean discardReplaced() {
        var had = !replaced.isEmpty();
        replaced.clear();
        return had;
    }

    boolean hasLeftover() {
        return !replaced.isEmpty();
    }

    /** Another volume is mounted, with {@code theirs}. */
    void mountOther(DataFiles theirs) {
        var aside = new DataVolume();
        aside.take(this);
        own = aside;
        replaced.clear();
        data = theirs;
        unusable = null;
    }

    void mountOwn() {
        if (own != null) {
            take(own);
            own = null;
        }
    }

    private void take(DataVolume other) {
        replaced.clear();
        replaced.addAll(other.replaced);
        data = other.data;
        unusable = other.unusable;
        waitsFor = other.waitsFor;
    }

    void deleteAll() {
        replaced.clear();
        data = null;
        unusable = null;
    }

    /** Renames the data directory, if it is intact; the caller keeps it. */
    @Nullable
    DataFiles takeAway() {
        var taken = data;
        data = null;
        return taken;
    }

    /** Renames it to what is deleted once a clone streams. */
    void retire() {
        if (data != null) {
            replaced.add(data);
            data = null;
        }
    }
}
