package io.matriarch.orchestrator.ssh;

import com.google.common.hash.Hashing;
import com.hierynomus.sshj.userauth.agent.AgentProxy;
import com.hierynomus.sshj.userauth.agent.UnixSocketAgentConnection;
import com.hierynomus.sshj.userauth.certificate.Certificate;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.security.interfaces.EdECPrivateKey;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import net.schmizz.sshj.DefaultConfig;
import net.schmizz.sshj.SSHClient;
import net.schmizz.sshj.common.Buffer;
import net.schmizz.sshj.common.KeyType;

/** Keys in OpenSSH's text formats. */
public final class SshKeys {

    private SshKeys() {}

    /**
     * A new key without a passphrase.
     *
     * @param privateKey the content of an identity file
     * @param publicKey as in {@code authorized_keys}
     */
    public record NewKey(Secret privateKey, String publicKey) {}

    /** An Ed25519 key, laid out as in OpenSSH's PROTOCOL.key. */
    public static NewKey generate() {
        KeyPair pair;
        try {
            pair = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        } catch (NoSuchAlgorithmException required) {
            throw new IllegalStateException(required);
        }
        var encoded = pair.getPublic().getEncoded();
        var point = Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length);
        var seed = ((EdECPrivateKey) pair.getPrivate()).getBytes().orElseThrow();
        var blob = new Buffer.PlainBuffer()
                .putString("ssh-ed25519")
                .putBytes(point)
                .getCompactData();
        var secret = new Buffer.PlainBuffer()
                .putUInt32(0)
                .putUInt32(0)
                .putRawBytes(blob)
                .putUInt32(64)
                .putRawBytes(seed)
                .putRawBytes(point)
                .putString("matriarch");
        for (byte padding = 1; secret.available() % 8 != 0; padding++) {
            secret.putByte(padding);
        }
        var file = new Buffer.PlainBuffer()
                .putRawBytes("openssh-key-v1\0".getBytes(StandardCharsets.US_ASCII))
                .putString("none")
                .putString("none")
                .putString("")
                .putUInt32(1)
                .putBytes(blob)
                .putBytes(secret.getCompactData());
        var body = Base64.getMimeEncoder(68, new byte[] {'\n'}).encodeToString(file.getCompactData());
        return new NewKey(
                new Secret("-----BEGIN %s-----\n%s\n-----END %1$s-----\n".formatted("OPENSSH PRIVATE KEY", body)),
                "ssh-ed25519 " + Base64.getEncoder().encodeToString(blob));
    }

    /**
     * The key that {@code settings} log in with, as in {@code authorized_keys}: that of the identity file, or else the ssh-agent's first.
     * Empty if neither can be read.
     */
    public static Optional<String> publicKey(SshSettings settings) {
        try {
            return (Files.exists(settings.identityFile()) ? ofFile(settings) : ofAgent(settings)).map(SshKeys::text);
        } catch (IOException | IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }

    private static Optional<PublicKey> ofFile(SshSettings settings) throws IOException {
        var config = new DefaultConfig();
        config.setLoggerFactory(SshSession.NO_LOGGING);
        try (var client = new SSHClient(config)) {
            var passphrase = settings.access().passphrase().map(Secret::value).orElse("");
            var keys = client.loadKeys(settings.identityFile().toString(), passphrase.toCharArray());
            // Fails for a wrong passphrase.
            keys.getPrivate();
            return Optional.of(keys.getPublic());
        }
    }

    private static Optional<PublicKey> ofAgent(SshSettings settings) throws IOException {
        var socket = settings.access().agentSocket();
        if (socket.isEmpty()) {
            return Optional.empty();
        }
        try (var agent =
                new AgentProxy(new UnixSocketAgentConnection(socket.get().toString()))) {
            return agent.getIdentities().stream().findFirst().map(identity -> identity.getPublicKey());
        }
    }

    static String text(PublicKey key) {
        return KeyType.fromKey(key) + " " + Base64.getEncoder().encodeToString(blob(key));
    }

    /** As {@code ssh-keygen -l} prints it, which for a certificate is that of its key. */
    static String fingerprint(PublicKey shown) {
        var key = shown instanceof Certificate<?> certificate ? certificate.getKey() : shown;
        var digest = Hashing.sha256().hashBytes(blob(key)).asBytes();
        return "SHA256:" + Base64.getEncoder().withoutPadding().encodeToString(digest);
    }

    private static byte[] blob(PublicKey key) {
        return new Buffer.PlainBuffer().putPublicKey(key).getCompactData();
    }
}
