package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.internal.server.ServerProcesses;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The processes of a data directory, found in {@code /proc}.
 *
 * <p>PostgreSQL's processes keep PGDATA as their working directory for life, also when they have called {@code setsid} and when
 * their postmaster is dead; process groups and parents tell less. A shell in which somebody has changed into PGDATA is told from
 * them by its terminal.
 */
public final class Processes {

    private Processes() {}

    /**
     * Part of {@code /proc/<pid>/stat}.
     *
     * @param startedTicks when it was started, after the boot: a number that is used again is another process's
     */
    public record Stat(long pid, String command, char state, long parent, long terminal, long startedTicks) {

        /** @throws IllegalArgumentException when it is no such line */
        static Stat parse(String line) {
            // The name is in parentheses and may itself contain anything, parentheses too.
            var open = line.indexOf('(');
            var close = line.lastIndexOf(')');
            if (open < 0 || close < open) {
                throw new IllegalArgumentException("invalid process status line: " + line);
            }
            var rest = fieldsAfterName(line);
            return new Stat(
                    Long.parseLong(line.substring(0, open).strip()),
                    line.substring(open + 1, close),
                    rest[0].charAt(0),
                    Long.parseLong(rest[1]),
                    Long.parseLong(rest[4]),
                    Long.parseLong(rest[19]));
        }

        boolean isGone() {
            return state == 'Z' || state == 'X';
        }

        /** Whether it stands still (SIGSTOP) and hears no signal but SIGKILL. */
        public boolean isStopped() {
            return state == 'T';
        }
    }

    /**
     * All live processes that work in {@code home}, those whose parent is another first. Asks no disk.
     *
     * @param home a data directory, without links in its path
     */
    public static List<Stat> in(Path home) {
        var found = new ArrayList<Stat>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(ServerProcesses.PROC, "[0-9]*")) {
            for (var entry : entries) {
                if (ServerProcesses.worksIn(entry, home)) {
                    alive(Long.parseLong(entry.getFileName().toString()))
                            .filter(ServerProcesses::isOurs)
                            .ifPresent(found::add);
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException("cannot read /proc, which is needed to find PostgreSQL's processes", e);
        }
        var pids = found.stream().map(Stat::pid).toList();
        found.sort(Comparator.comparing(stat -> pids.contains(stat.parent())));
        return found;
    }

    /** False also if the kernel lists no children. */
    public static boolean hasOneChild(Stat process) {
        try {
            var children = ServerProcesses.children(process.pid()).strip();
            return !children.isEmpty() && !children.contains(" ");
        } catch (IOException goneOrNotListed) {
            return false;
        }
    }

    /** The process of that number, unless it has ended; one that waits to be reaped has. */
    public static Optional<Stat> alive(long pid) {
        return stat(pid).filter(stat -> !stat.isGone());
    }

    /** Whether there is a process of that number that has not ended. */
    public static boolean isAlive(long pid) {
        return alive(pid).isPresent();
    }

    /** Whether that process, and not one that has its number now, has not ended. */
    public static boolean isAlive(Stat process) {
        return alive(process.pid())
                .filter(now -> now.startedTicks() == process.startedTicks())
                .isPresent();
    }

    private static Optional<Stat> stat(long pid) {
        try {
            return Optional.of(Stat.parse(Files.readString(
                    ServerProcesses.PROC.resolve(Long.toString(pid)).resolve("stat"))));
        } catch (IOException | IllegalArgumentException gone) {
            return Optional.empty();
        }
    }

    /** The nice value in a line of {@code /proc/<pid>/stat}. */
    public static int niceValue(String stat) {
        return Integer.parseInt(fieldsAfterName(stat)[16]);
    }

    private static String[] fieldsAfterName(String stat) {
        return stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    }
}
