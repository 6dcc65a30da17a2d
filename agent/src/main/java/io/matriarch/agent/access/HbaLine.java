package io.matriarch.agent.access;

import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/**
 * One line of pg_hba.conf, and the logins that it matches. An adopted file can take names or lines from other files.
 * Those are not read: such a line matches no role if it admits, and every role if it restricts.
 *
 * @param databases as they are written, with their quotes
 * @param users the same
 * @param address empty for the unix socket
 * @param method without its options; {@code cert} for any method that also demands a client certificate
 * @see <a href="https://www.postgresql.org/docs/18/auth-pg-hba-conf.html">pg_hba.conf</a>
 */
public record HbaLine(
        String type,
        List<String> databases,
        List<String> users,
        String address,
        Optional<Network> network,
        String method) {

    static final String REJECT = "reject";
    static final String TRUST = "trust";
    static final String SCRAM = "scram-sha-256";

    private static final String ALL = "all";
    private static final String TOKEN = "(?:\"[^\"]*+\"|[^\\s\",#])++";
    private static final Pattern NAME = Pattern.compile(TOKEN);
    private static final Pattern FIELD = Pattern.compile("#.*+|" + TOKEN + "(?:,\\s*+" + TOKEN + ")*+");

    /** What Java's regular expressions take in another sense than PostgreSQL's: classes, options, and most escapes. */
    private static final Pattern READ_OTHERWISE = Pattern.compile("\\[[:.=]|\\(\\?(?!:)|^/\\*|&&|\\\\[^dsw\\W]");

    /** A client's address, with the host names that are known to stand for it. */
    public record Client(InetAddress address, List<String> names, boolean isMember, boolean isOwnHost) {

        public static Client outside(InetAddress address) {
            return new Client(address, List.of(), false, false);
        }
    }

    public static List<HbaLine> parse(String file) {
        return file.replaceAll("\\\\\\r?\\n", "")
                .lines()
                .map(line -> words(FIELD, line).stream()
                        .filter(field -> !field.startsWith("#"))
                        .toList())
                .flatMap(fields -> of(fields).stream())
                .toList();
    }

    private static Optional<HbaLine> of(List<String> fields) {
        if (!fields.isEmpty() && fields.getFirst().startsWith("include")) {
            return Optional.of(
                    new HbaLine("host", List.of(ALL), List.of("@" + fields.getLast()), ALL, Optional.empty(), REJECT));
        }
        var isLocal = !fields.isEmpty() && fields.getFirst().equals("local");
        if (fields.size() < (isLocal ? 4 : 5)) {
            return Optional.empty();
        }
        var hasMask = !isLocal && fields.size() > 5 && fields.get(4).matches("[0-9.]+|[0-9a-fA-F]*:.*");
        var methodAt = isLocal ? 3 : hasMask ? 5 : 4;
        var address = String.join(" ", fields.subList(3, methodAt)).replace("\"", "");
        var method = fields.get(methodAt).replace("\"", "");
        var needsCertificate =
                !method.equals(REJECT) && fields.stream().skip(methodAt).anyMatch(word -> word.contains("clientcert="));
        return Optional.of(new HbaLine(
                fields.getFirst(),
                words(NAME, fields.get(1)),
                words(NAME, fields.get(2)),
                address,
                Network.parse(address),
                needsCertificate ? "cert" : method));
    }

    private static List<String> words(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(MatchResult::group).toList();
    }

    boolean isLocal() {
        return type.equals("local");
    }

    /** Whether the role's own password is enough, which is all that a client can prove through PgBouncer. */
    boolean admitsPassword() {
        return method.equals(SCRAM) || method.equals("md5") || method.equals("password") || method.equals(TRUST);
    }

    /** Whether it names a file, or has a regular expression that Java would read in another sense. */
    boolean hasUnknownNames() {
        return Stream.concat(databases.stream(), users.stream()).anyMatch(HbaLine::isUnknown);
    }

    private static boolean isUnknown(String token) {
        var text = unquoted(token);
        return token.startsWith("@")
                || (text.startsWith("/") && READ_OTHERWISE.matcher(text).find());
    }

    public boolean matches(PooledRole role) {
        return users.stream()
                .anyMatch(token -> token.startsWith("+")
                        ? role.isMemberOf(unquoted(token.substring(1)))
                        : matchesName(token, role.name()));
    }

    public boolean matches(PooledRole role, String database) {
        return databases.stream().anyMatch(token -> switch (token) {
            case "sameuser" -> !database.isEmpty() && database.equals(role.name());
            case "samerole", "samegroup" -> role.isMemberOf(database);
            case "replication" -> false;
            default -> matchesName(token, database);
        });
    }

    private boolean matchesName(String token, String name) {
        if (token.equals(ALL) || isUnknown(token)) {
            return token.equals(ALL) || !admitsPassword();
        }
        var text = unquoted(token);
        try {
            return text.startsWith("/")
                    ? Pattern.compile(text.substring(1)).matcher(name).find()
                    : text.equals(name);
        } catch (PatternSyntaxException onlyPostgresKnowsIt) {
            return !admitsPassword();
        }
    }

    /** The databases that it can tell from all others for this role. */
    Stream<String> namedDatabases(PooledRole role, List<String> pooled) {
        return databases.stream().flatMap(token -> switch (token) {
            case ALL, "replication" -> Stream.<String>empty();
            case "sameuser", "samerole", "samegroup" -> Stream.concat(Stream.of(role.name()), role.groups().stream());
            default -> unquoted(token).startsWith("/") ? pooled.stream() : Stream.of(unquoted(token));
        });
    }

    /** A role for each of its names and groups, which is in no other group. */
    Stream<PooledRole> namedRoles() {
        return users.stream()
                .filter(token -> !token.equals(ALL) && !token.startsWith("@"))
                .map(token -> token.startsWith("+")
                        ? PooledRole.memberOf(unquoted(token.substring(1)))
                        : PooledRole.named(unquoted(token)));
    }

    boolean matchesTransport(boolean tls) {
        return switch (type) {
            case "host", "hostnogssenc" -> true;
            case "hostssl" -> tls;
            case "hostnossl" -> !tls;
            default -> false;
        };
    }

    boolean matches(Client client) {
        return network.map(known -> known.contains(client.address())).orElseGet(() -> switch (address) {
            case ALL -> true;
            case "samehost" -> client.isOwnHost();
            case "samenet" -> client.isMember();
            default ->
                client.names().stream()
                        .anyMatch(name -> address.startsWith(".")
                                ? name.endsWith(address.toLowerCase(Locale.ROOT))
                                : name.equalsIgnoreCase(address));
        });
    }

    /** Of the family of that client's address. */
    boolean isForEveryAddress(Client client) {
        return (address.equals(ALL) || network.filter(Network::isEverything).isPresent()) && matches(client);
    }

    private static String unquoted(String token) {
        return token.startsWith("\"") && token.endsWith("\"")
                ? token.substring(1, token.length() - 1).replace("\"\"", "\"")
                : token.replace("\"", "");
    }
}
