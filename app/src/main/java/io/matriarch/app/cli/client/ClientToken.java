package io.matriarch.app.cli.client;

import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.access.AccountToken;
import io.matriarch.orchestrator.access.TokenFile;
import io.matriarch.orchestrator.config.Listen;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The token that the CLI sends: from the environment, else from the user's file, else that of a server on this machine. */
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
                        .or(() -> ofOwnServer(shell, servers))
                        .map(ClientToken::read));
    }

    private static Optional<Path> ownFile(Shell shell) {
        return AccountToken.directory(shell::variable).map(directory -> directory.resolve("token"));
    }

    private static Optional<Path> ofOwnServer(Shell shell, List<URI> servers) {
        var server = servers.getFirst();
        return Stream.of(server.getPort(), 0)
                .filter(_ -> servers.size() == 1 && Listen.isLoopback(server.getHost()))
                .flatMap(port -> AccountToken.file(shell::variable, port).stream())
                .filter(Files::isRegularFile)
                .findFirst();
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
