package io.matriarch.simulator.installation;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** A real OpenSSH server for each node, with its own address and host key. */
public final class Sshd {

    private static final Duration START_LIMIT = Duration.ofSeconds(10);

    /** The privilege separation directory, which sshd needs when root starts it. */
    private static final Path PRIVILEGE_SEPARATION = Path.of("/run/sshd");

    private final ChildProcesses children;
    private final Programs programs;
    private final Account account;
    private final WorkDirectory workDirectory;
    private final int port;
    private final RealTime time;

    public Sshd(
            ChildProcesses children,
            Programs programs,
            Account account,
            WorkDirectory workDirectory,
            int port,
            RealTime time) {
        this.children = children;
        this.programs = programs;
        this.account = account;
        this.workDirectory = workDirectory;
        this.port = port;
        this.time = time;
    }

    /** Makes the keys: one to log in with, and one for each host, whose public part goes into known_hosts. */
    public void prepare(List<LocalHost> nodes) {
        try {
            if (account.isAnother()) {
                Files.createDirectories(PRIVILEGE_SEPARATION);
            }
            generateKey(workDirectory.identity());
            Files.copy(Path.of(workDirectory.identity() + ".pub"), workDirectory.authorizedKeys());
            // sshd reads it as the user who logs in.
            Files.setPosixFilePermissions(workDirectory.authorizedKeys(), PosixFilePermissions.fromString("rw-r--r--"));
            for (var node : nodes) {
                generateKey(workDirectory.hostKey(node));
                workDirectory.write(workDirectory.sshdConfiguration(node), configuration(node));
            }
            workDirectory.write(
                    workDirectory.knownHosts(),
                    nodes.stream().map(this::knownHost).collect(Collectors.joining()));
        } catch (IOException e) {
            throw new InstallationFailure("sshd's files cannot be written: " + e.getMessage(), e);
        }
    }

    /** Starts a node's server and returns when it listens. */
    public ChildProcess start(LocalHost node) throws InterruptedException {
        var child = launch(node);
        var listens = time.await(START_LIMIT, () -> {
            if (!child.isAlive()) {
                throw child.exitFailure();
            }
            return listens(node);
        });
        if (!listens) {
            throw new InstallationFailure(
                    "sshd of %s is not listening; see %s".formatted(node.instance(), workDirectory.log(log(node))));
        }
        return child;
    }

    /** Starts a node's server and does not wait for it. */
    public ChildProcess launch(LocalHost node) {
        return children.start(
                log(node),
                workDirectory.ssh(),
                node.running(List.of(
                        programs.sshd().toString(),
                        "-D",
                        "-e",
                        "-f",
                        workDirectory.sshdConfiguration(node).toString())));
    }

    private static String log(LocalHost node) {
        return "sshd-" + node.instance();
    }

    /** The text of sshd_config for a node. */
    private String configuration(LocalHost node) {
        return """
                Port %d
                ListenAddress %s
                HostKey %s
                PidFile none
                AuthorizedKeysFile %s
                StrictModes no
                UsePAM %s
                PasswordAuthentication no
                Subsystem sftp internal-sftp
                AllowTcpForwarding yes
                AllowStreamLocalForwarding yes
                MaxStartups 100
                """.formatted(
                        port,
                        node.address(),
                        workDirectory.hostKey(node),
                        workDirectory.authorizedKeys(),
                        account.needsPam() ? "yes" : "no");
    }

    private String knownHost(LocalHost node) {
        try {
            var key = Files.readString(Path.of(workDirectory.hostKey(node) + ".pub"))
                    .split(" ", -1);
            return "[%s]:%d %s %s\n".formatted(node.address(), port, key[0], key[1]);
        } catch (IOException e) {
            throw new InstallationFailure("a host key cannot be read: " + e.getMessage(), e);
        }
    }

    private void generateKey(Path file) {
        Programs.output(List.of(
                programs.sshKeygen().toString(), "-qt", "ed25519", "-N", "", "-C", "matriarch", "-f", file.toString()));
    }

    private boolean listens(LocalHost node) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(node.address(), port), 1_000);
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }
}
