package io.matriarch.protocol.logical;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.postgres.SslMode;
import io.matriarch.protocol.value.Require;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * A database to read from, without its password.
 *
 * @param rootCertificate a file on the members' hosts
 */
public record LinkSource(
        String host,
        int port,
        String database,
        String user,
        SslMode sslMode,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> rootCertificate) {

    private static final Pattern URL = Pattern.compile(
            "postgres(?:ql)?://(?<user>[^:@/?]+)@(?<host>\\w[\\w.-]*|\\[[0-9A-Fa-f:.]+])(?::(?<port>\\d{1,5}))?/(?<database>[^/?]+)(?:\\?(?<query>.*))?");
    private static final Pattern PASSWORD = Pattern.compile("(?is).*(://[^/]*:.*@|password *=).*");

    /** @throws IllegalArgumentException with the rule that it breaks, and none of its text */
    public static LinkSource parse(String url) {
        Require.that(url.length() <= 2_000, "the URL is longer than 2000 characters");
        Require.that(
                !PASSWORD.matcher(url).matches(),
                "the URL must not contain a password; give it in PGPASSWORD or --password-file");
        var parts = URL.matcher(url);
        Require.that(parts.matches(), "expected postgresql://USER@HOST[:PORT]/DATABASE[?sslmode=MODE]");
        var options = new TreeMap<String, String>();
        Optional.ofNullable(parts.group("query")).stream()
                .flatMap(Pattern.compile("&")::splitAsStream)
                .filter(pair -> !pair.isEmpty())
                .map(pair -> pair.split("=", 2))
                .forEach(pair -> options.put(pair[0], pair.length == 2 ? decoded(pair[1], 1_000) : ""));
        var mode = SslMode.of(options.getOrDefault("sslmode", "prefer"))
                .orElseThrow(() -> new IllegalArgumentException(
                        "sslmode must be disable, prefer, require, verify-ca or verify-full"));
        var roots = Optional.ofNullable(options.get("sslrootcert"));
        Require.that(
                List.of("sslmode", "sslrootcert").containsAll(options.keySet()),
                "the URL may have only the parameters sslmode and sslrootcert");
        Require.that(
                mode.verifies() ? roots.orElse("").startsWith("/") : roots.isEmpty(),
                "sslmode verify-ca or verify-full goes with sslrootcert, an absolute path on the members' hosts");
        var port = Integer.parseInt(Objects.requireNonNullElse(parts.group("port"), "5432"));
        Require.that(port >= 1 && port <= 65_535, "the port must be from 1 to 65535");
        return new LinkSource(
                parts.group("host").replaceAll("[\\[\\]]", ""),
                port,
                decoded(parts.group("database"), 63),
                decoded(parts.group("user"), 63),
                mode,
                roots);
    }

    private static String decoded(String text, int mostBytes) {
        Require.that(
                !text.matches(".*%(?![0-9A-Fa-f]{2}).*"), "a percent sign in the URL must be written as %s", "%25");
        var value = URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        Require.that(!value.contains("\uFFFD"), "the percent escapes in the URL must be UTF-8");
        Require.that(
                value.getBytes(StandardCharsets.UTF_8).length <= mostBytes && value.matches("\\P{Cc}*"),
                "a name in the URL has a control character, or more than %s bytes",
                mostBytes);
        return value;
    }

    public LinkSource in(String other) {
        return new LinkSource(host, port, other, user, sslMode, rootCertificate);
    }

    public LinkSource as(String other) {
        return new LinkSource(host, port, database, other, sslMode, rootCertificate);
    }

    /** Host and port, as in a URL. */
    public String server() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
