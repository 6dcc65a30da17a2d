package io.matriarch.orchestrator.variable;

import io.matriarch.protocol.postgres.AccessRule.Line;
import io.matriarch.protocol.sidecar.HostLine;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses a literal line of pg_hba.conf. It accepts only what all supported versions accept, because a server does not
 * start with an invalid line.
 *
 * @see <a href="https://www.postgresql.org/docs/15/auth-pg-hba-conf.html">pg_hba.conf</a>
 */
public final class AccessLine {

    public static final String RULE =
            "a pg_hba.conf line must have a type, databases, users, a network (unless the type is local) and one"
                    + " of the methods trust, reject, scram-sha-256, md5, password, ident, peer, cert, pam, gss, ldap"
                    + " (an option's value with a comma, # or backslash needs double quotes)";

    private static final List<String> TYPES =
            List.of("local", "host", "hostssl", "hostnossl", "hostgssenc", "hostnogssenc");
    private static final List<String> SPECIAL_ADDRESSES = List.of("all", "samehost", "samenet");
    private static final Pattern WORD =
            Pattern.compile("[a-z]*=\"[^\"\\p{Cntrl}]*\"|\"[^\"\\p{Cntrl}]*\"(,\\S+)?|[^\\s\"]+");
    private static final Pattern NAMES =
            Pattern.compile("(\\+?(\"[^\"@\\p{Cntrl}]+\"|[\\w$.-]+))(,\\+?(\"[^\"@\\p{Cntrl}]+\"|[\\w$.-]+))*");

    /** Outside quotes a comma ends a value, # starts a comment, and a backslash at the end continues the line. */
    private static final Pattern OPTION = Pattern.compile("[a-z]+=(\"[^\"]*\"|[^\",#]*(?<!\\\\))");

    private AccessLine() {}

    public static Optional<Line> parse(String text) {
        var words = words(text.strip());
        if (words.size() < 4 || !TYPES.contains(words.getFirst())) {
            return Optional.empty();
        }
        var type = words.getFirst();
        var local = type.equals("local");
        var masked = !local && words.size() > 5 && isAddress(words.get(3)) && isAddress(words.get(4));
        var network = local ? Optional.<String>empty() : Optional.of(words.get(3) + (masked ? " " + words.get(4) : ""));
        var method = words.subList(Math.min(words.size(), local ? 3 : masked ? 5 : 4), words.size());
        var line = new Line(type, words.get(1), words.get(2), network, String.join(" ", method));
        return isValid(line, method) && (masked || network.stream().allMatch(AccessLine::isNetwork))
                ? Optional.of(line)
                : Optional.empty();
    }

    private static List<String> words(String text) {
        var words = new ArrayList<String>();
        var match = WORD.matcher(text);
        var end = 0;
        while (match.find() && text.substring(end, match.start()).isBlank()) {
            words.add(match.group());
            end = match.end();
        }
        return end == text.length() ? words : List.of();
    }

    /** Databases or users, separated by commas. */
    public static boolean areNames(String text) {
        return NAMES.matcher(text).matches();
    }

    private static boolean isValid(Line line, List<String> method) {
        return areNames(line.databases())
                && areNames(line.users())
                && !method.isEmpty()
                && isMethodOf(line.type(), method.getFirst())
                && (!method.getFirst().equals("ldap") || LdapOptions.areValid(method.subList(1, method.size())))
                && method.stream().skip(1).allMatch(option -> isOptionOf(line.type(), method.getFirst(), option));
    }

    private static boolean isMethodOf(String type, String method) {
        return switch (method) {
            case "trust", "reject", "scram-sha-256", "md5", "password", "ident", "pam", "ldap" -> true;
            case "gss" -> type.startsWith("host");
            case "peer" -> type.equals("local");
            case "cert" -> type.equals("hostssl");
            default -> false;
        };
    }

    private static boolean isOptionOf(String type, String method, String option) {
        return switch (option) {
            case "clientcert=verify-ca" -> type.equals("hostssl") && !method.equals("cert");
            case "clientcert=verify-full" -> type.equals("hostssl");
            case "include_realm=0", "include_realm=1" -> method.equals("gss");
            default ->
                (option.matches("map=[\\w-]+")
                                && Stream.of("ident", "peer", "cert", "gss").anyMatch(method::equals))
                        || (option.matches("pamservice=[\\w-]+") && method.equals("pam"))
                        || (option.matches("krb_realm=[\\w.-]+") && method.equals("gss"))
                        || (method.equals("ldap") && OPTION.matcher(option).matches());
        };
    }

    private static boolean isAddress(String text) {
        return text.matches("[0-9a-fA-F.:]+") && text.matches(".*[.:].*") && parses(text);
    }

    private static boolean parses(String address) {
        try {
            return !InetAddress.ofLiteral(address).getHostAddress().isEmpty();
        } catch (IllegalArgumentException noAddress) {
            return false;
        }
    }

    /** A CIDR address, a keyword such as {@code samenet}, or a host name. */
    static boolean isNetwork(String text) {
        var slash = text.indexOf('/');
        if (slash < 0) {
            return SPECIAL_ADDRESSES.contains(text)
                    || text.toLowerCase(Locale.ROOT).matches("\\.?[a-z0-9-]*[a-z][a-z0-9-]*(\\.[a-z0-9-]+)*");
        }
        var address = text.substring(0, slash);
        var prefix = text.substring(slash + 1);
        return isAddress(address)
                && prefix.matches("[0-9]{1,3}")
                && Integer.parseInt(prefix) <= (address.contains(":") ? 128 : 32);
    }

    /** Whether the address of a line is a host name, or a suffix such as {@code .example.com}. */
    public static boolean isHostName(String address) {
        return (address.startsWith(".") || HostLine.isName(address))
                && !SPECIAL_ADDRESSES.contains(address)
                && !address.equals(Line.MEMBERS);
    }

    /** The text in CIDR notation, if it is an address or a network. */
    public static Optional<String> network(String text) {
        var network = isAddress(text) ? text + (text.contains(":") ? "/128" : "/32") : text;
        return network.contains("/") && isNetwork(network) ? Optional.of(network) : Optional.empty();
    }
}
