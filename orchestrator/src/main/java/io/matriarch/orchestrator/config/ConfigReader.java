package io.matriarch.orchestrator.config;

import com.typesafe.config.ConfigFactory;
import io.matriarch.etcd.pem.PrivateKeys;
import io.matriarch.orchestrator.access.AccountToken;
import io.matriarch.orchestrator.access.TokenFile;
import io.matriarch.orchestrator.config.MatriarchConfig.Cluster;
import io.matriarch.orchestrator.config.MatriarchConfig.Dns;
import io.matriarch.orchestrator.config.MatriarchConfig.Etcd;
import io.matriarch.orchestrator.config.MatriarchConfig.Http;
import io.matriarch.orchestrator.config.MatriarchConfig.Journal;
import io.matriarch.orchestrator.config.MatriarchConfig.Monitoring;
import io.matriarch.orchestrator.config.MatriarchConfig.Node;
import io.matriarch.orchestrator.config.MatriarchConfig.Postgres;
import io.matriarch.orchestrator.config.MatriarchConfig.Ssh;
import io.matriarch.orchestrator.tls.TlsSettings;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.value.Require;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Reads and validates each key of {@code reference.conf}, and checks the rules that span several keys. */
final class ConfigReader {

    static final String TOKEN_VARIABLE = "MATRIARCH_TOKEN";

    private static final String TOKEN_SHAPE = "[\\x21-\\x7E]{1,512}";
    private static final String TOKEN_RULE = "1 to 512 printable characters without spaces";
    private static final String NODE_PATH_RULE =
            "an absolute path on the database hosts, with only letters, digits and . _ -, and without ..";

    private static final String CERTIFICATES_RULE = "a PEM file with certificates";
    private static final String KEY_RULE = "a PEM file with an unencrypted private key";

    private final SettingReader settings;
    private final Map<String, String> environment;

    ConfigReader(SettingReader settings, Map<String, String> environment) {
        this.settings = settings;
        this.environment = environment;
    }

    MatriarchConfig read() {
        var data = settings.required("data-directory", "a path", this::path);
        var config = new MatriarchConfig(
                data,
                http(data),
                journal(),
                etcd(),
                ssh(),
                new Node(
                        settings.required("node.base-directory", NODE_PATH_RULE, this::nodePath),
                        settings.optional("node.java-home", NODE_PATH_RULE, this::nodePath)),
                new Postgres(settings.optional("postgres.bin-directory", NODE_PATH_RULE, this::nodePath)),
                new Monitoring(settings.optional("monitoring.targets-directory", "a path", this::path)
                        .orElse(data.resolve("targets"))),
                new Dns(settings.optional("dns.hosts-directory", "a path", this::path)
                        .orElse(data.resolve("hosts"))),
                new Cluster(
                        settings.required("cluster.listen", Listen.RULE, Listen::parse),
                        settings.list(
                                "cluster.seeds", "a list of host:port addresses, such as host:25520", Listen::parse),
                        settings.required(
                                "cluster.etcd-namespace",
                                "a key prefix that starts with a slash, such as /pg/",
                                text -> SettingReader.matching(text, "/[\\x21-\\x7E]{0,255}"))),
                tls(),
                new WebhookReader(settings).read());
        requireTokenUnlessLoopback(config);
        requireSharedJournal(config);
        return config;
    }

    private Http http(Path data) {
        var listen = settings.required("http.listen", Listen.RULE, Listen::parse);
        var token = settings.secret("http.token", TOKEN_RULE, TOKEN_SHAPE).or(this::tokenOfEnvironment);
        var needsOwn = flag("http.require-token") && token.isEmpty() && listen.isLoopback();
        var tokenFile = settings.optional("http.token-file", "a path", this::path)
                .or(() -> needsOwn ? Optional.of(ownTokenFile(listen, data)) : Optional.empty());
        return new Http(
                listen,
                token.or(() -> tokenFile.flatMap(ConfigReader::tokenIn)),
                tokenFile,
                flag("http.tls"),
                settings.list(
                        "http.names",
                        "a list of DNS names or IP addresses",
                        text -> SettingReader.matching(text, "[A-Za-z0-9.:-]{1,253}")));
    }

    private boolean flag(String key) {
        return settings.required(
                key,
                "true or false",
                text -> SettingReader.matching(text, "true|on|yes|false|off|no").matches("true|on|yes"));
    }

    private Path ownTokenFile(Listen listen, Path data) {
        return AccountToken.file(
                        name -> Optional.ofNullable(environment.get(name)).filter(text -> !text.isEmpty()),
                        listen.port())
                .orElse(data.resolve("admin.token"));
    }

    /** An unreadable file is no error here: only the server needs the token, and it reports the cause. */
    private static Optional<Secret> tokenIn(Path file) {
        try {
            return Optional.of(new TokenFile(file).read());
        } catch (IOException unusable) {
            return Optional.empty();
        }
    }

    private Optional<Secret> tokenOfEnvironment() {
        var token = Optional.ofNullable(environment.get(TOKEN_VARIABLE)).filter(text -> !text.isEmpty());
        if (token.filter(text -> !text.matches(TOKEN_SHAPE)).isPresent()) {
            settings.refuse("http.token", "%s in the environment: expected %s".formatted(TOKEN_VARIABLE, TOKEN_RULE));
        }
        return token.map(Secret::new);
    }

    private Journal journal() {
        return new Journal(
                settings.required(
                        "journal.url",
                        "jdbc:h2:... or jdbc:postgresql://..., without a password (use journal.password)",
                        this::journalUrl),
                settings.optional("journal.user", "a name", text -> SettingReader.matching(text, ".{1,256}")),
                settings.secret("journal.password", "text", "(?s).{0,1024}"),
                settings.optional("journal.key-file", "a path", this::path));
    }

    private String journalUrl(String text) {
        if (text.toLowerCase(Locale.ROOT).contains("password=")) {
            throw new IllegalArgumentException("a password in the URL");
        }
        return SettingReader.matching(text, "jdbc:(h2|postgresql):[^\\s]{1,1024}");
    }

    private Etcd etcd() {
        var endpoints =
                settings.list("etcd.endpoints", "a list of URLs such as http://10.10.10.2:2379", this::endpoint);
        var authorities = settings.optional("etcd.ca-file", CERTIFICATES_RULE, this::certificates);
        var certificate = settings.optional("etcd.certificate-file", CERTIFICATES_RULE, this::certificates);
        var key = settings.optional("etcd.key-file", KEY_RULE, this::privateKey);
        var user = settings.optional("etcd.user", "a name", text -> SettingReader.matching(text, ".{1,256}"));
        var password = settings.secret("etcd.password", "text", "(?s).{1,1024}");
        requireBothOrNeither("etcd.certificate-file", "etcd.key-file");
        requireBothOrNeither("etcd.user", "etcd.password");
        if ((authorities.isPresent() || certificate.isPresent())
                && endpoints.stream().anyMatch(url -> url.startsWith("http:"))) {
            settings.refuse("etcd.endpoints", "all endpoints must be https:// when ca-file or certificate-file is set");
        }
        return new Etcd(
                endpoints,
                authorities,
                certificate.flatMap(own -> key.map(secret -> new Etcd.Identity(own, secret))),
                user.flatMap(name -> password.map(secret -> new EtcdAccess.Login(name, secret))));
    }

    private TlsSettings tls() {
        var certificate = settings.optional("tls.ca-certificate-file", CERTIFICATES_RULE, this::certificates);
        var key = settings.optional("tls.ca-key-file", KEY_RULE, this::privateKey);
        requireBothOrNeither("tls.ca-certificate-file", "tls.ca-key-file");
        return new TlsSettings(
                certificate.flatMap(own -> key.map(secret -> new TlsSettings.OwnCa(own, secret))),
                settings.optional("tls.trusted-file", CERTIFICATES_RULE, this::certificates),
                settings.required("tls.validity", "a duration from 1m to 3650d, such as 90d", this::validity));
    }

    private Duration validity(String text) {
        var validity = ConfigFactory.parseMap(Map.of("validity", SettingReader.matching(text, "[0-9]{1,9} ?[smhd]")))
                .getDuration("validity");
        Require.that(validity.toMinutes() >= 1 && validity.toDays() <= 3650, "out of range");
        return validity;
    }

    private Path certificates(String text) {
        var file = readableFile(text);
        try (var pem = Files.newInputStream(file)) {
            if (CertificateFactory.getInstance("X.509")
                    .generateCertificates(pem)
                    .isEmpty()) {
                throw new IllegalArgumentException("empty");
            }
            return file;
        } catch (IOException | CertificateException none) {
            throw new IllegalArgumentException("no certificate", none);
        }
    }

    /** Errors never quote the key file. */
    private Path privateKey(String text) {
        var file = readableFile(text);
        try {
            PrivateKeys.read(new Secret(Files.readString(file)));
            return file;
        } catch (IOException unreadable) {
            throw new IllegalArgumentException("no text", unreadable);
        }
    }

    /** Reports an error if only one of two keys that require each other is set. */
    private void requireBothOrNeither(String one, String other) {
        if (settings.isGiven(one) != settings.isGiven(other)) {
            var alone = settings.isGiven(one);
            settings.refuse(alone ? one : other, "requires %s".formatted(alone ? other : one));
        }
    }

    private String endpoint(String text) {
        var uri = URI.create(text);
        var isUrl = uri.getHost() != null
                && uri.getUserInfo() == null
                && uri.getPort() > 0
                && uri.getPort() <= 65_535
                && (uri.getPath().isEmpty() || uri.getPath().equals("/"));
        if (!isUrl) {
            throw new IllegalArgumentException("not host and port");
        }
        return SettingReader.matching(text, "https?://.*");
    }

    private Ssh ssh() {
        return new Ssh(
                settings.required(
                        "ssh.user", "an OS user name", text -> SettingReader.matching(text, "[a-z_][a-z0-9_-]{0,31}")),
                settings.required("ssh.port", "a port from 1 to 65535", text -> SettingReader.integer(text, 1, 65_535)),
                settings.optional("ssh.identity-file", "a readable private key file", this::readableFile),
                knownHosts(),
                settings.secret("ssh.identity-passphrase", "text", "(?s).{1,1024}"),
                settings.optional("ssh.agent-socket", "the path of an ssh-agent socket", this::path)
                        .or(() -> Optional.ofNullable(environment.get("SSH_AUTH_SOCK"))
                                .filter(text -> !text.isEmpty())
                                .map(Path::of)),
                settings.optional(
                        "ssh.jump-host", "[user@]host[:port], such as admin@bastion.example.org", this::jumpHost));
    }

    private Ssh.JumpHost jumpHost(String text) {
        var at = text.lastIndexOf('@');
        var address = text.substring(at + 1);
        return new Ssh.JumpHost(
                at < 0
                        ? Optional.empty()
                        : Optional.of(SettingReader.matching(text.substring(0, at), "[A-Za-z_][\\w.@-]{0,63}")),
                Listen.parse(address.matches(".*:[0-9]+") ? address : address + ":22"));
    }

    /** The default file may be missing; a configured one must be readable. */
    private Path knownHosts() {
        var key = "ssh.known-hosts";
        return settings.optional(
                        key, "a readable known_hosts file", settings.isGiven(key) ? this::readableFile : this::path)
                .orElse(Path.of(""));
    }

    private Path readableFile(String text) {
        var file = path(text);
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new IllegalArgumentException("not readable");
        }
        return file;
    }

    /** Expands {@code ~/} to the home directory. Throws an IllegalArgumentException for an invalid path. */
    private Path path(String text) {
        return Path.of(
                text.startsWith("~/")
                        ? System.getProperty("user.home") + text.substring(1)
                        : SettingReader.matching(text, "[^\\x00]{1,4096}"));
    }

    private String nodePath(String text) {
        var path = SettingReader.matching(text, "(/[A-Za-z0-9._-]+)+/?");
        if (path.contains("/../") || path.endsWith("/..")) {
            throw new IllegalArgumentException("upwards");
        }
        return path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    }

    private void requireTokenUnlessLoopback(MatriarchConfig config) {
        if (!config.http().listen().isLoopback() && !config.http().requiresToken()) {
            settings.refuse(
                    "http.listen",
                    "a non-loopback address requires http.token (or %s in the environment)".formatted(TOKEN_VARIABLE));
        }
    }

    private void requireSharedJournal(MatriarchConfig config) {
        var others = config.cluster().seeds().stream()
                .anyMatch(seed -> !seed.equals(config.cluster().listen()));
        if (others && config.journal().url().startsWith("jdbc:h2:")) {
            settings.refuse(
                    "journal.url",
                    "several orchestrators (cluster.seeds) require a shared journal: jdbc:postgresql://...");
        }
    }
}
