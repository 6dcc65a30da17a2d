package io.matriarch.simulator.lab;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.installation.Account;
import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.installation.LocalHost;
import io.matriarch.simulator.installation.NodeProcesses;
import io.matriarch.simulator.installation.Programs;
import io.matriarch.simulator.installation.Sshd;
import io.matriarch.simulator.installation.WorkDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/** A database host with real processes in a network namespace and its own disk, and its faults. */
public final class LabHost {

    private static final int ROUNDS = 5;
    private static final int EXIT_TIMEOUT_SECONDS = 1;
    private static final String POSTGRES = "postgres";

    private final LocalHost host;
    private final String namespace;
    private final LoopDisk disk;
    private final WorkDirectory workDirectory;
    private final Account account;
    private final Path psql;
    private final Sshd sshd;
    private final Namespaces namespaces;

    LabHost(
            LocalHost host,
            String namespace,
            LoopDisk disk,
            WorkDirectory workDirectory,
            Account account,
            Path psql,
            Sshd sshd,
            Namespaces namespaces) {
        this.host = host;
        this.namespace = namespace;
        this.disk = disk;
        this.workDirectory = workDirectory;
        this.account = account;
        this.psql = psql;
        this.sshd = sshd;
        this.namespaces = namespaces;
    }

    public InstanceId instance() {
        return host.instance();
    }

    public String address() {
        return host.address();
    }

    @Override
    public String toString() {
        return host.instance().value();
    }

    /** Boots it for the first time, and returns when sshd listens. */
    void bootFirst() throws InterruptedException {
        sshd.start(host);
    }

    /** Starts sshd without waiting for it. */
    public void boot() {
        sshd.launch(host);
    }

    /** Kills every process. Call {@link #cut} first if peers must not see the connections close. */
    public void crash() {
        Namespaces.killAll(namespace);
    }

    /** Takes its network link down, or up again. */
    public void cut(boolean cut) {
        namespaces.plug(namespace, !cut);
    }

    /** Adds or removes a rule that drops packets to or from that address. */
    public void drop(String address, boolean outgoing, boolean drop) {
        var rule = outgoing ? List.of("OUTPUT", "-d", address) : List.of("INPUT", "-s", address);
        Namespaces.filter(namespace, drop, and(rule, "-j", "DROP"));
    }

    /** Adds or removes a rule that drops all outgoing or all incoming packets. */
    public void dropAll(boolean outgoing, boolean drop) {
        var rule = outgoing ? List.of("OUTPUT", "-o", "eth0") : List.of("INPUT", "-i", "eth0");
        Namespaces.filter(namespace, drop, and(rule, "-j", "DROP"));
    }

    /** Adds or removes a rule that drops incoming packets with that probability. */
    public void lose(double probability, boolean lose) {
        Namespaces.filter(
                namespace,
                lose,
                List.of(
                        "INPUT",
                        "-i",
                        "eth0",
                        "-m",
                        "statistic",
                        "--mode",
                        "random",
                        "--probability",
                        Double.toString(probability),
                        "-j",
                        "DROP"));
    }

    /** Adds or removes a rule that rejects connections to other hosts' PostgreSQL. */
    public void refusePostgres(int port, boolean refuse) {
        Namespaces.filter(
                namespace,
                refuse,
                List.of("OUTPUT", "-o", "eth0", "-p", "tcp", "--dport", Integer.toString(port), "-j", "REJECT"));
    }

    private static List<String> and(List<String> some, String... more) {
        var all = new ArrayList<>(some);
        all.addAll(List.of(more));
        return all;
    }

    public void fillDisk(boolean full) {
        disk.fill(full);
    }

    public void freezeDisk(boolean frozen) {
        disk.freeze(frozen);
    }

    /** Thaws the disk, so that blocked processes can exit. */
    void thawDisk() {
        try {
            disk.freeze(false);
        } catch (InstallationFailure wasNotFrozen) {
            // The usual case.
        }
    }

    void removeDisk() {
        disk.remove();
    }

    /** Copies the logs of PostgreSQL and the agent to {@code directory}, before the disk is removed. */
    void saveLogs(Path directory) {
        var home = workDirectory.node(host.instance());
        for (var part : List.of("logs", "agent")) {
            var target = directory.resolve(host.instance() + "-" + part);
            try (var files = Files.walk(home.resolve(part), part.equals("agent") ? 1 : Integer.MAX_VALUE)) {
                for (var file : files.filter(LabHost::isRecord).toList()) {
                    var copy = target.resolve(home.resolve(part).relativize(file));
                    Files.createDirectories(copy.getParent());
                    Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
                }
            } catch (IOException | UncheckedIOException notThere) {
                // It was never started.
            }
        }
    }

    /** Logs and state, without the agent's program, its uploads and its passwords. */
    private static boolean isRecord(Path file) {
        return Files.isRegularFile(file)
                && !String.valueOf(file.getFileName()).matches("(matriarch|runtime)-.*|\\.?config\\.json.*");
    }

    /** {@code kill -9} of the postmaster; the other processes exit when they notice. Returns whether there was one. */
    public boolean killPostmaster() {
        var postmaster = NodeProcesses.postmaster(workDirectory.postmasterPid(host.instance()));
        return postmaster.isPresent()
                && ProcessHandle.of(postmaster.getAsInt())
                        .map(ProcessHandle::destroyForcibly)
                        .orElse(false);
    }

    /** SIGSTOP to every process of PostgreSQL, or SIGCONT. */
    public void hangPostgres(boolean hung) {
        signalAll(hung, process -> isPostgres(process.pid()));
    }

    /** {@code kill -9} of the agent, not of its watchdog; returns when it has exited. */
    public void killAgent() {
        kill(agents());
    }

    /** SIGSTOP to the agent, or SIGCONT. */
    public void freezeAgent(boolean frozen) {
        signalAll(frozen, process -> NodeProcesses.isAgent(process) && !NodeProcesses.isWatchdog(process));
    }

    public boolean hasAgent() {
        return !agents().isEmpty();
    }

    /** {@code kill -9} of the watchdog; waits up to a second for its exit. */
    public void killWatchdog() {
        kill(matching(NodeProcesses::isWatchdog));
    }

    public boolean hasWatchdog() {
        return !matching(NodeProcesses::isWatchdog).isEmpty();
    }

    private static void kill(List<ProcessHandle> processes) {
        processes.forEach(ProcessHandle::destroyForcibly);
        for (var process : processes) {
            try {
                process.onExit().get(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            } catch (TimeoutException | ExecutionException waitsForADiskThatDoesNotAnswer) {
                // It exits when the disk responds again.
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** SIGSTOP or SIGCONT to all processes. Unlike in a paused machine, the kernel still answers. */
    public void stall(boolean stalled) {
        signalAll(stalled, _ -> true);
    }

    private List<ProcessHandle> agents() {
        return matching(process -> NodeProcesses.isAgent(process) && !NodeProcesses.isWatchdog(process));
    }

    /** Repeats until no new process has appeared. */
    private void signalAll(boolean stop, Predicate<ProcessHandle> which) {
        var before = List.<ProcessHandle>of();
        for (var round = 0; round < ROUNDS; round++) {
            var now = matching(which);
            if (now.isEmpty() || now.equals(before)) {
                return;
            }
            signal(stop ? "STOP" : "CONT", now);
            before = now;
        }
    }

    private static void signal(String name, List<ProcessHandle> processes) {
        var command = new ArrayList<>(List.of("kill", "-" + name));
        processes.forEach(process -> command.add(Long.toString(process.pid())));
        try {
            Programs.output(command);
        } catch (InstallationFailure someHaveEnded) {
            // The other processes have received the signal.
        }
    }

    private List<ProcessHandle> matching(Predicate<ProcessHandle> which) {
        return Namespaces.processes(namespace).stream()
                .flatMap(pid -> ProcessHandle.of(pid).stream())
                .filter(which)
                .toList();
    }

    private static boolean isPostgres(long pid) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(pid), "comm"))
                    .strip()
                    .equals(POSTGRES);
        } catch (IOException ended) {
            return false;
        }
    }

    LocalHost host() {
        return host;
    }

    /**
     * Runs a program on this host as PostgreSQL's user, for two minutes at most, and returns its output.
     *
     * @throws InstallationFailure if it fails
     */
    public String run(List<String> command) {
        var limited = and(
                List.of("env", "-C", "/", "HOME=/nonexistent", "timeout", "-s", "KILL", "120"),
                command.toArray(String[]::new));
        return Programs.output(host.running(account.running(limited)));
    }

    Path sockets() {
        return workDirectory.node(host.instance()).resolve("sockets");
    }

    /** Runs SQL on this host as the superuser; empty if it fails or takes more than 5 s. */
    public Optional<String> ask(String sql) {
        var command = account.running(List.of(
                "timeout",
                "-s",
                "KILL",
                "5",
                psql.toString(),
                "-h",
                sockets().toString(),
                "-U",
                POSTGRES,
                "-d",
                POSTGRES,
                "-XAtqc",
                sql));
        try {
            return Optional.of(Programs.output(host.running(command)));
        } catch (InstallationFailure noAnswer) {
            return Optional.empty();
        }
    }

    /** The history file of a timeline; empty if there is none. */
    public Optional<String> timelineHistory(int timeline) {
        var file =
                workDirectory.node(host.instance()).resolve("data/pg_wal").resolve("%08X.history".formatted(timeline));
        try {
            return Files.exists(file) ? Optional.of(Files.readString(file)) : Optional.empty();
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }
}
