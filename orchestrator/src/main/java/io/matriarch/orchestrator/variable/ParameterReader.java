package io.matriarch.orchestrator.variable;

import io.matriarch.orchestrator.yaml.Yaml11Integer;
import io.matriarch.orchestrator.yaml.YamlNode.Scalar;
import io.matriarch.protocol.postgres.FixedParameters;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads {@code pg_parameters}, with each value as it is written to postgresql.conf. */
public final class ParameterReader {

    private static final String VALUE_RULE = "a parameter value must be a scalar on one line";

    private final TypedReader reader;

    public ParameterReader(TypedReader reader) {
        this.reader = reader;
    }

    /** The parameters by name, in lower case as PostgreSQL compares them. */
    public SortedMap<String, String> read(Value value) {
        var parameters = new TreeMap<String, String>();
        reader.mapping(value, "must be a mapping of PostgreSQL parameters to values")
                .ifPresent(mapping -> mapping.entries().forEach((name, node) -> {
                    var at = value.field(name, node);
                    if (isName(at, name) && isSettable(at, name)) {
                        parameterValue(at).ifPresent(text -> parameters.put(name.toLowerCase(Locale.ROOT), text));
                    }
                }));
        return parameters;
    }

    private boolean isName(Value at, String name) {
        if (!name.matches("[A-Za-z_][A-Za-z0-9_]{0,62}(\\.[A-Za-z_][A-Za-z0-9_]{0,62})?")) {
            reader.refuse(at, "a parameter name must be an identifier, or two identifiers joined by a dot");
            return false;
        }
        if (FixedParameters.isForbidden(name)) {
            reader.refuse(at, "this parameter is managed by Matriarch and cannot be set");
            return false;
        }
        return true;
    }

    private boolean isSettable(Value at, String name) {
        if (FixedParameters.isIgnored(name)) {
            reader.findings().adjusted(at, "this parameter is managed by Matriarch; the declared value is ignored");
            return false;
        }
        return true;
    }

    private Optional<String> parameterValue(Value at) {
        if (!(at.node() instanceof Scalar scalar)) {
            return reader.refuse(at, VALUE_RULE);
        }
        return switch (scalar.kind()) {
            case STRING ->
                reader.text(at, VALUE_RULE)
                        .filter(text -> text.chars().noneMatch(Character::isISOControl))
                        .or(() -> reader.refuse(at, VALUE_RULE));
            case BOOLEAN -> TypedReader.truth(scalar.text()).map(on -> on ? "on" : "off");
            case INTEGER ->
                Yaml11Integer.parse(scalar.text()).map(String::valueOf).or(() -> reader.refuse(at, VALUE_RULE));
            case DECIMAL ->
                scalar.text().matches("[-+]?[0-9]*\\.?[0-9]+([eE][-+]?[0-9]+)?")
                        ? Optional.of(scalar.text())
                        : reader.refuse(at, VALUE_RULE);
            case NULL, TIMESTAMP, ENCRYPTED -> reader.refuse(at, VALUE_RULE);
        };
    }
}
