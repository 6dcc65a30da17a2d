package io.matriarch.orchestrator.variable;

import io.matriarch.orchestrator.yaml.SecretReference;
import io.matriarch.orchestrator.yaml.SecretSource;
import io.matriarch.orchestrator.yaml.Yaml11Integer;
import io.matriarch.orchestrator.yaml.YamlNode.Kind;
import io.matriarch.orchestrator.yaml.YamlNode.Mapping;
import io.matriarch.orchestrator.yaml.YamlNode.Scalar;
import io.matriarch.orchestrator.yaml.YamlNode.Sequence;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads values with their expected types, by Ansible's rules. A value of another type is reported to the findings, and
 * read as empty.
 */
public final class TypedReader {

    private static final int MOST_ITEMS = 10_000;

    /** A long text costs as much as several entries. */
    private static final int CHARACTERS_PER_ENTRY = 64;

    private final Findings findings;
    private final Map<String, String> files;
    private final SecretSource secrets;
    private final HostAddresses addresses;

    /** @param files the files that were sent with the inventory, by name */
    public TypedReader(Findings findings, Map<String, String> files, SecretSource secrets, HostAddresses addresses) {
        this.addresses = addresses;
        this.secrets = secrets;
        this.findings = findings;
        this.files = files;
    }

    public HostAddresses addresses() {
        return addresses;
    }

    public Findings findings() {
        return findings;
    }

    /** An integer from {@code least} to {@code most}. A quoted integer is accepted with a notice. */
    public Optional<Long> integer(Value value, long least, long most, String rule) {
        var number = scalar(value, rule).flatMap(scalar -> number(value, scalar));
        if (number.filter(n -> n >= least && n <= most).isEmpty()) {
            return refuse(value, rule);
        }
        return number;
    }

    public Optional<Integer> port(Value value) {
        return integer(value, 1, 65_535, "a port must be an integer from 1 to 65535")
                .map(Math::toIntExact);
    }

    private Optional<Long> number(Value value, Scalar scalar) {
        return switch (scalar.kind()) {
            case INTEGER -> Yaml11Integer.parse(scalar.text());
            case STRING -> {
                var parsed = scalar.text().matches("-?(0|[1-9][0-9]{0,17})")
                        ? Optional.of(Long.parseLong(scalar.text()))
                        : Optional.<Long>empty();
                parsed.ifPresent(n -> findings.adjusted(value, "the string '%d' is treated as a number".formatted(n)));
                yield parsed;
            }
            case DECIMAL, BOOLEAN, NULL, TIMESTAMP, ENCRYPTED -> Optional.empty();
        };
    }

    /** True or false, also as one of the words that Ansible takes for them. */
    public Optional<Boolean> bool(Value value) {
        var rule = "must be true or false (or yes, no, on, off)";
        return scalar(value, rule)
                .flatMap(scalar -> switch (scalar.kind()) {
                    case BOOLEAN, STRING -> truth(scalar.text());
                    case INTEGER, DECIMAL, NULL, TIMESTAMP, ENCRYPTED -> Optional.empty();
                })
                .or(() -> refuse(value, rule));
    }

    public static Optional<Boolean> truth(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "y", "on" -> Optional.of(true);
            case "false", "no", "n", "off" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    /**
     * A string. Other YAML types are refused unless their text is unambiguous, which {@code password: 0123} and {@code
     * password: yes} are not.
     */
    public Optional<String> text(Value value, String rule) {
        var scalar = scalar(value, rule);
        if (scalar.isEmpty()) {
            return refuse(value, rule);
        }
        var text = scalar.get().text();
        return switch (scalar.get().kind()) {
            case STRING -> plain(value, text);
            case INTEGER -> text.matches("-?(0|[1-9][0-9]{0,17})") ? Optional.of(text) : refuse(value, QUOTE_IT);
            case DECIMAL, BOOLEAN, TIMESTAMP -> refuse(value, QUOTE_IT);
            case NULL -> refuse(value, rule);
            case ENCRYPTED ->
                refuse(
                        value,
                        "a !vault value is allowed only for a password or a key; other values are recorded in the journal");
        };
    }

    /** A password or key: text, or a {@link SecretReference}. */
    public Optional<String> secret(Value value, String rule) {
        if (!(value.node() instanceof Scalar scalar)) {
            return refuse(value, rule);
        }
        var reference = SecretReference.of(scalar);
        if (reference.isEmpty()) {
            return scalar.literal() ? withoutNul(value, scalar.text()) : text(value, rule);
        }
        try {
            return withoutNul(value, secrets.resolve(reference.get()).value());
        } catch (SecretSource.Unavailable unavailable) {
            return refuse(value, String.valueOf(unavailable.getMessage()));
        }
    }

    /** Empty, and no error, if the caller has not supplied it. */
    Optional<String> secretIfAvailable(Value value, SecretReference reference) {
        try {
            return withoutNul(value, secrets.resolve(reference).value());
        } catch (SecretSource.Unavailable unavailable) {
            return Optional.empty();
        }
    }

    private static final String QUOTE_IT = "YAML does not parse this value as a string; put it in quotes";

    private Optional<String> plain(Value value, String text) {
        if (text.contains("{{") || text.contains("{%")) {
            return refuse(
                    value,
                    "Jinja templates are not evaluated; use a literal value, or for a password a plain env or file lookup");
        }
        return withoutNul(value, text);
    }

    private Optional<String> withoutNul(Value value, String text) {
        findings.budget().read(text.length() / CHARACTERS_PER_ENTRY);
        return text.chars().anyMatch(c -> c == 0)
                ? refuse(value, "a string must not contain NUL characters")
                : Optional.of(text);
    }

    /** The contents of the named file. If it was not sent, {@code without} is added as a notice. */
    public Optional<String> file(Value value, String rule, String without) {
        var name = text(value, rule);
        var file = name.map(files::get);
        if (name.isPresent() && file.isEmpty()) {
            findings.adjusted(value, without);
        }
        return file;
    }

    /** Converts a string with {@code constructor}, and reports {@code rule} if that throws. */
    public <T> Optional<T> named(Value value, String rule, Function<String, T> constructor) {
        return text(value, rule).flatMap(text -> {
            try {
                return Optional.of(constructor.apply(text));
            } catch (IllegalArgumentException broken) {
                return refuse(value, rule);
            }
        });
    }

    /** The items of a list; an absent value is an empty list. */
    public List<Value> list(Value value, String rule) {
        if (isNull(value)) {
            return List.of();
        }
        if (!(value.node() instanceof Sequence sequence)) {
            refuse(value, rule);
            return List.of();
        }
        if (sequence.items().size() > MOST_ITEMS) {
            refuse(value, "a list may have at most %d items".formatted(MOST_ITEMS));
            return List.of();
        }
        findings.budget().read(sequence.items().size());
        var items = new ArrayList<Value>();
        for (var item : sequence.items()) {
            items.add(value.item(items.size(), item));
        }
        return List.copyOf(items);
    }

    /** A mapping; absent when there is none. */
    public Optional<Mapping> mapping(Value value, String rule) {
        return value.node() instanceof Mapping mapping && mapping.entries().size() > MOST_ITEMS
                ? refuse(value, "a mapping may have at most %d items".formatted(MOST_ITEMS))
                : mappingOfAnySize(value, rule);
    }

    /** For groups, hosts and variables, which have limits of their own. */
    Optional<Mapping> mappingOfAnySize(Value value, String rule) {
        if (isNull(value)) {
            return Optional.empty();
        }
        if (!(value.node() instanceof Mapping mapping)) {
            return refuse(value, rule);
        }
        findings.budget().read(mapping.entries().size());
        return Optional.of(mapping);
    }

    public static boolean isNull(Value value) {
        return value.node() instanceof Scalar scalar && scalar.kind() == Kind.NULL;
    }

    private Optional<Scalar> scalar(Value value, String rule) {
        return value.node() instanceof Scalar scalar ? Optional.of(scalar) : refuse(value, rule);
    }

    public <T> Optional<T> refuse(Value value, String rule) {
        findings.error(value, rule);
        return Optional.empty();
    }
}
