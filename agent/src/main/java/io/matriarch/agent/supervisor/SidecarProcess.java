package io.matriarch.agent.supervisor;

import io.matriarch.agent.config.PoolerVersion;
import io.matriarch.agent.haproxy.Haproxy;
import io.matriarch.agent.haproxy.HaproxySocket;
import io.matriarch.agent.haproxy.ServerStates;
import io.matriarch.agent.pgbouncer.Pgbouncer;
import io.matriarch.agent.pgbouncer.PoolerConsole;
import io.matriarch.agent.pgbouncer.PoolerReadBack;
import io.matriarch.agent.pgbouncer.PoolerReload;
import io.matriarch.agent.pgbouncer.StaleServerConnections;
import io.matriarch.agent.sidecar.FormerPrimaryProbe;
import io.matriarch.agent.sidecar.Sidecar;
import io.matriarch.agent.sidecar.Sidecar.Probe;
import io.matriarch.agent.sidecar.Sidecar.Reload;
import io.matriarch.agent.sidecar.SidecarState;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ProcessExit;
import io.matriarch.agent.system.Processes;
import io.matriarch.agent.system.ProgramPath;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.Waiting;
import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The process of one sidecar, and its files. It outlives its agent; the next agent finds it by the file {@code process}
 * in its directory.
 */
public final class SidecarProcess {

    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RELOAD_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SECOND_SIGTERM = Duration.ofMillis(200);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final int PROBE_TIMEOUT_MILLIS = 2_000;
    /** Below the directory of a sidecar: files that its program has yet to accept. */
    private static final String CANDIDATE = "next";

    /** In place of a fingerprint: the next agent has to reload the process, whichever configuration it wants. */
    private static final String RELOADING = "reloading";

    private static final int MAX_MESSAGE_LENGTH = 300;
    /** HAProxy also logs an alert when no server of a service is up, which is not its own failure. */
    private static final Pattern REASON =
            Pattern.compile("(alert|error|fatal)(?!.*no server available)", Pattern.CASE_INSENSITIVE);

    private final String name;
    private final Path home;
    private final OsAccount account;
    private final Waiting waiting;
    private final FormerPrimaryProbe formerPrimary;
    private Optional<Processes.Stat> process = Optional.empty();
    private Optional<String> notApplied = Optional.empty();

    /** See {@link PoolerReload#usedServers}. They are closed by server_fast_close, which each reload turns off. */
    private List<String> usedServers = List.of();

    public SidecarProcess(
            String name, Path directory, OsAccount account, Waiting waiting, FormerPrimaryProbe formerPrimary) {
        this.name = name;
        this.home = directory.resolve(name);
        this.account = account;
        this.waiting = waiting;
        this.formerPrimary = formerPrimary;
    }

    /** Whether {@code directory} is that of a sidecar, and an agent has left a process there. */
    static boolean isLeft(Path directory) {
        return Files.exists(directory.resolve("process"))
                || (Files.isDirectory(directory.resolve(CANDIDATE))
                        && !Processes.in(directory).isEmpty());
    }

    static boolean runsIn(Path directory) {
        return !Processes.in(directory).isEmpty();
    }

    /**
     * Finds the process that a previous agent has started. One that was not recorded is killed: its configuration is
     * unknown, and it holds the port.
     *
     * @return the fingerprint of the configuration that it runs with; empty when there is none
     */
    Optional<String> adopt() {
        var found = readProcessFile();
        if (found.isEmpty()) {
            end();
        }
        return found;
    }

    private Optional<String> readProcessFile() {
        try {
            var writeProcessFile =
                    Files.readString(home.resolve("process")).strip().split(" ", -1);
            process = Processes.alive(Long.parseLong(writeProcessFile[0]))
                    .filter(stat -> stat.startedTicks() == Long.parseLong(writeProcessFile[1]));
            return process.map(_ -> writeProcessFile[2]);
        } catch (IOException | NumberFormatException | ArrayIndexOutOfBoundsException none) {
            return Optional.empty();
        }
    }

    boolean isAlive() {
        return process.filter(Processes::isAlive).isPresent();
    }

    /** Runs {@code then} when the current process exits. False if there is none, or the host has no thread to spare. */
    boolean watchExit(Runnable then) {
        try {
            process.ifPresent(running -> ProcessExit.watch(running, waiting, SidecarState.RETRY, then));
            return process.isPresent();
        } catch (OutOfMemoryError noThread) {
            return false;
        }
    }

    /**
     * Puts the files in place, unless the program's own check refuses them.
     *
     * @return why the check has rejected them
     */
    public Optional<String> prepare(Sidecar sidecar) throws IOException {
        var candidate = home.resolve(CANDIDATE);
        for (var directory : List.of(home, candidate)) {
            Files.createDirectories(directory);
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
            account.own(directory);
        }
        var files = files(sidecar);
        if (!sidecar.check().isEmpty()) {
            for (var file : files.entrySet()) {
                write(candidate.resolve(file.getKey()), file.getValue());
            }
            var rejection = rejection(sidecar, candidate);
            if (rejection.isPresent()) {
                return rejection;
            }
        }
        for (var file : files.entrySet()) {
            // Each write takes time while clients wait.
            if (!isInPlace(file.getKey(), file.getValue())) {
                replace(file.getKey(), file.getValue());
            }
        }
        return Optional.empty();
    }

    /** In one step. Without a free inode it overwrites the file, because the pooler of a full disk still has to pass its clients on. */
    private void replace(String file, String text) throws IOException {
        var next = home.resolve(CANDIDATE).resolve(file);
        try {
            write(next, text);
        } catch (IOException full) {
            try (var channel =
                    FileChannel.open(home.resolve(file), StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
                var bytes = StandardCharsets.UTF_8.encode(text);
                while (bytes.hasRemaining()) {
                    channel.write(bytes);
                }
                channel.truncate(channel.position());
                return;
            } catch (IOException too) {
                full.addSuppressed(too);
                throw full;
            }
        }
        Files.move(next, home.resolve(file), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    private boolean isInPlace(String file, String text) {
        try {
            return Files.readString(home.resolve(file)).equals(text);
        } catch (IOException missing) {
            return false;
        }
    }

    private SortedMap<String, String> files(Sidecar sidecar) throws IOException {
        if (!(sidecar.reload() instanceof Reload.Console pooler)) {
            return sidecar.files();
        }
        if (!isAlive()) {
            return PoolerVersion.installed(new ProgramRunner(account, Path.of("/")))
                    .map(installed -> PoolerReload.forVersion(installed, sidecar.files()))
                    .orElseThrow(() -> new IOException("`pgbouncer --version` has failed"));
        }
        var answers = console(pooler).askAll(List.of("SHOW VERSION", "SHOW USERS", "SHOW DATABASES"));
        var running = PoolerVersion.parse(answers.getFirst().toString())
                .orElseThrow(() -> new IOException("the console does not show its version"));
        return PoolerReload.forVersion(running, new PoolerReload(sidecar, answers.getLast()).files(answers.get(1)));
    }

    private Optional<String> rejection(Sidecar sidecar, Path candidate) {
        return switch (new ProgramRunner(account, candidate).run(found(sidecar.check()), CHECK_TIMEOUT)) {
            case ProgramRunner.Result.Exited exited when exited.succeeded() -> Optional.empty();
            case ProgramRunner.Result.Exited exited -> Optional.of(reason(exited.errors() + "\n" + exited.output()));
            case ProgramRunner.Result.TimedOut _ -> Optional.of("the configuration check timed out");
            case ProgramRunner.Result.NotStarted notStarted -> Optional.of(notStarted.why());
        };
    }

    private void write(Path file, String text) throws IOException {
        Files.deleteIfExists(file);
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, text);
        account.own(file);
    }

    /** Whether its program is on this machine. */
    static boolean isInstalled(Sidecar sidecar) {
        return ProgramPath.find(sidecar.command().getFirst()).isPresent();
    }

    public void start(Sidecar sidecar) throws IOException {
        // In a session of its own, so that signals to the agent's session do not reach it.
        var command = new ArrayList<>(List.of("setsid"));
        command.addAll(found(sidecar.command()));
        var builder = new ProcessBuilder(account.command(command))
                .directory(home.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
        ProgramRunner.sanitize(builder.environment());
        builder.environment().putAll(sidecar.environment());
        process = Processes.alive(builder.start().pid());
        notApplied = Optional.empty();
        noteInForce(sidecar);
    }

    /** The next agent repeats a reload that was not applied whole. */
    private void noteInForce(Sidecar sidecar) throws IOException {
        writeProcessFile(notApplied.isPresent() ? RELOADING : sidecar.fingerprint());
    }

    private void writeProcessFile(String fingerprint) throws IOException {
        if (process.isPresent()) {
            // The next agent terminates a process that is not recorded.
            replace(
                    "process",
                    "%d %d %s%n".formatted(process.get().pid(), process.get().startedTicks(), fingerprint));
        }
    }

    /**
     * Sends the sidecar's orders, if it has a socket for them; false when it does not listen.
     *
     * @throws SocketTimeoutException when it listens and does not answer
     */
    boolean sendOrders(Sidecar sidecar) throws SocketTimeoutException {
        if (sidecar.orders().isEmpty()) {
            return true;
        }
        try {
            switch (sidecar.reload()) {
                case Reload.Restart _, Reload.Signal _ -> {}
                case Reload.MasterWorker dialogue ->
                    HaproxySocket.ask(home.resolve(dialogue.socket()), String.join("; ", sidecar.orders()));
                case Reload.Console pooler -> console(pooler).execute(sidecar.orders());
            }
        } catch (SocketTimeoutException silence) {
            throw silence;
        } catch (IOException notYet) {
            return false;
        }
        return true;
    }

    boolean mayHaveFormerWorkers(Sidecar sidecar) {
        return sidecar.reload() instanceof Reload.MasterWorker
                && process.filter(Processes::hasOneChild).isEmpty();
    }

    /** Lets HAProxy's checks say that its session counts are complete. Returns false if that has to be tried again. */
    boolean announceNoFormerWorkers(Sidecar sidecar) {
        try {
            if (sidecar.reload() instanceof Reload.MasterWorker dialogue) {
                HaproxySocket.ask(home.resolve(dialogue.socket()), Haproxy.NO_OLD_WORKERS);
            }
            return true;
        } catch (IOException reportedByTheProbe) {
            return false;
        }
    }

    /**
     * Ends the transactions that the primary's pooler has passed on to an unreachable host.
     *
     * @throws IOException if its settings may have been left changed
     */
    void closeUnreachableServers(Sidecar sidecar, List<InetSocketAddress> silent) throws IOException {
        if (sidecar.reload() instanceof Reload.Console pooler) {
            writeProcessFile(RELOADING);
            StaleServerConnections.closeAlsoToPrimary(
                    console(pooler),
                    waiting,
                    address -> !silent.contains(address) || formerPrimary.isReachable(address));
            noteInForce(sidecar);
        }
    }

    private PoolerConsole console(Reload.Console pooler) {
        return new PoolerConsole(home.resolve(pooler.socket()), waiting);
    }

    /**
     * Makes the running process load the files that were put in place, and sends its orders.
     *
     * @return why it keeps its previous configuration, if that can be seen
     */
    public Optional<String> reload(Sidecar sidecar) throws IOException {
        switch (sidecar.reload()) {
            case Reload.Restart _ -> stop();
            case Reload.Signal(var signal) -> signal(signal);
            case Reload.Console pooler -> reloadPooler(sidecar, console(pooler));
            case Reload.MasterWorker dialogue -> {
                // These commands change the state that the next worker loads.
                for (var correction : dialogue.corrections()) {
                    HaproxySocket.ask(home.resolve(dialogue.socket()), correction);
                }
                sendOrders(sidecar);
                var answer = HaproxySocket.ask(home.resolve(dialogue.socket()), dialogue.question());
                var assumed = sidecar.files().getOrDefault(dialogue.keptIn(), "");
                write(home.resolve(dialogue.keptIn()), ServerStates.complete(answer, assumed));
                var logSince = Files.exists(log()) ? Files.size(log()) : 0;
                signal(dialogue.signal());
                waiting.until(
                        waiting.deadline(RELOAD_TIMEOUT),
                        POLL_INTERVAL,
                        () -> hasLoaded(dialogue)
                                || !isAlive()
                                || REASON.matcher(logSince(logSince)).find());
                if (!hasLoaded(dialogue)) {
                    return Optional.of(reason(logSince(logSince)));
                }
                // The previous worker did not know the new servers.
                sendOrders(sidecar);
            }
        }
        noteInForce(sidecar);
        return Optional.empty();
    }

    private void reloadPooler(Sidecar sidecar, PoolerConsole console) throws IOException {
        writeProcessFile(RELOADING);
        try {
            var holds = sidecar.orders().contains(Sidecar.HOLD);
            var commands = new ArrayList<>(holds ? sidecar.orders() : List.of());
            var before = console.askAll(List.of("SHOW DATABASES", "SHOW POOLS"));
            var reload = new PoolerReload(sidecar, before.getFirst());
            commands.addAll(reload.commands());
            var changing = reload.changingMode(before.getLast());
            var changesMode = !changing.isEmpty();
            if (changesMode) {
                console.execute(List.of(holds ? Sidecar.HOLD : "PAUSE"));
                commands.addAll(PoolerReload.reconnect(changing));
            }
            // A client whose transaction outlasts the pause would keep a used connection for its session.
            if (changesMode || !usedServers.isEmpty()) {
                var inUse = console.askAll(List.of("SHOW POOLS", "SHOW SERVERS"));
                usedServers = reload.usedServers(inUse.getFirst(), inUse.getLast(), usedServers);
            }
            var logged = Files.exists(log()) ? Files.size(log()) : 0;
            console.execute(commands);
            var loaded = new PoolerReadBack(Files.readString(home.resolve(Pgbouncer.CONFIGURATION)));
            var answers = console.askAll(List.of("SHOW DATABASES", "SHOW CONFIG"));
            // Resumed with another server, it could send writes to a standby.
            loaded.requireServers(answers.getFirst());
            notApplied = loaded.differences(answers.getLast())
                    .or(() -> PoolerReadBack.failureIn(logSince(logged)))
                    .map(what -> "%s has not applied %s".formatted(name, what));
            if (!usedServers.isEmpty()) {
                console.execute(List.of("SET server_fast_close = '1'"));
            }
            if (!holds) {
                console.execute(sidecar.orders());
            }
        } catch (SocketTimeoutException unknown) {
            // After a mere silence the worker would assume that the former configuration still holds.
            throw new IOException(unknown.getMessage(), unknown);
        }
    }

    /** The settings that the last reload of a pooler has left as they were. */
    Optional<String> notApplied() {
        return notApplied;
    }

    /**
     * To be called when a pooler serves its clients again. Before that, the timeout which closes the connections would disconnect those that it
     * holds.
     */
    void closeStaleServers(Sidecar sidecar) throws IOException {
        if (sidecar.reload() instanceof Reload.Console pooler
                && sidecar.orders().contains(Pgbouncer.RESUME)) {
            var stale = StaleServerConnections.toFormerPrimary(console(pooler), waiting, formerPrimary);
            if (stale.exist()) {
                writeProcessFile(RELOADING);
                try {
                    stale.close();
                } catch (SocketTimeoutException unknown) {
                    throw new IOException(unknown.getMessage(), unknown);
                }
                noteInForce(sidecar);
            }
        }
    }

    /** Whether the file of the running program has been replaced or removed, as by an upgrade of its package. */
    boolean isProgramReplaced() {
        try {
            return process.isPresent()
                    && Files.readSymbolicLink(Path.of("/proc/" + process.get().pid() + "/exe"))
                            .toString()
                            .endsWith(" (deleted)");
        } catch (IOException exited) {
            return false;
        }
    }

    /** Whether the changed files are in force. If the new worker cannot bind its ports, the old one goes on. */
    private boolean hasLoaded(Reload.MasterWorker dialogue) {
        try {
            return HaproxySocket.ask(
                            home.resolve(dialogue.socket()), dialogue.served().question())
                    .lines()
                    .anyMatch(dialogue.served().line()::equals);
        } catch (IOException notNow) {
            return false;
        }
    }

    private void signal(String signal) {
        process.ifPresent(running -> new ProgramRunner(account, home)
                .run(List.of("/bin/sh", "-c", "kill -s " + signal + " " + running.pid()), CHECK_TIMEOUT));
    }

    /** Stops the process and its children, with SIGKILL after a timeout; returns when none is left. */
    public void stop() throws IOException {
        var running = process.flatMap(found -> ProcessHandle.of(found.pid()));
        running.ifPresent(ProcessHandle::destroy);
        // From 1.23 on PgBouncer waits for its clients after the first SIGTERM, and exits at the second.
        if (!waiting.until(waiting.deadline(SECOND_SIGTERM), POLL_INTERVAL, this::isGone)) {
            running.ifPresent(ProcessHandle::destroy);
        }
        end();
        process = Optional.empty();
        Files.deleteIfExists(home.resolve("process"));
    }

    private void end() {
        if (!waiting.until(waiting.deadline(STOP_TIMEOUT), POLL_INTERVAL, this::isGone)) {
            waiting.until(waiting.deadline(STOP_TIMEOUT), POLL_INTERVAL, () -> {
                all().forEach(left -> ProcessHandle.of(left.pid()).ifPresent(ProcessHandle::destroyForcibly));
                return isGone();
            });
        }
    }

    /** Whether the process and all its children have exited. */
    boolean isGone() {
        return !isAlive() && all().isEmpty();
    }

    private List<Processes.Stat> all() {
        return Files.isDirectory(home) ? Processes.in(home) : List.of();
    }

    enum ProbeResult {
        ANSWERED,
        NOT_LISTENING,
        SILENT
    }

    /** Any answer will do. */
    ProbeResult probe(Probe probe) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(probe.address(), probe.port()), PROBE_TIMEOUT_MILLIS);
            socket.setSoTimeout(PROBE_TIMEOUT_MILLIS);
            socket.getOutputStream().write(probe.question().getBytes(StandardCharsets.ISO_8859_1));
            return socket.getInputStream().read() >= 0 ? ProbeResult.ANSWERED : ProbeResult.SILENT;
        } catch (ConnectException refused) {
            return ProbeResult.NOT_LISTENING;
        } catch (IOException silent) {
            return ProbeResult.SILENT;
        }
    }

    String lastLogLine() {
        return lastLogLine(logSince(0));
    }

    /** The log after its first {@code before} bytes. */
    private String logSince(long before) {
        try (var log = Files.newInputStream(log())) {
            log.skipNBytes(before);
            return new String(log.readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException unreadable) {
            return "";
        }
    }

    private Path log() {
        return home.resolve(name + ".log");
    }

    /** The first line with an error, because the later ones mostly say only that it has failed. */
    private static String reason(String text) {
        return text.lines()
                .filter(line -> REASON.matcher(line).find())
                .findFirst()
                .map(SidecarProcess::shortened)
                .orElseGet(() -> lastLogLine(text));
    }

    private static String lastLogLine(String text) {
        return shortened(text.strip().lines().reduce("", (_, last) -> last).strip());
    }

    private static String shortened(String line) {
        return line.length() > MAX_MESSAGE_LENGTH ? line.substring(0, MAX_MESSAGE_LENGTH) + " ..." : line;
    }

    private static List<String> found(List<String> command) {
        var program = ProgramPath.find(command.getFirst()).orElse(command.getFirst());
        return Stream.concat(Stream.of(program), command.stream().skip(1)).toList();
    }
}
