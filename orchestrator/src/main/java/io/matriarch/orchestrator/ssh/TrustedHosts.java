package io.matriarch.orchestrator.ssh;

import io.matriarch.orchestrator.node.NodeConnector.Reach;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.PublicKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import net.schmizz.sshj.common.KeyType;
import net.schmizz.sshj.transport.verification.HostKeyVerifier;
import net.schmizz.sshj.transport.verification.OpenSSHKnownHosts;
import org.jspecify.annotations.Nullable;

/** Says whether a host's key is the one in the known-hosts file, and keeps the reason when it is not. */
final class TrustedHosts implements HostKeyVerifier {

    private static final int STANDARD_PORT = 22;

    /** The file that was parsed last. With thousands of lines, that takes far longer than a login. */
    private static @Nullable Parsed last;

    private record Parsed(List<Object> version, OpenSSHKnownHosts hosts) {}

    private final Path file;

    /** Shared with other connections, and its own lock: entries with hashed names are not thread-safe. */
    private final OpenSSHKnownHosts known;

    private volatile Optional<String> refusal = Optional.empty();

    private final Map<String, List<String>> aliases;

    private TrustedHosts(Path file, OpenSSHKnownHosts known, Map<String, List<String>> aliases) {
        this.aliases = aliases;
        this.file = file;
        this.known = known;
    }

    /** Reads the file again if it has changed, so that a newly added key counts at the next attempt. */
    static TrustedHosts readFrom(Path file) throws SshFailure {
        if (!Files.isReadable(file)) {
            throw new SshFailure(Reach.REFUSED, "the known-hosts file " + file + " cannot be read: no host is trusted");
        }
        try {
            return new TrustedHosts(file, parse(file), Map.of());
        } catch (IOException unreadable) {
            throw new SshFailure(Reach.REFUSED, "the known-hosts file " + file + " cannot be read", unreadable);
        }
    }

    private static synchronized OpenSSHKnownHosts parse(Path file) throws IOException {
        var now = Files.readAttributes(file, BasicFileAttributes.class);
        var version = List.<Object>of(file, now.lastModifiedTime(), now.size(), String.valueOf(now.fileKey()));
        if (last == null || !last.version().equals(version)) {
            last = new Parsed(version, new OpenSSHKnownHosts(file.toFile(), SshSession.NO_LOGGING));
        }
        return last.hosts();
    }

    /** The same, where the entry of the first of these names counts if {@code host} has none. */
    TrustedHosts withAliases(String host, List<String> names) {
        return new TrustedHosts(file, known, Map.of(host, names));
    }

    private String recordedAs(String host, int port) {
        return Stream.concat(Stream.of(host), aliases.getOrDefault(host, List.of()).stream())
                .filter(name -> !algorithms(name, port).isEmpty())
                .findFirst()
                .orElse(host);
    }

    /** Why the last key was refused. */
    Optional<String> refusal() {
        return refusal;
    }

    @Override
    public boolean verify(String connected, int port, PublicKey key) {
        var host = recordedAs(connected, port);
        // As ssh does: without an entry for this port, the entry for the host alone counts.
        synchronized (known) {
            if (known.verify(host, port, key)
                    || (known.findExistingAlgorithms(host, port).isEmpty() && known.verify(host, STANDARD_PORT, key))) {
                return true;
            }
        }
        var recorded = !findExistingAlgorithms(host, port).isEmpty();
        refusal = Optional.of("the host key of %s port %d (%s %s) is %s in %s"
                .formatted(
                        host,
                        port,
                        KeyType.fromKey(key),
                        SshKeys.fingerprint(key),
                        recorded ? "not the one recorded" : "not recorded",
                        file));
        return false;
    }

    @Override
    public List<String> findExistingAlgorithms(String host, int port) {
        return algorithms(recordedAs(host, port), port);
    }

    private List<String> algorithms(String host, int port) {
        synchronized (known) {
            var forPort = known.findExistingAlgorithms(host, port);
            return forPort.isEmpty() ? known.findExistingAlgorithms(host, STANDARD_PORT) : forPort;
        }
    }
}
