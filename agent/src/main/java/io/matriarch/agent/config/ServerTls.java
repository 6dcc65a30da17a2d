package io.matriarch.agent.config;

import io.matriarch.agent.config.Configuration.StartAs;
import io.matriarch.agent.postgres.MemberSettings;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.TlsConfig.Mode;
import io.matriarch.protocol.member.TlsConfig.Offer;
import io.matriarch.protocol.postgres.SslMode;
import io.matriarch.protocol.report.TlsReport;
import io.matriarch.protocol.spec.NamedSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a server's {@code TlsConfig} means for its files, its parameters and its connections to other servers.
 *
 * @param secrets the directory of the files
 */
public record ServerTls(ServerSettings settings, Path secrets) {

    /** Certificate and key are one file, so that a reload never finds the new one of them with the old other. */
    private static final String IDENTITY = "instance.pem";

    private static final String MARK = "matriarch.tls";

    /** An SQL expression for {@link #report}. It shows the values in force, including those of ALTER SYSTEM. */
    public static final String LOADED = """
            concat_ws(' ', current_setting('%s', true), current_setting('ssl'),
                      (current_setting('ssl_cert_file') LIKE '%%/secrets/%s')::text)""".formatted(MARK, IDENTITY);

    /** How to connect to one server. */
    public record Client(SslMode mode, Optional<Path> rootCertificate) {
        public static final Client PLAIN = new Client(SslMode.DISABLE, Optional.empty());
    }

    private Path identity() {
        return secrets.resolve(IDENTITY);
    }

    private Path roots() {
        return secrets.resolve("root.crt");
    }

    public void write(ServerFiles files) throws IOException {
        if (settings.tls().isPresent()) {
            var tls = settings.tls().get();
            files.updateWithoutSync(roots(), tls.trustedPem());
            files.updateWithoutSync(
                    identity(),
                    tls.certificate().chainPem() + tls.certificate().keyPem().value());
        }
    }

    /** To be called when postgresql.conf no longer names it. */
    public void deleteUnusedKey() throws IOException {
        if (settings.tls().isEmpty()) {
            Files.deleteIfExists(identity());
        }
    }

    /** The parameters that serve the certificate; the user's own take precedence. */
    Map<String, String> defaults() {
        var values = new TreeMap<String, String>();
        if (settings.tls().filter(tls -> tls.mode() != Mode.OFF).isPresent()) {
            values.put("ssl", "on");
            values.put("ssl_cert_file", identity().toString());
            values.put("ssl_key_file", identity().toString());
        }
        return values;
    }

    /** The parameter by which a server tells which configuration it has loaded. */
    Map<String, String> mark() {
        var values = new TreeMap<String, String>();
        settings.tls()
                .ifPresent(tls -> values.put(
                        MARK,
                        "%s %s %s %s"
                                .formatted(
                                        tls.mode(),
                                        settings.cluster().usesHttps(),
                                        tls.trust(),
                                        tls.certificate().issuer())));
        return values;
    }

    /** @param loaded the value of {@link #LOADED} */
    public static TlsReport report(String loaded) {
        var words = loaded.split(" ", -1);
        if (words.length != 6) {
            return TlsReport.NONE;
        }
        var serving = words[5].equals("true") ? Offer.ISSUED : Offer.OWN;
        var offer = words[4].equals("on") ? serving : Offer.NONE;
        return new TlsReport(
                words[0].equals(Mode.OFF.name()) ? Offer.PENDING : offer,
                words[0].equals(Mode.REQUIRED.name()),
                words[1].equals("true"),
                words[2],
                words[3]);
    }

    /** Whether TLS is being turned on, and this server or its upstream has yet to confirm that. */
    boolean isChanging(StartAs role) {
        return settings.tls()
                .filter(tls -> tls.mode() == Mode.REQUIRED)
                .filter(tls -> tls.offerOf(settings.instance()) == Offer.PENDING
                        || (role instanceof StartAs.Standby(var upstream, var _)
                                && MemberSettings.isMember(settings, upstream)
                                && tls.offerOf(InstanceId.parse(upstream.instance())) == Offer.PENDING))
                .isPresent();
    }

    public Client towards(Upstream server) {
        if (MemberSettings.isMember(settings, server)) {
            var member = InstanceId.parse(server.instance());
            var issued = settings.tls().map(tls -> tls.towards(member)).orElse(SslMode.DISABLE);
            var ownRoots = settings.cluster()
                    .value(NamedSetting.REPLICATION_SSLROOTCERT)
                    .map(Path::of)
                    .orElseGet(this::roots);
            return settings.cluster()
                    .value(NamedSetting.REPLICATION_SSLMODE)
                    .filter(_ -> !issued.verifies())
                    .map(declared -> client(declared, ownRoots))
                    .orElseGet(() -> client(issued, roots()));
        }
        var cluster = settings.cluster();
        return client(
                cluster.value(NamedSetting.UPSTREAM_SSLMODE).orElseThrow(),
                cluster.value(NamedSetting.UPSTREAM_SSLROOTCERT).map(Path::of).orElseGet(this::roots));
    }

    /**
     * The same for libpq. It would take files from {@code ~/.postgresql}, which may be another CA's or unreadable, so it is given a path
     * that does not exist. Only an upstream with the default {@code sslmode} may depend on those files.
     */
    String conninfo(Upstream server) {
        var client = towards(server);
        var mode = "sslmode=" + client.mode().word();
        if (client.mode() == SslMode.DISABLE
                || (client.mode() == SslMode.PREFER && !MemberSettings.isMember(settings, server))) {
            return mode;
        }
        var none = secrets.resolve("none");
        return "%s sslrootcert=%s sslcert=%s sslcrl=%s"
                .formatted(mode, quoted(client.rootCertificate().orElse(none)), quoted(none), quoted(none));
    }

    private static String quoted(Path file) {
        return Quoting.connectionValue(file.toString());
    }

    /** Given a root certificate, libpq verifies the issuer in every mode. */
    private static Client client(SslMode mode, Path roots) {
        return new Client(mode, Optional.of(roots).filter(_ -> mode.verifies()));
    }
}
