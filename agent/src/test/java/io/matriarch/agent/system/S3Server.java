package io.matriarch.agent.system;

import io.matriarch.agent.server.LocalServers;
import io.matriarch.protocol.backup.BackupSecrets;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BundleSpec;
import io.matriarch.protocol.backup.S3Spec;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gaul.s3proxy.AuthenticationType;
import org.gaul.s3proxy.S3Proxy;
import org.jclouds.ContextBuilder;
import org.jclouds.blobstore.BlobStoreContext;
import org.jclouds.blobstore.TransientApiMetadata;
import org.jclouds.blobstore.options.ListContainerOptions;

/** A real S3 server with a bucket in memory. It speaks HTTPS, under a certificate of its own, and only with who signs as its user. */
public final class S3Server implements AutoCloseable {

    private static final String HOST = "localhost";
    private static final String BUCKET = "pgsql";
    private static final String ACCESS_KEY = "pgbackrest";
    private static final String PASSWORD = "S3User.Backup";

    /** Before the checksum. */
    private static final Pattern WAL = Pattern.compile(".*/([0-9A-F]{24})-[0-9a-f]{40}.*");

    private final Path directory;
    private final BlobStoreContext store;
    private final S3Proxy server;

    public S3Server() throws Exception {
        directory = Files.createTempDirectory("s3-");
        // PostgreSQL's account reads the certificate.
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        var keys = certify();
        store = ContextBuilder.newBuilder(new TransientApiMetadata())
                .credentials(ACCESS_KEY, PASSWORD)
                .buildView(BlobStoreContext.class);
        store.getBlobStore().createContainerInLocation(null, BUCKET);
        server = S3Proxy.builder()
                .blobStore(store.getBlobStore())
                .awsAuthentication(AuthenticationType.AWS_V4, ACCESS_KEY, PASSWORD)
                .secureEndpoint(URI.create("https://" + HOST + ":0"))
                .keyStore(keys.toString(), PASSWORD)
                .build();
        server.start();
    }

    /** Makes a key and a certificate; returns the file that has both. */
    private Path certify() throws IOException, GeneralSecurityException, InterruptedException {
        var keys = directory.resolve("keys.p12");
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.add("-genkeypair");
        Map.of(
                        "-alias",
                        "s3",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=" + HOST,
                        "-ext",
                        "san=dns:" + HOST,
                        "-storetype",
                        "PKCS12",
                        "-keystore",
                        keys.toString(),
                        "-storepass",
                        PASSWORD)
                .forEach((option, value) -> command.addAll(List.of(option, value)));
        var keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
        var said = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (keytool.waitFor() != 0) {
            throw new IOException("keytool: " + said);
        }
        var certificate =
                KeyStore.getInstance(keys.toFile(), PASSWORD.toCharArray()).getCertificate("s3");
        Files.writeString(
                authorities(),
                "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n"
                        .formatted(Base64.getMimeEncoder().encodeToString(certificate.getEncoded())));
        return keys;
    }

    private Path authorities() {
        return directory.resolve("ca.crt");
    }

    /** Encrypted backups in its bucket. */
    public BackupSpec backups() {
        var bucket = new S3Spec(
                HOST,
                Optional.of(server.getSecurePort()),
                "us-east-1",
                BUCKET,
                true,
                ACCESS_KEY,
                1,
                Optional.of(authorities().toString()),
                true);
        return new BackupSpec(Optional.of("/pgbackrest"), 14, true)
                .with()
                .s3(Optional.of(bucket))
                .bundles(Optional.of(new BundleSpec(Optional.of(20L << 20), Optional.of(128L << 20))))
                .cipherRevision(Optional.of(1))
                .build();
    }

    public static BackupSecrets secrets() {
        return new BackupSecrets(Optional.of(new Secret(PASSWORD)), Optional.of(new Secret("pgBackRest")));
    }

    /** The names of the complete WAL files that were archived in it. */
    public List<String> walFiles() {
        return store.getBlobStore().list(BUCKET, ListContainerOptions.Builder.recursive()).stream()
                .map(object -> WAL.matcher(object.getName()))
                .filter(Matcher::matches)
                .map(name -> name.group(1))
                .toList();
    }

    @Override
    public void close() {
        try {
            server.stop();
            store.close();
            new ServerFiles(LocalServers.account()).deleteTree(directory);
        } catch (Exception e) {
            throw new AssertionError("the S3 server does not stop", e);
        }
    }
}
