package io.matriarch.agent.backup;

import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.RestoreSpec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Keeps at most {@link #MOST} backups of one system, however many it is offered. They come oldest first. */
final class BackupSelection {

    /** Keeps a catalog within the size limit of a message. */
    static final int MOST = 400;

    private static final int OLDEST = 10;

    /** The last {@code most} that it accepts. */
    private record Window(int most, Predicate<BackupEntry> accepts, Deque<BackupEntry> kept) {
        Window(int most, Predicate<BackupEntry> accepts) {
            this(most, accepts, new ArrayDeque<>());
        }
    }

    private final List<BackupEntry> oldest = new ArrayList<>();

    /** The last one fills the places that the others leave. */
    private final List<Window> windows = new ArrayList<>();

    BackupSelection(Optional<RestoreSpec> wanted) {
        wanted.ifPresent(restoration -> {
            windows.add(new Window(1, entry -> restoration.backup().equals(Optional.of(entry.label()))));
            windows.add(new Window(50, entry -> entry.isSound() && entry.endsBefore(restoration.target())));
        });
        windows.add(new Window(170, BackupEntry::isFull));
        windows.add(new Window(50, entry -> !entry.isSound()));
        windows.add(new Window(ArchiveReport.MOST_BACKUPS, BackupEntry::isSound));
        windows.add(new Window(MOST, _ -> true));
    }

    void offer(BackupEntry entry) {
        if (oldest.size() < OLDEST && entry.isSound()) {
            oldest.add(entry);
        }
        for (var window : windows) {
            if (window.accepts().test(entry)) {
                window.kept().addFirst(entry);
                if (window.kept().size() > window.most()) {
                    window.kept().removeLast();
                }
            }
        }
    }

    /** By label, which ascends even where clocks do not. */
    List<BackupEntry> selected() {
        return Stream.concat(oldest.stream(), windows.stream().flatMap(window -> window.kept().stream()))
                .distinct()
                .limit(MOST)
                .sorted(Comparator.comparing(BackupEntry::label))
                .toList();
    }
}
