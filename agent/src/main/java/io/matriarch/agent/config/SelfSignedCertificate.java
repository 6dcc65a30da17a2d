package io.matriarch.agent.config;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ProgramRunner.Result;
import io.matriarch.agent.system.ServerFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The self-signed certificate that a server shows to TLS clients. It is created once. For clients that verify the
 * server, declare a CA-signed one as {@code ssl_cert_file} and {@code ssl_key_file}.
 */
public final class SelfSignedCertificate {

    private static final Logger LOG = LoggerFactory.getLogger(SelfSignedCertificate.class);
    private static final Duration OPENSSL_TIMEOUT = Duration.ofSeconds(10);
    private static final int DAYS = 3_650;

    private final Path key;
    private final Path certificate;
    private final ProgramRunner commands;
    private final ServerFiles files;

    public SelfSignedCertificate(Home home, ProgramRunner commands, ServerFiles files) {
        key = Pair.of(home).key();
        certificate = Pair.of(home).certificate();
        this.commands = commands;
        this.files = files;
    }

    /** The certificate and its key, in PEM. */
    public record Pair(Path certificate, Path key) {

        /** The paths of both files, which need not exist yet. */
        public static Pair of(Home home) {
            return new Pair(home.secrets().resolve("server.crt"), home.secrets().resolve("server.key"));
        }
    }

    /** Empty until it has been created. */
    public Optional<Pair> files() {
        return Optional.of(new Pair(certificate, key)).filter(_ -> isComplete());
    }

    /** Creates it unless it exists. If that fails, PostgreSQL runs without TLS. */
    public void createIfMissing(ServerSettings settings) throws IOException {
        if (isComplete()) {
            return;
        }
        var unfinished = certificate.resolveSibling("server.crt.new");
        var words = List.of(
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:prime256v1",
                "-nodes",
                "-days",
                String.valueOf(DAYS),
                "-subj",
                "/CN=" + settings.instance(),
                "-addext",
                "subjectAltName=DNS:%s,IP:%s".formatted(settings.instance(), settings.address()),
                "-keyout",
                key.toString(),
                "-out",
                unfinished.toString());
        if (commands.run(words, OPENSSL_TIMEOUT) instanceof Result.Exited exited && exited.succeeded()) {
            ServerFiles.sync(key);
            ServerFiles.sync(unfinished);
            files.rename(unfinished, certificate);
        } else {
            LOG.warn("TLS is unavailable to clients: openssl did not create a certificate");
        }
    }

    /** A loss of power can have emptied what an earlier version wrote. */
    private boolean isComplete() {
        return certificate.toFile().length() > 0 && key.toFile().length() > 0;
    }
}
