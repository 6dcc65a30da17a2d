package io.matriarch.orchestrator.variable;

import io.matriarch.core.text.SpellingSuggestion;
import io.matriarch.orchestrator.variable.Group.Membership;
import io.matriarch.orchestrator.yaml.YamlNode;
import io.matriarch.orchestrator.yaml.YamlNode.Mapping;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the groups of a document: {@code all.children.<group>.{hosts, vars, children}}, nested groups, and top-level
 * groups other than {@code all}.
 */
public final class GroupReader {

    private static final List<String> PARTS = List.of("hosts", "vars", "children");
    private static final String PARTS_RULE = "a group may contain only hosts, vars and children";

    private static final int MOST_GROUPS = 25_000;
    private static final int MOST_MEMBERSHIPS = 200_000;

    private final TypedReader reader;
    private final Map<String, Group> groups = new LinkedHashMap<>();
    private int memberships;

    GroupReader(TypedReader reader) {
        this.reader = reader;
    }

    /** The groups by name. They are incomplete if the findings have errors. */
    public static Map<String, Group> read(YamlNode root, TypedReader reader) {
        var groups = new GroupReader(reader);
        groups.readRoot(root);
        return groups.groups;
    }

    private void readRoot(YamlNode root) {
        var all = Group.named(Group.ALL, Group.ALL);
        groups.put(Group.ALL, all);
        if (!(root instanceof Mapping mapping) || !mapping.entries().containsKey(Group.ALL)) {
            reader.findings()
                    .error("", root.line(), "", "an inventory must be a mapping with the top-level group 'all'");
            return;
        }
        mapping.entries().forEach((name, node) -> {
            if (!name.equals(Group.ALL)) {
                all.children().add(name);
            }
            readGroup(name, new Value(name, node));
        });
    }

    private void readGroup(String name, Value value) {
        var group = groups.computeIfAbsent(name, n -> Group.named(n, value.path()));
        if (groups.size() > MOST_GROUPS) {
            throw new ReadingBudget.Exceeded("an inventory may have at most %d groups".formatted(MOST_GROUPS));
        }
        reader.mappingOfAnySize(value, PARTS_RULE)
                .ifPresent(mapping -> mapping.entries().forEach((part, node) -> {
                    var at = value.field(part, node);
                    switch (part) {
                        case "hosts" -> readHosts(group, at);
                        case "vars" -> group.variables().putAll(variables(at));
                        case "children" -> readChildren(group, at);
                        default -> reader.findings().error(at, PARTS_RULE + SpellingSuggestion.question(part, PARTS));
                    }
                }));
    }

    private void readChildren(Group parent, Value value) {
        reader.mappingOfAnySize(value, "children must be a mapping of group names to groups")
                .ifPresent(mapping -> mapping.entries().forEach((name, node) -> {
                    if (name.equals(Group.ALL)) {
                        reader.findings()
                                .error(value.field(name, node), "the group 'all' cannot be a child of another group");
                        return;
                    }
                    parent.children().add(name);
                    readGroup(name, value.field(name, node));
                }));
    }

    private void readHosts(Group group, Value value) {
        reader.mappingOfAnySize(value, "hosts must be a mapping of IP addresses to host variables")
                .ifPresent(mapping -> mapping.entries().forEach((host, node) -> {
                    var where = value.field(host, node);
                    if (++memberships > MOST_MEMBERSHIPS) {
                        throw new ReadingBudget.Exceeded(
                                "groups may list at most %d hosts together".formatted(MOST_MEMBERSHIPS));
                    }
                    var variables = Optional.ofNullable(group.hosts().get(host))
                            .map(Membership::variables)
                            .orElseGet(LinkedHashMap::new);
                    variables.putAll(variables(where));
                    group.hosts().put(host, new Membership(host, group.name(), where, variables));
                }));
    }

    private Map<String, Value> variables(Value value) {
        var variables = new LinkedHashMap<String, Value>();
        reader.mappingOfAnySize(value, "variables must be a mapping of names to values")
                .ifPresent(mapping ->
                        mapping.entries().forEach((name, node) -> variables.put(name, value.field(name, node))));
        return variables;
    }
}
