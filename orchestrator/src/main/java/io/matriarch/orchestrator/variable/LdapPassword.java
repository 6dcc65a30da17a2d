package io.matriarch.orchestrator.variable;

import io.matriarch.orchestrator.yaml.YamlNode;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.LdapAccount;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Takes the password of the LDAP search account from its key, or out of the rules that have it as {@code ldapbindpasswd}. */
public final class LdapPassword {

    private static final String OPTION = "ldapbindpasswd=";
    private static final Pattern WORD = Pattern.compile("#.*+|(?:\"[^\"]*+\"|[^\\s\"])++");

    /** Older minor versions of PostgreSQL take no longer word than 255 bytes. */
    private static final int LONGEST_BYTES = 200;

    private static final String RULE = "the LDAP search account's password must be one line of 1 to 200 bytes";

    private final TypedReader reader;
    private final HostVariables primary;
    private final Optional<String> declared;

    /** Reads the key at once, for a client that only collects an inventory's secrets. */
    public LdapPassword(TypedReader reader, HostVariables primary) {
        this.reader = reader;
        this.primary = primary;
        this.declared = primary.get(LdapAccount.KEY)
                .filter(value -> !TypedReader.isNull(value))
                .flatMap(value -> reader.secret(value, RULE));
    }

    /** A line of pg_hba.conf without that option. */
    public static String without(String line) {
        return option(line)
                .map(word -> line.substring(0, word.start()) + line.substring(word.end()))
                .orElse(line);
    }

    private static Optional<MatchResult> option(String line) {
        return WORD.matcher(line)
                .results()
                .filter(word -> word.group().startsWith(OPTION))
                .findFirst();
    }

    /** Empty if no rule names an account. */
    public Optional<Secret> of(ClusterSpec spec, List<HostVariables> hosts) {
        var passwords = new LinkedHashSet<>(declared.stream().toList());
        hosts.stream()
                .flatMap(host ->
                        Stream.of("pg_default_hba_rules", "pg_hba_rules").flatMap(key -> host.get(key).stream()))
                .map(Value::node)
                .distinct()
                .flatMap(LdapPassword::inRules)
                .forEach(passwords::add);
        var isUsed = spec.instances().stream().anyMatch(one -> LdapAccount.isUsedIn(one.settingsIn(spec.settings())));
        var problem = problem(isUsed, List.copyOf(passwords));
        problem.ifPresent(rule -> reader.findings()
                .error(spec.name() + "." + LdapAccount.KEY, primary.where().line(), "", rule));
        return passwords.stream().findFirst().filter(_ -> isUsed).map(Secret::new);
    }

    private Optional<String> problem(boolean isUsed, List<String> passwords) {
        if (!isUsed) {
            return Optional.of("ldapbindpasswd needs ldapbinddn in the same rule")
                    .filter(_ -> passwords.size() > declared.stream().count());
        }
        if (passwords.size() != 1) {
            return Optional.of(
                    "the rules with ldapbinddn need one and the same password; declare it as %s, or as ldapbindpasswd"
                            .formatted(LdapAccount.KEY));
        }
        var password = passwords.getFirst();
        return Optional.of(RULE)
                .filter(_ -> password.isEmpty()
                        || password.getBytes(StandardCharsets.UTF_8).length > LONGEST_BYTES
                        || password.chars().anyMatch(Character::isISOControl));
    }

    private static Stream<String> inRules(YamlNode rules) {
        return items(rules)
                .flatMap(rule -> rule instanceof YamlNode.Mapping fields
                        ? Stream.ofNullable(fields.entries().get("rules"))
                        : Stream.empty())
                .flatMap(LdapPassword::items)
                .flatMap(line -> line instanceof YamlNode.Scalar text ? option(text.text()).stream() : Stream.empty())
                .map(word -> unquoted(word.group().substring(OPTION.length())));
    }

    private static Stream<YamlNode> items(YamlNode list) {
        return list instanceof YamlNode.Sequence sequence ? sequence.items().stream() : Stream.empty();
    }

    private static String unquoted(String value) {
        return value.length() > 1 && value.startsWith("\"") && value.endsWith("\"")
                ? value.substring(1, value.length() - 1).replace("\"\"", "\"")
                : value;
    }
}
