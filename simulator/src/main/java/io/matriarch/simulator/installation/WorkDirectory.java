package io.matriarch.simulator.installation;

import io.matriarch.protocol.id.InstanceId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/**
 * The directory with all files of one installation. Its path is short, because it holds Unix sockets, whose paths are
 * limited to 107 bytes.
 */
public record WorkDirectory(Path root) {

    private static final Path PARENT = Path.of("/tmp");

    /**
     * Creates one.
     *
     * @param name of the directory; the id of this process is added
     * @param account the owner of the nodes' and etcd's directories
     */
    public static WorkDirectory create(String name, Account account) {
        var root =
                PARENT.resolve("%s-%d".formatted(name, ProcessHandle.current().pid()));
        try {
            var workDirectory = new WorkDirectory(root);
            directory(root, "rwxr-xr-x");
            directory(workDirectory.logs(), "rwxr-xr-x");
            directory(workDirectory.ssh(), "rwxr-xr-x");
            directory(workDirectory.orchestrator(), "rwx------");
            directory(workDirectory.nodes(), "rwxr-xr-x");
            account.own(workDirectory.nodes());
            directory(workDirectory.etcd(), "rwx------");
            account.own(workDirectory.etcd());
            return workDirectory;
        } catch (FileAlreadyExistsException leftBehind) {
            throw new InstallationFailure(
                    "%s already exists from an earlier run; check its contents and remove it".formatted(root));
        } catch (IOException e) {
            throw new InstallationFailure("cannot create the working directory: " + e.getMessage(), e);
        }
    }

    public Path logs() {
        return root.resolve("logs");
    }

    public Path ssh() {
        return root.resolve("ssh");
    }

    public Path identity() {
        return ssh().resolve("identity");
    }

    public Path knownHosts() {
        return ssh().resolve("known_hosts");
    }

    public Path authorizedKeys() {
        return ssh().resolve("authorized_keys");
    }

    public Path hostKey(LocalHost node) {
        return ssh().resolve("hostkey-" + node.instance());
    }

    public Path sshdConfiguration(LocalHost node) {
        return ssh().resolve("sshd-" + node.instance() + ".conf");
    }

    public Path etcd() {
        return root.resolve("etcd");
    }

    public Path orchestrator() {
        return root.resolve("orchestrator");
    }

    public Path configuration() {
        return orchestrator().resolve("matriarch.conf");
    }

    /** The directory of host files for dnsmasq, which reads it as another user. */
    public Path hosts() {
        return root.resolve("hosts");
    }

    public Path inventory() {
        return root.resolve("inventory.yml");
    }

    public Path nodes() {
        return root.resolve("nodes");
    }

    /** The directory of one node. */
    public Path node(InstanceId instance) {
        return nodes().resolve(instance.value());
    }

    public Path postmasterPid(InstanceId instance) {
        return node(instance).resolve("data/postmaster.pid");
    }

    public Path log(String name) {
        return logs().resolve(name + ".log");
    }

    public void write(Path file, String text) {
        try {
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new InstallationFailure("%s cannot be written: %s".formatted(file, e.getMessage()), e);
        }
    }

    /** All paths, parents first; empty if the directory is gone. */
    public List<Path> contents() {
        try (var tree = Files.walk(root)) {
            return tree.toList();
        } catch (NoSuchFileException gone) {
            return List.of();
        } catch (IOException | UncheckedIOException changedMeanwhile) {
            return List.of(root);
        }
    }

    /** Deletes everything without following links, and returns whether nothing is left. */
    public boolean delete() {
        for (var path : contents().reversed()) {
            delete(path);
        }
        return !Files.exists(root, LinkOption.NOFOLLOW_LINKS);
    }

    /** Deletes everything but the logs and what the orchestrator has written. */
    public void deleteAllButRecords() {
        for (var path : contents().reversed()) {
            if (!path.startsWith(logs()) && !path.startsWith(orchestrator()) && !path.equals(root)) {
                delete(path);
            }
        }
    }

    private static void delete(Path path) {
        try {
            Files.deleteIfExists(path);
        } catch (IOException left) {
            // The search for leftovers reports it.
        }
    }

    private static void directory(Path path, String permissions) throws IOException {
        Files.createDirectory(path);
        // Set afterwards, because the umask applies to createDirectory.
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
    }
}
