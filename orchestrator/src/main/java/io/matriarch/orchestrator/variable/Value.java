package io.matriarch.orchestrator.variable;

import io.matriarch.orchestrator.yaml.YamlNode;
import io.matriarch.orchestrator.yaml.YamlNode.Kind;
import io.matriarch.orchestrator.yaml.YamlNode.Scalar;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A YAML value and its path. Equality is identity, which makes it cheap to compare what hundreds of hosts inherit from
 * one group.
 */
public final class Value {

    private static final long HASH_PRIME = 1_099_511_628_211L;

    /** Paths are put together on demand: stored, they would repeat a long name for every value below it. */
    private final @Nullable Value parent;

    private final String name;

    /** The position in a list; -1 elsewhere. */
    private final int index;

    private final YamlNode node;

    public Value(String path, YamlNode node) {
        this(null, path, -1, node);
    }

    private Value(@Nullable Value parent, String name, int index, YamlNode node) {
        this.parent = parent;
        this.name = name;
        this.index = index;
        this.node = node;
    }

    public String path() {
        return appendPath(new StringBuilder()).toString();
    }

    private StringBuilder appendPath(StringBuilder path) {
        if (parent == null) {
            return path.append(name);
        }
        return index < 0
                ? parent.appendPath(path).append('.').append(name)
                : parent.appendPath(path).append('[').append(index).append(']');
    }

    /** A 64-bit hash of its path, for counting places without keeping their paths. */
    long place() {
        var hash = (parent == null ? 0 : parent.place()) * HASH_PRIME + index;
        for (var i = 0; i < name.length(); i++) {
            hash = hash * HASH_PRIME + name.charAt(i);
        }
        return hash;
    }

    public YamlNode node() {
        return node;
    }

    public int line() {
        return node.line();
    }

    public Value field(String name, YamlNode child) {
        return new Value(this, name, -1, child);
    }

    Value item(int index, YamlNode child) {
        return new Value(this, "", index, child);
    }

    /** Empty unless the value is a string. */
    public Optional<String> text() {
        return node instanceof Scalar scalar && scalar.kind() == Kind.STRING
                ? Optional.of(scalar.text())
                : Optional.empty();
    }

    boolean sameAs(Value other) {
        return this == other || node.sameAs(other.node);
    }

    @Override
    public String toString() {
        return path() + ": " + node;
    }
}
