package io.matriarch.lease.internal.admin;

import io.matriarch.lease.EtcdClientFiles;
import io.matriarch.protocol.id.ClusterName;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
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

    /** The logins that have a certificate for one of these members, whichever inventory declares them. */
    public List<ClusterLogin> issuedFor(List<String> urls) throws IOException {
        if (!Files.exists(logins())) {
            return List.of();
        }
        try (var directories = Files.list(logins())) {
            return directories
                    .sorted()
                    .flatMap(directory -> named(directory.getFileName().toString()).stream())
                    .filter(login -> urls.stream().map(of(login)::file).anyMatch(Files::exists))
                    .toList();
        }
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
