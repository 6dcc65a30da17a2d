package io.matriarch.orchestrator.ssh;

import io.matriarch.protocol.postgres.Secret;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What a login may need beyond a key file.
 *
 * @param passphrase of the identity file
 * @param agentSocket of an ssh-agent, whose keys are tried after the identity file
 * @param jumpHost through which every node is reached, with the same keys and known-hosts file
 */
public record SshAccess(Optional<Secret> passphrase, Optional<Path> agentSocket, Optional<JumpHost> jumpHost) {

    /** An unencrypted key file, and a direct connection. */
    public static final SshAccess PLAIN = new SshAccess(Optional.empty(), Optional.empty(), Optional.empty());

    /** @param user empty for the user of the nodes */
    public record JumpHost(Optional<String> user, String host, int port) {}
}
