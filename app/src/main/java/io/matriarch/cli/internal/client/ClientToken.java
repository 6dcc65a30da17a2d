package io.matriarch.cli.internal.client;

import io.matriarch.access.TokenFile;
import io.matriarch.cli.internal.shell.CliFailure;
import io.matriarch.cli.internal.shell.Shell;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The token that the CLI sends: from the environment, else from the user's file, else the packaged server's own. */
final class ClientToken {

    /** Below the user's configuration directory. */
    static final String OWN_FILE = "matriarch/token";

    /** The {@code matriarch.http.token-file} of the packaged configuration. Only root and the service user can read it. */
    static final Path PACKAGED = Path.of("/var/lib/matriarch/orchestrator/data/admin.token");

    private ClientToken() {}

    static Optional<String> find(Shell shell, List<URI> servers) {
        return find(shell, servers, PACKAGED);
    }

    static Optional<String> find(Shell shell, List<URI> servers, Path packaged) {
        return shell.variable(ServerClient.TOKEN)
                .or(() -> ownFile(shell)
                        // An empty file is what a shell leaves while it redirects the output of token create.
                        .filter(file -> file.toFile().length() > 0)
                        .or(() -> Optional.of(packaged).filter(file -> isForThem(file, servers)))
                        .map(ClientToken::read));
    }

    private static Optional<Path> ownFile(Shell shell) {
        return shell.variable("XDG_CONFIG_HOME")
                .map(Path::of)
                .or(() -> shell.variable("HOME").map(home -> Path.of(home, ".config")))
                .map(directory -> directory.resolve(OWN_FILE));
    }

    /** The server's own token never leaves the machine. */
    private static boolean isForThem(Path packaged, List<URI> servers) {
        var usual = URI.create(ServerClient.DEFAULT_URL).getAuthority();
        return servers.stream().allMatch(server -> usual.equals(server.getAuthority()))
                && Files.isRegularFile(packaged, LinkOption.NOFOLLOW_LINKS)
                && Files.isReadable(packaged);
    }

    private static String read(Path file) {
        try {
            return new TokenFile(file).read().value();
        } catch (IOException unusable) {
            throw CliFailure.usage(String.valueOf(unusable.getMessage()));
        }
    }
}
