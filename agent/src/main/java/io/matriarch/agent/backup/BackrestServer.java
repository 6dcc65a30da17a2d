package io.matriarch.agent.backup;

import com.google.common.hash.Hashing;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.postgres.Secret;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * pgBackRest's TLS server on a member, from which the primary reads a standby's files. Each member derives the same CA key from the
 * cluster's secrets and signs its own certificate. The certificates of {@code pg_tls} do not serve here: a cluster may have none, and
 * before 2.53 pgBackRest compares an address only with DNS names.
 */
public final class BackrestServer {

    /** Also the name of its directory, below the instance's. */
    public static final String NAME = "pgbackrest-server";

    /** The command, to be run in that directory. */
    public static final List<String> COMMAND = List.of("sh", "start.sh");

    /** What precedes the 32 bytes of an Ed25519 key in PKCS #8. */
    private static final String KEY_HEADER = "302e020100300506032b657004220420";

    private static final String START = """
        set -e
        umask 077
        openssl req -x509 -key ca.key -subj /CN=backup-ca -days 36500 -out ca.crt
        openssl req -new -newkey ed25519 -nodes -keyout member.key -subj /CN=member -out member.csr
        openssl x509 -req -in member.csr -CA ca.crt -CAkey ca.key -set_serial 1 -days 36500 -extfile names -out member.crt
        exec pgbackrest --config="$PWD/server.conf" server
        """;

    private BackrestServer() {}

    /**
     * The files of its directory.
     *
     * @param secrets the same on all members
     */
    public static SortedMap<String, String> files(
            Path instanceDirectory, ClusterName cluster, NodeAddress address, int port, List<Secret> secrets) {
        var files = new TreeMap<String, String>();
        files.put("start.sh", START);
        files.put("ca.key", key(secrets));
        files.put("names", "subjectAltName=DNS:%1$s,IP:%1$s\n".formatted(address));
        files.put("server.conf", """
        [global]
        lock-path=%1$s/lock
        log-level-file=off
        tls-server-address=%2$s
        tls-server-port=%3$d
        tls-server-auth=member=%4$s
        tls-server-ca-file=%1$s/ca.crt
        tls-server-cert-file=%1$s/member.crt
        tls-server-key-file=%1$s/member.key
        """.formatted(instanceDirectory.resolve(NAME), address, port, cluster));
        return files;
    }

    /**
     * The arguments with which pgBackRest in the instance directory {@code own} reaches the server in {@code theirs}.
     *
     * @param group {@code pg2} or {@code repo1}
     */
    public static List<String> arguments(String group, Path own, Path theirs, NodeAddress address, int port) {
        var keys = own.resolve(NAME);
        return Stream.of(
                        "=" + address,
                        "-type=tls",
                        "-port=" + port,
                        "-config=" + theirs.resolve(NAME).resolve("server.conf"),
                        "-ca-file=" + keys.resolve("ca.crt"),
                        "-cert-file=" + keys.resolve("member.crt"),
                        "-key-file=" + keys.resolve("member.key"))
                .map(rest -> "--" + group + "-host" + rest)
                .toList();
    }

    private static String key(List<Secret> secrets) {
        var digest = Hashing.sha256().newHasher();
        secrets.forEach(secret -> digest.putString(secret.value() + "\0", StandardCharsets.UTF_8));
        var encoded = HexFormat.of().parseHex(KEY_HEADER + digest.hash());
        return "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n"
                .formatted(Base64.getEncoder().encodeToString(encoded));
    }
}
