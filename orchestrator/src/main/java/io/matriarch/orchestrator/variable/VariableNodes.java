package io.matriarch.orchestrator.variable;

import io.matriarch.orchestrator.yaml.YamlNode;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** A read-only view of a host's variables without their places. A copy would double the memory of a large inventory. */
@SuppressWarnings("JdkObsolete") // DeclaredCluster has this type.
public final class VariableNodes extends AbstractMap<String, YamlNode> implements SortedMap<String, YamlNode> {

    private final SortedMap<String, Value> values;

    public VariableNodes(SortedMap<String, Value> values) {
        this.values = values;
    }

    @Override
    public Set<Map.Entry<String, YamlNode>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<String, YamlNode>> iterator() {
                return values.entrySet().stream()
                        .map(entry -> Map.entry(entry.getKey(), entry.getValue().node()))
                        .iterator();
            }

            @Override
            public int size() {
                return values.size();
            }
        };
    }

    @Override
    public @Nullable Comparator<? super String> comparator() {
        return values.comparator();
    }

    @Override
    public SortedMap<String, YamlNode> subMap(String from, String to) {
        return new VariableNodes(values.subMap(from, to));
    }

    @Override
    public SortedMap<String, YamlNode> headMap(String to) {
        return new VariableNodes(values.headMap(to));
    }

    @Override
    public SortedMap<String, YamlNode> tailMap(String from) {
        return new VariableNodes(values.tailMap(from));
    }

    @Override
    public String firstKey() {
        return values.firstKey();
    }

    @Override
    public String lastKey() {
        return values.lastKey();
    }
}
