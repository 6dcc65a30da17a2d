package io.matriarch.orchestrator.variable;

import java.util.List;
import java.util.TreeMap;

/**
 * Validates the options after {@code ldap} in a line of pg_hba.conf, because a server does not start with an invalid
 * line. {@link LdapPassword} has already removed the password.
 *
 * @see <a href="https://www.postgresql.org/docs/15/auth-ldap.html">LDAP authentication</a>
 */
final class LdapOptions {

    /** Options of the simple bind mode. */
    private static final List<String> SIMPLE_BIND = List.of("ldapprefix", "ldapsuffix");

    /** Options of the search+bind mode. */
    private static final List<String> SEARCH_BIND =
            List.of("ldapbasedn", "ldapsearchattribute", "ldapsearchfilter", "ldapbinddn");

    /** The server, the base, and optionally the attribute, the scope and the filter (RFC 4516). */
    private static final String URL =
            "ldaps?://[\\w.-]+(:[0-9]{1,5})?/[^?%]+(\\?[\\w-]*(\\?(base|one|sub)?(\\?[^?%]+)?)?)?";

    private LdapOptions() {}

    /** Whether PostgreSQL accepts this combination. */
    static boolean areValid(List<String> options) {
        var values = new TreeMap<String, String>();
        for (var option : options) {
            var parts = option.split("=", 2);
            if (parts.length != 2 || values.put(parts[0], parts[1].replace("\"", "")) != null) {
                return false;
            }
        }
        var url = values.remove("ldapurl");
        if (url != null) {
            return url.matches(URL)
                    && !url.matches("[^?]*\\?[^?]+\\?[^?]*\\?.+") // an attribute and a filter
                    && List.of("ldapbinddn", "ldaptls").containsAll(values.keySet())
                    && values.getOrDefault("ldaptls", "0").matches("[01]");
        }
        var binds = values.keySet().stream().anyMatch(SIMPLE_BIND::contains);
        var searches = values.containsKey("ldapbasedn");
        var byBoth = values.containsKey("ldapsearchattribute") && values.containsKey("ldapsearchfilter");
        return values.containsKey("ldapserver")
                && binds != searches
                && !byBoth
                && values.entrySet().stream().allMatch(option -> isKnown(option.getKey(), option.getValue(), binds));
    }

    private static boolean isKnown(String name, String value, boolean binds) {
        return switch (name) {
            case "ldapserver" -> value.matches("[\\w.: -]+");
            case "ldapport" -> value.matches("[0-9]{1,5}");
            case "ldapscheme" -> value.matches("ldaps?");
            case "ldaptls" -> value.matches("[01]");
            default -> (binds ? SIMPLE_BIND : SEARCH_BIND).contains(name);
        };
    }
}
