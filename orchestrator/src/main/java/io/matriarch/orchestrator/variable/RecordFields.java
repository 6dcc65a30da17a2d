package io.matriarch.orchestrator.variable;

import io.matriarch.core.text.SpellingSuggestion;
import io.matriarch.orchestrator.variable.InventoryNotice.Kind;
import io.matriarch.orchestrator.yaml.YamlNode;
import io.matriarch.orchestrator.yaml.YamlNode.Mapping;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/** The fields of one user, database or similar mapping. As in Pigsty, a null field counts as absent. */
public final class RecordFields {

    private final TypedReader reader;
    private final Value value;
    private final Mapping mapping;

    private RecordFields(TypedReader reader, Value value, Mapping mapping) {
        this.reader = reader;
        this.value = value;
        this.mapping = mapping;
    }

    /**
     * Opens a record.
     *
     * @param list the key that contains it, such as {@code pg_users}, for notices on ignored fields
     */
    public static Optional<RecordFields> of(
            TypedReader reader, Value value, String list, List<String> supported, List<String> unsupported) {
        var rule = "each item of %s must be a mapping with a name".formatted(list);
        if (!(value.node() instanceof Mapping mapping)) {
            return reader.refuse(value, rule);
        }
        if (!mapping.entries().containsKey("name")) {
            return reader.refuse(value, rule);
        }
        return Optional.of(open(reader, value, mapping, list, supported, unsupported));
    }

    /** Opens a record that needs no field {@code name}. */
    public static Optional<RecordFields> ofNamed(
            TypedReader reader, Value value, String list, List<String> supported, List<String> unsupported) {
        return value.node() instanceof Mapping mapping
                ? Optional.of(open(reader, value, mapping, list, supported, unsupported))
                : reader.refuse(value, "each item of %s must be a mapping".formatted(list));
    }

    /** Opens options of pgBackRest, whose names may have its hyphens in place of underscores. */
    public static Optional<RecordFields> ofOptions(
            TypedReader reader, Value value, String list, List<String> supported) {
        if (!(value.node() instanceof Mapping mapping)) {
            return reader.refuse(value, "each item of %s must be a mapping".formatted(list));
        }
        var entries = new LinkedHashMap<String, YamlNode>();
        mapping.entries().forEach((name, node) -> {
            if (entries.put(name.replace('-', '_'), node) != null) {
                reader.refuse(value, "an option is given twice, with hyphens and with underscores");
            }
        });
        return Optional.of(open(reader, value, new Mapping(entries, mapping.line()), list, supported, List.of()));
    }

    private static RecordFields open(
            TypedReader reader,
            Value value,
            Mapping mapping,
            String list,
            List<String> supported,
            List<String> unsupported) {
        mapping.entries().forEach((field, node) -> {
            var key = list + "[]." + field;
            var at = value.field(field, node);
            if (unsupported.contains(field)) {
                reader.findings()
                        .key(
                                Kind.NOT_ACTED_ON_YET,
                                key,
                                at,
                                () -> key + " is not supported in this version and is ignored");
            } else if (!supported.contains(field)) {
                var known =
                        Stream.concat(supported.stream(), unsupported.stream()).toList();
                reader.findings().unknown(key, at, () -> SpellingSuggestion.of(field.toLowerCase(Locale.ROOT), known));
            }
        });
        return new RecordFields(reader, value, mapping);
    }

    /** Opens a record that has no name. */
    public static Optional<RecordFields> ofMapping(
            TypedReader reader, Value value, String list, List<String> supported) {
        if (!(value.node() instanceof Mapping mapping)) {
            return reader.refuse(value, "each item of %s must be a mapping".formatted(list));
        }
        mapping.entries().forEach((field, node) -> {
            if (!supported.contains(field)) {
                reader.refuse(
                        value.field(field, node),
                        "a rule has no field %s%s".formatted(field, SpellingSuggestion.question(field, supported)));
            }
        });
        return Optional.of(new RecordFields(reader, value, mapping));
    }

    public Value value() {
        return value;
    }

    public Optional<Value> get(String field) {
        return mapping.get(field).map(node -> value.field(field, node)).filter(at -> !TypedReader.isNull(at));
    }

    /** Like {@link #get}, but empty text also counts as absent. */
    public Optional<Value> given(String field) {
        return get(field).filter(at -> at.text().filter(String::isEmpty).isEmpty());
    }

    public boolean flag(String field, boolean otherwise) {
        return get(field).flatMap(reader::bool).orElse(otherwise);
    }

    public Optional<String> text(String field) {
        return get(field).flatMap(at -> reader.text(at, field + " must be a string"));
    }

    /** An unquoted SQL word, such as an encoding or a locale. */
    public Optional<String> word(String field) {
        var rule = field + " must contain only letters, digits and . _ @ -";
        return given(field)
                .flatMap(at -> reader.text(at, rule)
                        .filter(text -> text.matches("[A-Za-z0-9._@-]{1,63}"))
                        .or(() -> reader.refuse(at, rule)));
    }

    public int connectionLimit() {
        return get("connlimit")
                .flatMap(at -> reader.integer(
                        at, -1, 262_143, "connlimit must be a number of connections up to 262143, or -1 for no limit"))
                .map(Math::toIntExact)
                .orElse(-1);
    }

    /** Settings for the sessions of a role or database. */
    public SortedMap<String, String> parameters() {
        return get("parameters").map(new ParameterReader(reader)::read).orElseGet(Collections::emptySortedMap);
    }

    public List<Value> list(String field, String rule) {
        return get(field).map(at -> reader.list(at, rule)).orElse(List.of());
    }

    /**
     * The name of an item that is either a string or a mapping with {@code name}.
     *
     * @param supported the mapping's other supported fields
     */
    public static Optional<Value> nameOf(TypedReader reader, Value item, String list, String... supported) {
        if (!(item.node() instanceof Mapping fields)) {
            return Optional.of(item);
        }
        fields.entries().forEach((field, node) -> {
            if (!field.equals("name") && !List.of(supported).contains(field)) {
                var key = "%s[].%s".formatted(list, field);
                reader.findings()
                        .key(
                                Kind.NOT_ACTED_ON_YET,
                                key,
                                item.field(field, node),
                                () -> key + " is not supported in this version and is ignored");
            }
        });
        return fields.get("name")
                .map(node -> item.field("name", node))
                .or(() -> reader.refuse(
                        item, "each item of %s must be a name, or a mapping with a name".formatted(list)));
    }

    /** Whether an item, either a string or a mapping, is declared present. */
    public static boolean isDeclaredPresent(TypedReader reader, Value item) {
        if (!(item.node() instanceof Mapping fields)) {
            return true;
        }
        var rule = "state must be create or absent";
        return fields.get("state")
                .map(node -> item.field("state", node))
                .filter(at -> !TypedReader.isNull(at))
                .flatMap(at -> reader.text(at, rule).flatMap(word -> switch (word) {
                    case "create", "present", "grant" -> Optional.of(true);
                    case "absent", "revoke" -> Optional.of(false);
                    default -> reader.refuse(at, rule);
                }))
                .orElse(true);
    }

    /** A boolean field of an item; empty if the item is a string. */
    public static Optional<Boolean> flagOf(TypedReader reader, Value item, String field) {
        return item.node() instanceof Mapping fields
                ? fields.get(field)
                        .map(node -> item.field(field, node))
                        .filter(at -> !TypedReader.isNull(at))
                        .flatMap(reader::bool)
                : Optional.empty();
    }

    /** Whether {@code state} declares it present. */
    public boolean isDeclaredPresent(String what) {
        var state = get("state");
        var word = state.flatMap(at -> reader.text(at, "state must be create or absent"))
                .orElse("create");
        switch (word) {
            case "create", "present", "absent" -> {}
            case "recreate" ->
                reader.findings()
                        .adjusted(
                                value,
                                "state recreate is ignored: an existing %s is never dropped and recreated"
                                        .formatted(what));
            default -> state.ifPresent(at -> reader.refuse(at, "state must be create or absent"));
        }
        return !word.equals("absent");
    }
}
