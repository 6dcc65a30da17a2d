package io.matriarch.orchestrator.ssh;

import io.matriarch.protocol.value.Require;
import io.matriarch.protocol.value.Withers;
import java.nio.file.Path;
import java.time.Duration;

/**
 * How to log in to nodes.
 *
 * @param user the operating system's user that runs PostgreSQL
 * @param identityFile a private key; need not exist if there is an ssh-agent
 * @param knownHostsFile the host keys that are trusted, in OpenSSH's format; nothing is ever added to it
 * @param connectTimeout for TCP, key exchange and login together
 * @param callTimeout for one remote script or request of ordinary length
 * @param helloTimeout how long an agent that has run for a while may take to answer; after that it is replaced
 * @param keepAliveEvery whole seconds; six unanswered keepalives end a connection
 */
@Withers
public record SshSettings(
        String user,
        int port,
        Path identityFile,
        Path knownHostsFile,
        Duration connectTimeout,
        Duration callTimeout,
        Duration helloTimeout,
        Duration keepAliveEvery,
        SshAccess access)
        implements SshSettingsBuilder.With {

    public SshSettings {
        Require.that(!user.isBlank(), "the SSH user is empty");
        Require.that(port > 0 && port < 65_536, "%s is not a valid SSH port", port);
        Require.that(
                keepAliveEvery.toSeconds() > 0, "keepalives every %s: at least a second is needed", keepAliveEvery);
    }

    /** With timeouts that suit a data center. */
    public static SshSettings of(String user, int port, Path identityFile, Path knownHostsFile) {
        return new SshSettings(
                user,
                port,
                identityFile,
                knownHostsFile,
                Duration.ofSeconds(4),
                Duration.ofSeconds(15),
                Duration.ofSeconds(20),
                Duration.ofSeconds(1),
                SshAccess.PLAIN);
    }
}
