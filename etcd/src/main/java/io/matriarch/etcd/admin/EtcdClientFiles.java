package io.matriarch.etcd.admin;

import io.matriarch.etcd.client.EtcdEndpoint;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.postgres.Secret;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The orchestrator's client certificates for each etcd that {@code matriarch prepare} has set up. There is one file for each member, named
 * after its client address, with the private key, the client certificate and the CA certificate in PEM. Nothing is cached, because
 * {@code prepare} writes the files while the server runs.
 */
public record EtcdClientFiles(Path directory) {

    /** The common name of every CA that {@code prepare} creates starts with this. */
    public static final String CA_NAME = "Matriarch etcd CA";

    private static final Logger LOG = LoggerFactory.getLogger(EtcdClientFiles.class);
    private static final Pattern BLOCK = Pattern.compile("-----BEGIN [A-Z ]+-----[^-]+-----END [A-Z ]+-----");

    /** @param dataDirectory {@code matriarch.data-directory} */
    public static EtcdClientFiles in(Path dataDirectory) {
        return new EtcdClientFiles(dataDirectory.resolve("etcd"));
    }

    /** The file for a client URL, whatever its scheme. */
    public Path file(String url) {
        var endpoint = EtcdEndpoint.parse(url);
        return directory.resolve("%s_%d.pem".formatted(endpoint.host().replaceAll("[\\[\\]]", ""), endpoint.port()));
    }

    /**
     * The certificates of the first of these members that has a file.
     *
     * @throws UncheckedIOException if that file is unreadable or damaged, which is no reason to go without TLS
     */
    public Optional<EtcdAccess> find(List<String> urls) {
        return urls.stream().map(this::file).filter(Files::exists).findFirst().map(EtcdClientFiles::read);
    }

    private static EtcdAccess read(Path file) {
        try {
            var blocks = BLOCK.matcher(Files.readString(file))
                    .results()
                    .map(block -> block.group() + "\n")
                    .toList();
            if (blocks.size() != 3 || !blocks.getFirst().contains("PRIVATE KEY")) {
                throw new IOException("expected a private key and two certificates");
            }
            return new EtcdAccess(
                    Optional.of(blocks.get(2)),
                    Optional.of(new EtcdAccess.Identity(blocks.get(1), new Secret(blocks.get(0)))),
                    Optional.empty());
        } catch (IOException failed) {
            throw new UncheckedIOException(
                    "cannot read the etcd client certificate %s (%s); run matriarch prepare INVENTORY"
                            .formatted(file, failed),
                    failed);
        }
    }

    /** The content of a file. */
    public static Secret text(String authority, EtcdAccess.Identity client) {
        return new Secret(String.join(
                "\n", client.key().value().strip(), client.certificates().strip(), authority.strip(), ""));
    }

    /** Stores the certificate that an agent has for these members, if it is the shared one of {@code prepare} and there is none here. */
    synchronized void recover(List<String> urls, EtcdAccess access) {
        var authority = access.authorities().filter(pem -> subject(pem).contains("CN=" + CA_NAME));
        if (authority.isEmpty()
                || access.identity()
                        .filter(own -> subject(own.certificates()).equals("CN=" + LoginFiles.SHARED_USER))
                        .isEmpty()
                || urls.stream().map(this::file).anyMatch(Files::exists)) {
            return;
        }
        try {
            Files.createDirectories(directory);
            for (var url : urls) {
                var temporary = Files.createTempFile(directory, ".", ".new");
                Files.writeString(
                        temporary,
                        text(authority.get(), access.identity().get()).value(),
                        StandardOpenOption.WRITE,
                        StandardOpenOption.SYNC);
                Files.move(temporary, file(url), StandardCopyOption.ATOMIC_MOVE);
            }
            LOG.info("copied the client certificate for etcd at {} from a database host to {}", urls, directory);
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot write the etcd client certificate to " + directory, failed);
        }
    }

    private static String subject(String text) {
        try {
            var pem = new ByteArrayInputStream(text.getBytes(StandardCharsets.US_ASCII));
            var certificate =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);
            return certificate.getSubjectX500Principal().getName();
        } catch (CertificateException none) {
            return "";
        }
    }
}
