package io.matriarch.orchestrator.variable;

import io.matriarch.orchestrator.variable.InventoryNotice.Kind;
import io.matriarch.orchestrator.yaml.YamlNode;
import io.matriarch.orchestrator.yaml.YamlNode.Mapping;
import io.matriarch.orchestrator.yaml.YamlNode.Scalar;
import io.matriarch.orchestrator.yaml.YamlNode.Sequence;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Collects the errors and notices of one inventory. A value that many hosts inherit is reported once. */
public final class Findings {

    private static final int MAX_ERRORS = 1_000;
    private static final int MAX_NOTICES = 1_000;
    private static final int LONGEST_VALUE = 80;
    private static final Pattern SECRET =
            Pattern.compile("(password|passwd|passphrase|secret|token|credential|access_key|_pass$|_key$)");

    private final String file;
    private final Set<InventoryError> errors = new LinkedHashSet<>();
    private final Map<String, KeyNotice> keys = new LinkedHashMap<>();
    private final Set<InventoryNotice> notices = new LinkedHashSet<>();
    private final Set<String> faulty = new LinkedHashSet<>();
    private final ReadingBudget budget = new ReadingBudget();
    private final Set<List<Value>> compared = new LinkedHashSet<>();
    private boolean full;

    private record KeyNotice(InventoryNotice first, Set<Long> places) {}

    public Findings(String file) {
        this.file = file;
    }

    /** Reports an invalid value. Only the first error of each value is kept. */
    public void error(Value value, String rule) {
        if (faulty.size() <= MAX_ERRORS && faulty.add(value.path())) {
            error(value.path(), value.line(), shown(value), rule);
        }
    }

    /** Something is missing, or several places contradict one another. */
    public void error(String path, int line, String value, String rule) {
        if (errors.size() < MAX_ERRORS) {
            errors.add(new InventoryError(file, path, line, value, rule));
        } else {
            full = true;
        }
    }

    /** Reports that a value was reinterpreted or overridden. */
    public void adjusted(Value value, String sentence) {
        if (notices.size() < MAX_NOTICES) {
            notices.add(new InventoryNotice(Kind.ADJUSTED, value.path(), value.line(), sentence));
        }
    }

    /** Reports an ignored key once, with the number of its occurrences. */
    public void key(Kind kind, String key, Value value, Supplier<String> sentence) {
        key(key, value, () -> new InventoryNotice(kind, value.path(), value.line(), sentence.get()));
    }

    private void key(String key, Value value, Supplier<InventoryNotice> notice) {
        if (keys.size() < MAX_NOTICES || keys.containsKey(key)) {
            keys.computeIfAbsent(key, _ -> new KeyNotice(notice.get(), new LinkedHashSet<>()))
                    .places()
                    .add(value.place());
        }
    }

    /** @param suggestion the known key that it resembles */
    void unknown(String key, Value value, Supplier<Optional<String>> suggestion) {
        key(key, value, () -> {
            var meant = suggestion.get();
            var sentence = "%s is unknown and ignored%s"
                    .formatted(key, meant.map("; did you mean %s?"::formatted).orElse(""));
            return new InventoryNotice(Kind.UNKNOWN, value.path(), value.line(), sentence, meant);
        });
    }

    public ReadingBudget budget() {
        return budget;
    }

    /** Whether these two have not been compared yet. Many hosts may inherit both, and they may be large. */
    boolean isFirstComparison(Value one, Value other) {
        var pair = List.of(one, other);
        return notices.size() < MAX_NOTICES
                && (compared.size() < MAX_NOTICES ? compared.add(pair) : !compared.contains(pair));
    }

    public boolean anyErrors() {
        return !errors.isEmpty();
    }

    public List<InventoryError> errors() {
        var sorted = new ArrayList<>(errors);
        sorted.sort(Comparator.comparingInt(InventoryError::line));
        if (full) {
            sorted.add(new InventoryError(
                    file, "", 0, "", "too many errors; only the first %d are shown".formatted(MAX_ERRORS)));
        }
        return List.copyOf(sorted);
    }

    public List<InventoryNotice> notices() {
        var all = new ArrayList<>(notices);
        keys.values().forEach(notice -> all.add(withPlaces(notice)));
        return List.copyOf(all);
    }

    private static InventoryNotice withPlaces(KeyNotice notice) {
        var first = notice.first();
        var others = notice.places().size() - 1;
        return others == 0
                ? first
                : new InventoryNotice(
                        first.kind(),
                        first.path(),
                        first.line(),
                        "%s (and in %d more place%s)".formatted(first.sentence(), others, others == 1 ? "" : "s"),
                        first.suggestion());
    }

    /** A value for a message: short, and no secret. */
    public static String shown(Value value) {
        return isSecret(value.path()) ? "***" : shown(value.node());
    }

    static boolean isSecret(String path) {
        return SECRET.matcher(path.substring(path.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT))
                .find();
    }

    private static String shown(YamlNode node) {
        return switch (node) {
            case Scalar scalar -> scalarShown(scalar);
            case Sequence sequence -> "a list of %d".formatted(sequence.items().size());
            case Mapping mapping ->
                shortened("a mapping of "
                        + mapping.entries().keySet().stream()
                                .limit(LONGEST_VALUE)
                                .collect(Collectors.joining(", ")));
        };
    }

    private static String scalarShown(Scalar scalar) {
        return switch (scalar.kind()) {
            case NULL -> "null";
            case ENCRYPTED -> "(encrypted)";
            case STRING, INTEGER, DECIMAL, BOOLEAN, TIMESTAMP ->
                shortened(scalar.text().replaceFirst("(?is)(ldapbindpass\\w*).*", "$1=***"));
        };
    }

    private static String shortened(String text) {
        var line = text.substring(0, Math.min(text.length(), LONGEST_VALUE + 1)).replaceAll("\\p{Cntrl}", " ");
        return line.length() <= LONGEST_VALUE ? line : line.substring(0, LONGEST_VALUE) + "...";
    }
}
