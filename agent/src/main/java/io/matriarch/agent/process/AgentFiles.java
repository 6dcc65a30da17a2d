package io.matriarch.agent.process;

import io.matriarch.agent.state.PersistedState;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.etcd.client.EtcdConnection;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.AgentConfig;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * The agent's own files, in {@code <base>/<instance>/agent}, which only its user can read: {@code config.json}, {@code
 * state.json} (the agent state file), {@code agent.sock} or {@code socket-path} (which names another place for it),
 * {@code agent.pid}, the watchdog's {@code deadman.sock} or {@code deadman-path}, and {@code lock}. An agent holds the
 * lock until it exits, so an instance has only one.
 */
public final class AgentFiles implements AutoCloseable {

    /** Of {@code sun_path}, less the NUL. */
    private static final int LONGEST_SOCKET_PATH = 107;

    private static final FileAttribute<Set<PosixFilePermission>> PRIVATE_DIRECTORY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
    private static final Set<PosixFilePermission> PRIVATE_FILE = PosixFilePermissions.fromString("rw-------");

    private final Path directory;
    private final FileChannel lock;
    private final SwappedFile state;

    private AgentFiles(Path directory, FileChannel lock) {
        this.directory = directory;
        this.lock = lock;
        this.state =
                new SwappedFile(directory.resolve("state.json"), PosixFilePermissions.asFileAttribute(PRIVATE_FILE));
    }

    /**
     * Locks an instance's directory.
     *
     * @throws IOException when another agent has it, or it cannot be written
     */
    public static AgentFiles open(Path base, InstanceId instance) throws IOException {
        Files.createDirectories(base.resolve(instance.value()));
        var directory = directory(base, instance);
        if (!Files.isDirectory(directory)) {
            Files.createDirectory(directory, PRIVATE_DIRECTORY);
        }
        var lock = FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (!locked(lock)) {
            lock.close();
            throw new IOException("another agent of " + instance + " runs already");
        }
        var files = new AgentFiles(directory, lock);
        // In this order, so that a socket found beside this process id is this process's.
        Files.deleteIfExists(directory.resolve("agent.sock"));
        Files.deleteIfExists(directory.resolve("socket-path"));
        // Not synced: it means nothing after a reboot, and a busy disk must not delay the first renewal of the lease.
        Files.writeString(
                directory.resolve("agent.pid"), ProcessHandle.current().pid() + "\n");
        return files;
    }

    static Path directory(Path base, InstanceId instance) {
        return base.resolve(instance.value()).resolve("agent");
    }

    /** Whether no agent holds the lock in {@code directory}. Only for a process that does not hold it: closing the file would release it. */
    static boolean isFree(Path directory) {
        try (var lock = FileChannel.open(directory.resolve("lock"), StandardOpenOption.WRITE)) {
            return locked(lock);
        } catch (IOException unusable) {
            // Opening the files then reports the error.
            return true;
        }
    }

    /** Whether that process is the agent that holds the lock in {@code directory}. */
    static boolean isHeldBy(Path directory, long processId) {
        try {
            return !isFree(directory)
                    && Files.readString(directory.resolve("agent.pid")).strip().equals(Long.toString(processId));
        } catch (IOException unreadable) {
            return false;
        }
    }

    private static boolean locked(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException sameProcess) {
            return false;
        }
    }

    /**
     * Reads the configuration that an agent is started with.
     *
     * @throws IOException when it cannot be read
     * @throws IllegalArgumentException when it is invalid; the message quotes none of it
     */
    static AgentConfig config(Path file) throws IOException {
        return ProtocolJson.read(Files.readString(file), AgentConfig.class);
    }

    void save(EtcdConnection inUse) throws IOException {
        write(AgentEtcd.FILE, ProtocolJson.write(inUse) + "\n");
    }

    void forgetEtcd() throws IOException {
        Files.deleteIfExists(directory.resolve(AgentEtcd.FILE));
    }

    void save(AgentConfig config) throws IOException {
        write("config.json", ProtocolJson.write(config) + "\n");
    }

    /**
     * Reads the agent state file. An unreadable file is an error, because starting afresh would forget the accepted
     * epoch. The previous agent may have died between the rename and the fsync, so the directory is synced first (A2).
     *
     * @throws IOException when it cannot be read
     * @throws IllegalArgumentException when it is invalid
     */
    PersistedState persistedState() throws IOException {
        var file = directory.resolve("state.json");
        ServerFiles.sync(directory);
        return Files.exists(file)
                ? ProtocolJson.read(Files.readString(file), PersistedState.class)
                : PersistedState.NONE;
    }

    /**
     * Returns once the state is on disk (A2). It works on a full disk too, because an agent that cannot save an epoch
     * can neither hand over nor follow a new primary.
     */
    public void save(PersistedState persistedState) throws IOException {
        state.replace(ProtocolJson.write(persistedState) + "\n");
        ServerFiles.sync(directory);
    }

    /** The systemd unit does nothing without {@code service.sh}, which the orchestrator writes whenever it starts an agent. */
    void disableStartAtBoot() throws IOException {
        Files.deleteIfExists(directory.resolve("service.sh"));
        ServerFiles.sync(directory);
    }

    /** Where to bind the control socket. */
    Path socket() throws IOException {
        var usual = directory.resolve("agent.sock");
        if (isShortEnough(usual)) {
            return usual;
        }
        // The name is random, so no other user can have created it first; mode 0700.
        return Files.createTempDirectory(Path.of("/tmp"), "matriarch-").resolve("agent.sock");
    }

    /** Call it once the socket listens. Records its path if that is not the usual one. */
    void announce(Path socket) throws IOException {
        Files.setPosixFilePermissions(socket, PRIVATE_FILE);
        if (!socket.startsWith(directory)) {
            write("socket-path", socket + "\n");
        }
    }

    /** Removes the socket and the record of its path. */
    void withdraw(Path socket) throws IOException {
        Files.deleteIfExists(socket);
        if (!socket.startsWith(directory)) {
            Files.deleteIfExists(directory.resolve("socket-path"));
            var parent = socket.getParent();
            if (parent != null) {
                Files.deleteIfExists(parent);
            }
        }
    }

    /** The path of the watchdog's socket. The watchdog outlives its agent, so every agent has to find the same path. */
    Path watchdogSocket() throws IOException {
        var known = watchdogSocket(directory);
        if (isShortEnough(known) && Files.isDirectory(known.resolveSibling("."))) {
            return known;
        }
        var made = Files.createTempDirectory(Path.of("/tmp"), "matriarch-").resolve("deadman.sock");
        write("deadman-path", made + "\n");
        return made;
    }

    /** Where the watchdog process of the agent in {@code directory} listens, if it runs. */
    static Path watchdogSocket(Path directory) throws IOException {
        var usual = directory.resolve("deadman.sock");
        var elsewhere = directory.resolve("deadman-path");
        return isShortEnough(usual) || !Files.exists(elsewhere)
                ? usual
                : Path.of(Files.readString(elsewhere).strip());
    }

    private static boolean isShortEnough(Path socket) {
        return socket.toString().getBytes(StandardCharsets.UTF_8).length <= LONGEST_SOCKET_PATH;
    }

    /** Replaces a file atomically, with fsync of the content before the rename and of the directory after it. */
    private void write(String name, String text) throws IOException {
        new ServerFiles(OsAccount.ofThisProcess()).write(directory.resolve(name), text);
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(directory.resolve("agent.pid"));
        lock.close();
    }
}
