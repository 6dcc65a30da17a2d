package io.matriarch.agent.runtime;

import java.util.Collections;
import java.util.Map;
import java.util.StringJoiner;

/** Writes Prometheus' text format. */
public final class MetricsText {

    private final StringBuilder text = new StringBuilder();
    private String family = "";

    /** Begins the metric to which the next samples belong. */
    public void family(String name, String type, String help) {
        family = name;
        text.append("# HELP %1$s %2$s\n# TYPE %1$s %3$s\n".formatted(name, escaped(help), type));
    }

    public void sample(String label, String labelValue, Object value) {
        sample(Collections.singletonMap(label, labelValue), value);
    }

    /** The labels are written in the order of the map. */
    public void sample(Map<String, String> labels, Object value) {
        var pairs = new StringJoiner(",", "{", "}");
        labels.forEach((name, label) -> pairs.add(name + "=\"" + escaped(label).replace("\"", "\\\"") + '"'));
        text.append(family).append(pairs).append(' ').append(value).append('\n');
    }

    private static String escaped(String value) {
        return value.replace("\\", "\\\\").replace("\n", "\\n");
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
