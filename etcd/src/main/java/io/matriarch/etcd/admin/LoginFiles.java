package io.matriarch.etcd.admin;

import io.matriarch.protocol.id.ClusterName;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/** The certificates that {@code prepare} issues beside the shared one. Each user has a directory with one file for each member. */
public record LoginFiles(EtcdClientFiles shared) {

    /** The common name of the certificate that all clusters without a login share. */
    public static final String SHARED_USER = "matriarch";

    /** The orchestrator's own certificate, which no agent receives. */
    public EtcdClientFiles root() {
        return new EtcdClientFiles(shared.directory().resolve("root"));
    }

    public EtcdClientFiles of(ClusterLogin login) {
        return new EtcdClientFiles(
                logins().resolve(login.cluster() + "@" + URLEncoder.encode(login.namespace(), StandardCharsets.UTF_8)));
    }

    /** The logins that have a certificate from this CA, whichever inventory declares them and whichever members they were issued for. */
    public List<ClusterLogin> issuedBy(String authority) throws IOException {
        if (!Files.exists(logins())) {
            return List.of();
        }
        var issued = new LinkedHashSet<ClusterLogin>();
        try (var files = Files.find(logins(), 2, (_, attributes) -> attributes.isRegularFile())) {
            for (var file : files.sorted().toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(authority.strip())) {
                    named(logins().relativize(file).getName(0).toString()).ifPresent(issued::add);
                }
            }
        }
        return List.copyOf(issued);
    }

    public boolean isOfALogin(Path file) {
        return file.startsWith(logins());
    }

    private static Optional<ClusterLogin> named(String directory) {
        try {
            return Optional.of(
                            URLDecoder.decode(directory, StandardCharsets.UTF_8).split("@", 2))
                    .filter(parts -> parts.length == 2)
                    .map(parts -> new ClusterLogin(new ClusterName(parts[0]), parts[1]));
        } catch (IllegalArgumentException notFromPrepare) {
            return Optional.empty();
        }
    }

    private Path logins() {
        return shared.directory().resolve("logins");
    }
}
