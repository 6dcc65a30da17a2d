package io.matriarch.agent.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds and ends the {@link Processes} of one data directory. */
public final class ServerProcesses {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    /** The line of postmaster.pid that has the server's status. */
    private static final int STATUS_LINE = 8;

    public static final Path PROC = Path.of("/proc");

    private final Path data;
    private final Waiting waiting;

    public ServerProcesses(Path data, Waiting waiting) {
        this.data = data;
        this.waiting = waiting;
    }

    /** All live processes of the data directory. */
    public List<Processes.Stat> all() {
        return realData().map(Processes::in).orElse(List.of());
    }

    /** The children of {@code postmaster}. Unlike {@link #all}, this does not scan every process of the machine. */
    public List<Processes.Stat> childrenOf(long postmaster) {
        try {
            return children(postmaster)
                    .lines()
                    .flatMap(line -> Stream.of(line.split(" ", -1)))
                    .filter(child -> !child.isEmpty())
                    .flatMap(child -> Processes.alive(Long.parseLong(child)).stream())
                    .toList();
        } catch (IOException goneOrNotTold) {
            // Not every kernel lists them.
            return Processes.isAlive(postmaster) ? all() : List.of();
        }
    }

    /** The startup process, which replays WAL on a standby or after a crash. */
    public Optional<Long> startupProcess(long postmaster) {
        return childrenOf(postmaster).stream()
                .map(Processes.Stat::pid)
                .filter(child -> title(child).contains(": startup"))
                .findFirst();
    }

    /**
     * Terminates WAL receivers, and returns whether there was none. One that starts after the password file was emptied
     * cannot log in. The kernel's list of children is fast, but may omit one while another exits, so all processes are
     * scanned to confirm.
     */
    public boolean stopReceivers(long postmaster) {
        return endReceivers(childrenOf(postmaster)) && endReceivers(all());
    }

    /** Sends SIGTERM to the WAL receivers among them, and returns whether there was none. */
    private static boolean endReceivers(List<Processes.Stat> some) {
        var receivers = some.stream()
                .filter(process -> title(process.pid()).contains(": walreceiver"))
                .toList();
        receivers.forEach(receiver -> Signal.TERM.send(receiver.pid()));
        return receivers.isEmpty();
    }

    /** The postmaster that postmaster.pid names, when it is alive and really of this data directory. */
    public Optional<Long> postmaster() {
        return lockFile().flatMap(this::postmasterIn);
    }

    /**
     * Whether that postmaster has its shared memory and its sockets. Before that it may still exit because its port is
     * in use. PostgreSQL then writes its status as the eighth line of postmaster.pid.
     */
    public boolean hasBoundSockets(long postmaster) {
        return lockFile()
                .filter(lines -> lines.size() >= STATUS_LINE
                        && !lines.get(STATUS_LINE - 1).isBlank())
                .flatMap(this::postmasterIn)
                .filter(found -> found == postmaster)
                .isPresent();
    }

    private Optional<List<String>> lockFile() {
        try {
            return Optional.of(Files.readAllLines(data.resolve("postmaster.pid")));
        } catch (IOException noneOrHalfWritten) {
            return Optional.empty();
        }
    }

    private Optional<Long> postmasterIn(List<String> lockFile) {
        try {
            var pid = lockFile.isEmpty()
                    ? 0
                    : Math.abs(Long.parseLong(lockFile.getFirst().strip()));
            var home = realData();
            return home.isPresent()
                            && worksIn(PROC.resolve(Long.toString(pid)), home.get())
                            && Processes.alive(pid)
                                    .filter(ServerProcesses::isOurs)
                                    .isPresent()
                    ? Optional.of(pid)
                    : Optional.empty();
        } catch (NumberFormatException halfWritten) {
            return Optional.empty();
        }
    }

    /**
     * Kills all processes, including stopped ones, and returns whether none was left in time. An exiting process loses
     * its working directory just before it is gone and is then not found, so the caller also waits for its postmaster.
     */
    public boolean killAll(Duration timeout) {
        return waiting.until(waiting.deadline(timeout), POLL_INTERVAL, () -> {
            // The postmaster is stopped, because it would start others. It dies last, because its death ends every wait
            // for standbys.
            var postmaster = postmaster();
            postmaster.ifPresent(Signal.STOP::send);
            postmaster.map(this::childrenOf).orElse(List.of()).forEach(ServerProcesses::kill);
            postmaster.flatMap(ProcessHandle::of).ifPresent(ProcessHandle::destroyForcibly);
            var left = all();
            left.forEach(ServerProcesses::kill);
            return left.isEmpty();
        });
    }

    private Optional<Path> realData() {
        try {
            return Optional.of(data.toRealPath());
        } catch (IOException absent) {
            return Optional.empty();
        }
    }

    public static String children(long pid) throws IOException {
        return Files.readString(PROC.resolve(pid + "/task/" + pid + "/children"));
    }

    public static boolean isOurs(Processes.Stat stat) {
        return stat.command().equals("postgres") || stat.terminal() == 0;
    }

    /** Whether it runs, or waits for a processor or a disk. */
    public static boolean isBusy(Processes.Stat process) {
        return process.state() == 'R' || process.state() == 'D';
    }

    /** The title a process of PostgreSQL has given itself, such as {@code postgres: pg-test-1: walsender replicator ...}. */
    public static String title(long pid) {
        try {
            return Files.readString(PROC.resolve(Long.toString(pid)).resolve("cmdline"))
                    .replace('\0', ' ')
                    .strip();
        } catch (IOException gone) {
            return "";
        }
    }

    public static void kill(Processes.Stat process) {
        ProcessHandle.of(process.pid()).ifPresent(ProcessHandle::destroyForcibly);
    }

    public static boolean worksIn(Path process, Path home) {
        try {
            return Files.readSymbolicLink(process.resolve("cwd")).equals(home);
        } catch (IOException goneOrNotOurs) {
            return false;
        }
    }
}
