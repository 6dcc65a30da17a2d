package io.matriarch.agent.slot;

import io.matriarch.agent.system.ServerFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Which slots here are the primary's, or copies of them, in a file beside the data directory. Only those are ever dropped: a slot that a user has
 * made on a standby is none of them.
 */
public final class SlotLedger {

    private static final String DEFERRED = " deferred";

    private final Path file;
    private final ServerFiles files;
    private final SortedSet<String> names = new TreeSet<>();
    private final SortedSet<String> deferred = new TreeSet<>();
    private boolean loaded;
    private boolean begun;

    public SlotLedger(Path file, ServerFiles files) {
        this.file = file;
        this.files = files;
    }

    /**
     * Records the primary's slots. If they are the first that this instance records while its server runs, a version
     * without slot copies has started that server. An upgrade restarts no server, so loading them is deferred to the
     * next start.
     */
    public synchronized void add(Collection<String> ofPrimary) throws IOException {
        load();
        if (!begun) {
            deferred.addAll(ofPrimary);
        }
        if (names.addAll(ofPrimary) || !begun) {
            save();
        }
    }

    /** Forgets all others. */
    public synchronized void retain(Collection<String> existing) throws IOException {
        load();
        if (names.retainAll(existing)) {
            deferred.retainAll(names);
            save();
        }
    }

    public synchronized void serverStarts() throws IOException {
        load();
        if (!begun || !deferred.isEmpty()) {
            deferred.clear();
            save();
        }
    }

    public synchronized boolean contains(String name) {
        return names.contains(name);
    }

    public synchronized boolean isDeferred(String name) {
        return deferred.contains(name);
    }

    private void load() throws IOException {
        if (!loaded && Files.exists(file)) {
            begun = true;
            for (var line : Files.readAllLines(file)) {
                var name = line.replace(DEFERRED, "");
                names.add(name);
                if (line.endsWith(DEFERRED)) {
                    deferred.add(name);
                }
            }
        }
        loaded = true;
    }

    /** Not synced: if it is lost, a slot is reported instead of dropped. */
    private void save() throws IOException {
        files.updateWithoutSync(
                file,
                names.stream()
                        .map(name -> name + (deferred.contains(name) ? DEFERRED : "") + "\n")
                        .collect(Collectors.joining()));
        begun = true;
    }
}
