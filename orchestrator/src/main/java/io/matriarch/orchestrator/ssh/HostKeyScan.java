package io.matriarch.orchestrator.ssh;

import com.hierynomus.sshj.userauth.certificate.Certificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import net.schmizz.sshj.DefaultConfig;
import net.schmizz.sshj.SSHClient;
import net.schmizz.sshj.transport.verification.HostKeyVerifier;

/** Fetches the key of a host and compares it with known-hosts files. It does not log in to that host. */
public final class HostKeyScan {

    private static final int TIMEOUT_MILLIS = 15_000;
    private static final int STANDARD_PORT = 22;
    private static final List<String> PLAIN_KEYS = List.of("ssh-ed25519", "ecdsa-sha2-nistp256", "ssh-rsa");

    private HostKeyScan() {}

    /**
     * A host's key.
     *
     * @param fingerprint as {@code ssh-keygen -l} prints it
     * @param line for a known-hosts file
     */
    public record HostKey(String fingerprint, String line) {}

    /** What the files say about the key that the host has shown. */
    public sealed interface Result {
        record Recorded(HostKey key, Path file) implements Result {}

        /** That file has another key for the host. */
        record Changed(HostKey key, Path file) implements Result {}

        record Unknown(HostKey key) implements Result {}

        record Unreachable(String why) implements Result {}
    }

    private record KnownHosts(Path file, TrustedHosts entries) {}

    /**
     * Scans one host, whose key may also be recorded under one of {@code aliases}.
     *
     * @param settings for the jump host, if they name one; its key has to be in their known-hosts file
     * @param files the first that has an entry for the host decides; those that do not exist are skipped
     */
    public static Result scan(SshSettings settings, String host, int port, List<String> aliases, List<Path> files) {
        try (var jump = client();
                var client = client()) {
            var verifier = new Recorder(host, port, read(files, host, aliases));
            client.addHostKeyVerifier(verifier);
            try {
                connect(settings, jump, client, host, port);
            } catch (IOException failed) {
                if (verifier.result.isEmpty()) {
                    throw failed;
                }
            }
            return verifier.result.orElseThrow();
        } catch (IOException failed) {
            return new Result.Unreachable(
                    "cannot connect to %s port %d: %s".formatted(host, port, failed.getMessage()));
        } catch (SshFailure failed) {
            return new Result.Unreachable(failed.why());
        }
    }

    private static void connect(SshSettings settings, SSHClient jump, SSHClient client, String host, int port)
            throws IOException, SshFailure {
        if (settings.access().jumpHost().orElse(null) instanceof SshAccess.JumpHost(var user, var name, var jumpPort)) {
            jump.addHostKeyVerifier(TrustedHosts.readFrom(settings.knownHostsFile()));
            jump.connect(name, jumpPort);
            SshLogin.authenticate(
                    jump, user.orElse(settings.user()), "the jump host %s port %d".formatted(name, jumpPort), settings);
            client.connectVia(jump.newDirectConnection(host, port));
        } else {
            client.connect(host, port);
        }
    }

    private static List<KnownHosts> read(List<Path> files, String host, List<String> aliases) throws SshFailure {
        var all = new ArrayList<KnownHosts>();
        for (var file : files) {
            if (Files.exists(file)) {
                all.add(new KnownHosts(file, TrustedHosts.readFrom(file).withAliases(host, aliases)));
            }
        }
        return all;
    }

    private static SSHClient client() {
        var config = new DefaultConfig();
        config.setLoggerFactory(SshSession.NO_LOGGING);
        var client = new SSHClient(config);
        client.setConnectTimeout(TIMEOUT_MILLIS);
        client.setTimeout(TIMEOUT_MILLIS);
        client.getTransport().setTimeoutMs(TIMEOUT_MILLIS);
        return client;
    }

    /** Notes the key and refuses it, which ends the connection. */
    private static final class Recorder implements HostKeyVerifier {

        private final String name;
        private final Optional<KnownHosts> deciding;
        private volatile Optional<Result> result = Optional.empty();

        Recorder(String host, int port, List<KnownHosts> files) {
            name = port == STANDARD_PORT ? host : "[%s]:%d".formatted(host, port);
            deciding = files.stream()
                    .filter(known ->
                            !known.entries().findExistingAlgorithms(host, port).isEmpty())
                    .findFirst();
        }

        @Override
        public boolean verify(String host, int port, PublicKey shown) {
            var plain = shown instanceof Certificate<?> certificate ? certificate.getKey() : shown;
            var key = new HostKey(SshKeys.fingerprint(plain), name + " " + SshKeys.text(plain));
            result = Optional.of(deciding.<Result>map(known -> known.entries().verify(host, port, shown)
                            ? new Result.Recorded(key, known.file())
                            : new Result.Changed(key, known.file()))
                    .orElse(new Result.Unknown(key)));
            return false;
        }

        @Override
        public List<String> findExistingAlgorithms(String host, int port) {
            return deciding.map(known -> known.entries().findExistingAlgorithms(host, port))
                    .orElse(PLAIN_KEYS);
        }
    }
}
