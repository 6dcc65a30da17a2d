package io.matriarch.orchestrator.survey;

import io.matriarch.orchestrator.ssh.ShellSession;
import io.matriarch.orchestrator.ssh.ShellSession.Connection;
import io.matriarch.orchestrator.ssh.ShellSession.Login;
import io.matriarch.orchestrator.ssh.SshAccess;
import io.matriarch.orchestrator.ssh.SshSettings;
import io.matriarch.protocol.id.NodeAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The two logins to a host: the orchestrator's own, and an administrator's with sudo to root.
 *
 * @param orchestrator the server's SSH settings
 * @param operator the user who runs the command, whose name and keys are the administrator's by default
 * @param acceptedKeys the administrator's key that each host has accepted. It is tried first, because sshd blocks a
 *     source after a few refused logins
 */
public record Logins(
        SshSettings orchestrator, HostCommandOptions options, Account operator, Map<NodeAddress, Path> acceptedKeys) {

    public static final Duration PROBE_TIMEOUT = Duration.ofMinutes(2);

    /** Tries the logins that the server tries, in its order. */
    public Connection asOrchestrator(HostSpec host) {
        var declared = admin(host);
        return first(Stream.of(
                        new Login(host.ssh().user().orElse(orchestrator.user()), declared.host(), declared.port()),
                        new Login(orchestrator.user(), declared.host(), declared.port()),
                        new Login(orchestrator.user(), host.name(), orchestrator.port()))
                .distinct()
                .<Supplier<Connection>>map(login ->
                        () -> ShellSession.open(orchestrator, login, host.ssh().names(), PROBE_TIMEOUT))
                .toList());
    }

    public Connection asRoot(HostSpec host, Duration scriptTimeout) {
        var login = admin(host);
        return first(adminSettings(login.user()).stream()
                .sorted(Comparator.comparing(
                        settings -> !settings.identityFile().equals(acceptedKeys.get(host.address()))))
                .<Supplier<Connection>>map(settings -> () -> {
                    var connection =
                            ShellSession.open(settings, login, host.ssh().names(), scriptTimeout);
                    if (connection instanceof Connection.Opened) {
                        acceptedKeys.put(host.address(), settings.identityFile());
                    }
                    return connection;
                })
                .toList());
    }

    Login admin(HostSpec host) {
        return new Login(
                options.adminUser().or(() -> host.ssh().user()).orElse(operator.name()),
                host.sshHost(),
                host.ssh().port().orElse(orchestrator.port()));
    }

    /** One for each key to try: the given one, or else the operator's and then the orchestrator's. Never empty. */
    List<SshSettings> adminSettings(String user) {
        var agent = Optional.ofNullable(options.environment().get("SSH_AUTH_SOCK"))
                .filter(socket -> !socket.isEmpty())
                .map(Path::of);
        var jumpHost = orchestrator
                .access()
                .jumpHost()
                .map(jump -> new SshAccess.JumpHost(jump.user().or(() -> Optional.of(user)), jump.host(), jump.port()));
        var keys = new ArrayList<>(options.adminKey().map(List::of).orElseGet(operator::usualKeys));
        if (keys.isEmpty()) {
            keys.add(operator.home().resolve(".ssh/id_ed25519"));
        }
        var all = new ArrayList<SshSettings>();
        keys.forEach(key -> all.add(asRoot(key).withAccess(new SshAccess(Optional.empty(), agent, jumpHost))));
        if (options.adminKey().isEmpty() && Files.isReadable(orchestrator.identityFile())) {
            var own = orchestrator.access();
            all.add(asRoot(orchestrator.identityFile())
                    .withAccess(new SshAccess(own.passphrase(), own.agentSocket(), jumpHost)));
        }
        return all.stream().distinct().toList();
    }

    private SshSettings asRoot(Path key) {
        return SshSettings.of("root", orchestrator.port(), key, orchestrator.knownHostsFile());
    }

    /** The same logins with host keys verified against another file. */
    Logins trusting(Path knownHosts) {
        return new Logins(
                SshSettings.of(orchestrator.user(), orchestrator.port(), orchestrator.identityFile(), knownHosts)
                        .withAccess(orchestrator.access()),
                options,
                operator,
                acceptedKeys);
    }

    /** If none works, the outcome is that of the first. */
    private static Connection first(List<Supplier<Connection>> attempts) {
        var failures = new ArrayList<Connection>();
        for (var attempt : attempts) {
            var connection = attempt.get();
            if (connection instanceof Connection.Opened) {
                return connection;
            }
            failures.add(connection);
        }
        return failures.getFirst();
    }

    /** Why the administrator's login has failed; empty if it has not. */
    public Optional<Finding> adminFailure(HostSpec host, Connection connection) {
        return switch (connection) {
            case Connection.Opened _ -> Optional.empty();
            case Connection.Unreachable(var why) -> Optional.of(unreachable(host.name(), why));
            case Connection.Refused(var why) ->
                Optional.of(HostFindings.error(
                        host.name(),
                        "sudo",
                        why,
                        "%s needs a key login and passwordless sudo; name another login with --ssh-user and --ssh-key."
                                        .formatted(admin(host).user())
                                + " For a key in an ssh-agent, use sudo --preserve-env=SSH_AUTH_SOCK"));
        };
    }

    static Finding unreachable(String subject, String why) {
        return HostFindings.error(
                subject,
                "ssh",
                why,
                "check that the host is up and runs sshd; ansible_host and ansible_port set another address and port."
                        + " After refused logins, OpenSSH 9.8 and later drop connections for 15 s or more");
    }
}
