package io.matriarch.orchestrator.variable;

import io.matriarch.orchestrator.variable.Group.Membership;
import io.matriarch.orchestrator.yaml.YamlNode.Kind;
import io.matriarch.orchestrator.yaml.YamlNode.Scalar;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A host with its variables after inheritance.
 *
 * @param host its name
 * @param memberships every group that names it, in the order of the file
 * @param shadowed the inherited values that the host's own variables override
 */
public record HostVariables(
        String host,
        List<Membership> memberships,
        SortedMap<String, Value> variables,
        SortedMap<String, Value> shadowed) {

    private static final int MOST_HOSTS = 20_000;
    private static final int MOST_VARIABLES = 2_000_000;
    private static final int MOST_OF_ONE_HOST = 10_000;

    public HostVariables {
        memberships = List.copyOf(memberships);
        variables = Collections.unmodifiableSortedMap(new TreeMap<>(variables));
        shadowed = Collections.unmodifiableSortedMap(new TreeMap<>(shadowed));
    }

    public Optional<Value> get(String variable) {
        return Optional.ofNullable(variables.get(variable));
    }

    /** This host with the inherited values for {@code names} instead of its own. */
    public HostVariables asInherited(List<String> names) {
        var inherited = new TreeMap<>(variables);
        names.stream().filter(this::isOwn).forEach(name -> {
            inherited.remove(name);
            Optional.ofNullable(shadowed.get(name)).ifPresent(value -> inherited.put(name, value));
        });
        return new HostVariables(host, memberships, inherited, new TreeMap<>());
    }

    private boolean isOwn(String variable) {
        return memberships.stream()
                .anyMatch(membership -> membership.variables().containsKey(variable));
    }

    /** Where the host is named first. */
    public Value where() {
        return memberships.getFirst().where();
    }

    /** The host's name as a {@link Value}, so that a finding can show it. */
    public Value name() {
        return new Value(where().path(), new Scalar(Kind.STRING, host, where().line()));
    }

    /** Merges the inherited variables, with a notice where only the order of groups decides. */
    static HostVariables of(String host, List<Membership> memberships, GroupGraph graph, Findings findings) {
        var variables = new TreeMap<String, Value>();
        var sourceGroups = new LinkedHashMap<String, String>();
        for (var group : graph.groupsOf(memberships)) {
            findings.budget().inherit(group.variables().size());
            group.variables().forEach((name, value) -> {
                var before = variables.put(name, value);
                checkVariableLimit(host, variables);
                var sourceGroup = sourceGroups.put(name, group.name());
                if (before != null && sourceGroup != null && graph.haveSameDepth(sourceGroup, group.name())) {
                    noticePrecedence(name, value, before, findings);
                }
            });
        }
        var own = new LinkedHashMap<String, Value>();
        for (var membership : memberships) {
            membership.variables().forEach((name, value) -> {
                var before = own.put(name, value);
                checkVariableLimit(host, own);
                if (before != null) {
                    noticePrecedence(name, value, before, findings);
                }
            });
        }
        var shadowed = new TreeMap<>(variables);
        shadowed.keySet().retainAll(own.keySet());
        variables.putAll(own);
        checkVariableLimit(host, variables);
        return new HostVariables(host, memberships, variables, shadowed);
    }

    private static void checkVariableLimit(String host, Map<String, Value> variables) {
        if (variables.size() > MOST_OF_ONE_HOST) {
            throw new ReadingBudget.Exceeded(
                    "a host may have at most %d variables; %s has more".formatted(MOST_OF_ONE_HOST, host));
        }
    }

    private static void noticePrecedence(String name, Value taken, Value left, Findings findings) {
        if (KnownKeys.isSupported(name) && findings.isFirstComparison(taken, left) && !taken.sameAs(left)) {
            findings.adjusted(taken, "%s is also set at %s; this value takes precedence".formatted(name, left.path()));
        }
    }

    /** The variables of every host, in the order of the file. */
    public static List<HostVariables> all(GroupGraph graph, Findings findings) {
        var all = new ArrayList<HostVariables>();
        var count = 0;
        var hosts = graph.hosts();
        if (hosts.size() > MOST_HOSTS) {
            findings.error(
                    "",
                    0,
                    "",
                    "an inventory may have at most %d hosts; this one has %d".formatted(MOST_HOSTS, hosts.size()));
            return List.of();
        }
        for (var entry : hosts.entrySet()) {
            var host = of(entry.getKey(), entry.getValue(), graph, findings);
            count += host.variables().size();
            if (count > MOST_VARIABLES) {
                findings.error(
                        host.where(),
                        "an inventory may have at most %d variables across all hosts".formatted(MOST_VARIABLES));
                break;
            }
            all.add(host);
        }
        return List.copyOf(all);
    }

    /** Applies {@code change} to the variables, and to the inherited values that they override. */
    public HostVariables changed(Consumer<Map<String, Value>> change) {
        var own = new TreeMap<>(variables);
        var inherited = new TreeMap<>(variables);
        memberships.forEach(membership -> membership.variables().keySet().forEach(inherited::remove));
        inherited.putAll(shadowed);
        change.accept(own);
        change.accept(inherited);
        inherited.keySet().removeIf(name -> !isOwn(name));
        return new HostVariables(host, memberships, own, inherited);
    }
}
