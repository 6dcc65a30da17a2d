package io.matriarch.orchestrator.postgres;

import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.core.testing.Eventually;
import io.matriarch.etcd.runtime.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.assertj.core.api.Assertions;

/** Real object stores and an sshd on loopback. Each method starts one and returns the inventory's options for it. */
public final class StoreServers implements AutoCloseable {

    /** Valid as MinIO's password, as Azure's key in Base64, and as a passphrase. */
    static final String SECRET = "c2VjcmV0LW9mLXRoZS1zdG9yZQ==";

    public final Path directory = Files.createTempDirectory("stores-");

    private final List<Process> servers = new ArrayList<>();

    public StoreServers() throws IOException {
        LocalServers.account().own(directory);
        sh(
                "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost -keyout private.key -out public.crt");
    }

    public String minio() throws IOException {
        var port = freePort();
        start(
                port,
                directory,
                "env",
                "HOME=" + directory,
                "MINIO_UPDATE=off",
                "MINIO_BROWSER=off",
                "MINIO_ROOT_USER=backup",
                "MINIO_ROOT_PASSWORD=" + SECRET,
                "minio",
                "server",
                "--certs-dir=" + directory,
                "--address=127.0.0.1:" + port,
                directory + "/minio");
        var signed = "--aws-sigv4 aws:amz:us-east-1:s3 -u backup:%s -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD'"
                .formatted(SECRET);
        // It listens before it has formatted its directory.
        Eventually.asserting(LocalServers.LIMIT, () -> put(signed, port, "pgsql"));
        return "type: s3, s3_endpoint: localhost, s3_region: us-east-1, s3_bucket: pgsql, s3_uri_style: path, s3_key: backup, s3_key_secret: '%s', %s"
                .formatted(SECRET, https(port));
    }

    String azurite() throws IOException, GeneralSecurityException {
        var port = freePort();
        start(
                port,
                directory,
                "env",
                "AZURITE_ACCOUNTS=backup:" + SECRET,
                "azurite-blob",
                "--disableTelemetry",
                "--disableProductStyleUrl",
                "--inMemoryPersistence",
                "--silent",
                "--cert",
                "public.crt",
                "--key",
                "private.key",
                "--blobHost",
                "127.0.0.1",
                "--blobPort",
                String.valueOf(port));
        var date = "x-ms-date:"
                + DateTimeFormatter.RFC_1123_DATE_TIME.format(Instant.now().atOffset(ZoneOffset.UTC));
        var version = "x-ms-version:2021-08-06";
        var mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(Base64.getDecoder().decode(SECRET), "HmacSHA256"));
        var request =
                "PUT" + "\n".repeat(12) + String.join("\n", date, version, "/backup/backup/pgsql", "restype:container");
        var signature = Base64.getEncoder().encodeToString(mac.doFinal(request.getBytes(StandardCharsets.UTF_8)));
        put(
                "-H '%s' -H '%s' -H 'Authorization: SharedKey backup:%s'".formatted(date, version, signature),
                port,
                "backup/pgsql?restype=container");
        return "type: azure, storage_host: localhost, azure_uri_style: path, azure_account: backup, azure_container: pgsql, azure_key: '%s', %s"
                .formatted(SECRET, https(port));
    }

    String sshd() throws IOException {
        var port = freePort();
        sh(
                "ssh-keygen -qt ecdsa -N '' -f host && ssh-keygen -qt ecdsa -m PEM -N %s -f id && echo \"[127.0.0.1]:%d $(cat host.pub)\" >known"
                        .formatted(SECRET, port));
        start(
                port,
                directory,
                "/usr/sbin/sshd",
                "-De",
                "-f/dev/null",
                "-h" + directory + "/host",
                "-oListenAddress=127.0.0.1:" + port,
                "-oAuthorizedKeysFile=" + directory + "/id.pub",
                "-oStrictModes=no",
                "-oPidFile=none",
                "-oPasswordAuthentication=no",
                "-oSubsystem=sftp internal-sftp");
        return "type: sftp, sftp_host: 127.0.0.1, sftp_host_port: %2$d, sftp_host_user: %3$s, sftp_private_key_file: %1$s/id, sftp_private_key_passphrase: '%4$s', sftp_known_host: [%1$s/known], path: %1$s/sftp"
                .formatted(directory, port, LocalServers.account().name(), SECRET);
    }

    private String https(int port) {
        return "storage_port: %d, storage_ca_file: %s/public.crt".formatted(port, directory);
    }

    private void put(String options, int port, String path) {
        sh("curl -sS --fail-with-body --noproxy '*' --cacert public.crt -X PUT %s 'https://localhost:%d/%s'"
                .formatted(options, port, path));
    }

    static int freePort() {
        return FreePort.on(List.of("127.0.0.1", "127.0.0.11", "127.0.0.12")).orElseThrow();
    }

    private void start(int port, Path in, String... words) throws IOException {
        start(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port), in, List.of(words));
    }

    /** Returns when it listens. */
    Process start(InetSocketAddress address, Path in, List<String> words) throws IOException {
        var log = directory.resolve(servers.size() + ".log").toFile();
        servers.add(new ProcessBuilder(LocalServers.account().command(words))
                .directory(in.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log)
                .start());
        Eventually.asserting(
                Duration.ofMinutes(1),
                () -> Assertions.assertThatCode(() -> new Socket(address.getAddress(), address.getPort()).close())
                        .as(() -> Assertions.contentOf(log))
                        .doesNotThrowAnyException());
        return servers.getLast();
    }

    /** To the server that was started last. */
    public void signal(String name) {
        sh("kill -s %s %d".formatted(name, servers.getLast().pid()));
    }

    /** As PostgreSQL's account. */
    public String sh(String script) {
        return run(List.of("sh", "-c", script));
    }

    String run(List<String> words) {
        var ran = new ProgramRunner(LocalServers.account(), directory).run(words, LocalServers.LIMIT);
        if (ran instanceof ProgramRunner.Result.Exited exited && exited.succeeded()) {
            return exited.output();
        }
        throw new AssertionError(words + ": " + ran);
    }

    @Override
    public void close() throws IOException {
        for (var server : servers) {
            server.descendants().forEach(ProcessHandle::destroyForcibly);
            server.destroyForcibly().onExit().orTimeout(30, TimeUnit.SECONDS).join();
        }
        new ServerFiles(LocalServers.account()).deleteTree(directory);
    }
}
