package io.matriarch.orchestrator.variable;

import io.matriarch.orchestrator.yaml.YamlNode.Kind;
import io.matriarch.orchestrator.yaml.YamlNode.Scalar;
import io.matriarch.protocol.postgres.TuningSpec;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** {@code pg_conf} and {@code pg_shared_buffer_ratio}. */
public final class TuningReader {

    private static final double MAX_RATIO = 0.8;

    private final TypedReader reader;

    public TuningReader(TypedReader reader) {
        this.reader = reader;
    }

    public TuningSpec read(HostVariables host) {
        return new TuningSpec(
                host.get("pg_conf").flatMap(this::kind).orElse(TuningSpec.DEFAULT.kind()),
                host.get("pg_shared_buffer_ratio").flatMap(this::share).orElse(TuningSpec.DEFAULT.bufferShare()));
    }

    private Optional<TuningSpec.Kind> kind(Value value) {
        var names = Arrays.stream(TuningSpec.Kind.values())
                .map(TuningReader::template)
                .collect(Collectors.joining(", "));
        return reader.text(value, "pg_conf must be one of the templates " + names)
                .flatMap(name -> {
                    var known = Arrays.stream(TuningSpec.Kind.values())
                            .filter(kind -> template(kind).equals(name)
                                    || template(kind).equals(name + ".yml"))
                            .findFirst();
                    if (known.isEmpty()) {
                        reader.findings()
                                .adjusted(
                                        value,
                                        "unknown template %s; using %s"
                                                .formatted(name, template(TuningSpec.DEFAULT.kind())));
                    }
                    return known;
                });
    }

    static String template(TuningSpec.Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT) + ".yml";
    }

    private Optional<Double> share(Value value) {
        return Optional.of(value.node())
                .filter(Scalar.class::isInstance)
                .map(Scalar.class::cast)
                .filter(scalar -> scalar.kind() == Kind.DECIMAL && scalar.text().matches("0?\\.[0-9]{1,9}"))
                .map(scalar -> Double.parseDouble(scalar.text()))
                .filter(share -> share > 0 && share <= MAX_RATIO)
                .or(() -> reader.refuse(
                        value,
                        "pg_shared_buffer_ratio must be a fraction of the host's memory, above 0 and at most %s"
                                .formatted(MAX_RATIO)));
    }
}
