package io.matriarch.orchestrator.variable;

import io.matriarch.orchestrator.variable.Group.Membership;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The nesting of groups, and variable precedence by Ansible's rules: a host wins over its groups, a group over its
 * parents, and all of them over {@code all}. Among groups of the same depth, the last in alphabetical order wins.
 *
 * @see <a
 *     href="https://docs.ansible.com/ansible/latest/inventory_guide/intro_inventory.html#how-variables-are-merged">How
 *     variables are merged</a>
 */
public final class GroupGraph {

    static final int MAX_DEPTH = 50;

    private final Map<String, Group> groups;
    private final Map<String, TreeSet<String>> parents = new LinkedHashMap<>();
    private final Map<String, Integer> depths = new LinkedHashMap<>();
    private final Map<String, List<Group>> lineages = new LinkedHashMap<>();

    private final ReadingBudget budget;

    private GroupGraph(Map<String, Group> groups, ReadingBudget budget) {
        this.budget = budget;
        this.groups = Collections.unmodifiableMap(new LinkedHashMap<>(groups));
        groups.values()
                .forEach(group -> group.children()
                        .forEach(child -> parents.computeIfAbsent(child, c -> new TreeSet<>())
                                .add(group.name())));
        measure();
    }

    /** The graph of these groups; absent, with a finding, when a group is inside itself or groups nest too deep. */
    public static Optional<GroupGraph> of(Map<String, Group> groups, Findings findings) {
        var graph = new GroupGraph(groups, findings.budget());
        for (var group : groups.values()) {
            var depth = graph.depths.get(group.name());
            if (depth == null) {
                findings.error(
                        group.path(), 0, group.name(), "circular group nesting: a group must not contain itself");
            } else if (depth > MAX_DEPTH) {
                findings.error(
                        group.path(),
                        0,
                        group.name(),
                        "groups must not be nested more than %d deep".formatted(MAX_DEPTH));
            }
        }
        var whole = graph.depths.size() == groups.size()
                && graph.depths.values().stream().allMatch(depth -> depth <= MAX_DEPTH);
        return whole ? Optional.of(graph) : Optional.empty();
    }

    /**
     * Computes depths from {@code all} down. A group's depth needs those of all its parents, so a group on a cycle gets
     * none.
     */
    private void measure() {
        var waiting = new TreeMap<String, Integer>();
        parents.forEach((child, parentNames) -> waiting.put(child, parentNames.size()));
        var ready = new ArrayDeque<String>(List.of(Group.ALL));
        depths.put(Group.ALL, 0);
        while (!ready.isEmpty()) {
            var name = ready.remove();
            for (var child : group(name).children()) {
                depths.merge(child, depth(name) + 1, Math::max);
                if (waiting.merge(child, -1, Integer::sum) == 0) {
                    ready.add(child);
                }
            }
        }
        waiting.forEach((name, missing) -> {
            if (missing > 0) {
                depths.remove(name);
            }
        });
    }

    public Iterable<Group> groups() {
        return groups.values();
    }

    /** All hosts with the groups that name them, in the order of the file. */
    Map<String, List<Membership>> hosts() {
        var hosts = new LinkedHashMap<String, List<Membership>>();
        groups.values()
                .forEach(group -> group.hosts()
                        .forEach((host, membership) -> hosts.computeIfAbsent(host, h -> new ArrayList<>())
                                .add(membership)));
        return hosts;
    }

    /** The hosts of a group and of the groups inside it, in the order of the file. */
    public Map<String, Membership> hostsOf(String name) {
        var hosts = new LinkedHashMap<String, Membership>();
        for (var group : groups.values()) {
            if (lineage(group.name()).stream().anyMatch(g -> g.name().equals(name))) {
                group.hosts().forEach(hosts::putIfAbsent);
            }
        }
        return hosts;
    }

    /** The group and its ancestors, starting with {@code all}. */
    List<Group> lineage(String name) {
        var known = lineages.get(name);
        if (known != null) {
            budget.inherit(known.size());
            return known;
        }
        var names = new LinkedHashSet<String>(List.of(Group.ALL));
        ancestors(name, names);
        var lineage = inOrder(names);
        lineages.put(name, lineage);
        return lineage;
    }

    /** All groups of a host with these memberships, the lowest precedence first. */
    List<Group> groupsOf(List<Membership> memberships) {
        var names = new LinkedHashSet<String>();
        memberships.forEach(membership -> lineage(membership.group()).forEach(group -> names.add(group.name())));
        return inOrder(names);
    }

    /** Whether {@code inner} is inside {@code outer}, and not the same. */
    boolean isInside(String inner, String outer) {
        return !inner.equals(outer)
                && lineage(inner).stream().anyMatch(group -> group.name().equals(outer));
    }

    /** Whether two groups have the same depth, so that only their names decide the precedence. */
    boolean haveSameDepth(String a, String b) {
        return !a.equals(b) && depth(a) == depth(b);
    }

    /** The variable's value in the innermost group of a membership that has it, ignoring {@code all}. */
    Optional<Value> inheritedBy(Membership membership, String variable) {
        return lineage(membership.group()).reversed().stream()
                .filter(group -> !group.name().equals(Group.ALL))
                .flatMap(group -> Optional.ofNullable(group.variables().get(variable)).stream())
                .findFirst();
    }

    private void ancestors(String name, Set<String> into) {
        budget.inherit(1);
        if (into.add(name)) {
            parents.getOrDefault(name, new TreeSet<>()).forEach(parent -> ancestors(parent, into));
        }
    }

    private List<Group> inOrder(Set<String> names) {
        return names.stream()
                .map(this::group)
                .sorted(Comparator.comparingInt((Group group) -> depth(group.name()))
                        .thenComparing(Group::name))
                .toList();
    }

    private Group group(String name) {
        return Objects.requireNonNull(groups.get(name), name);
    }

    /** The length of the longest path to {@code all}. */
    private int depth(String name) {
        return depths.getOrDefault(name, 0);
    }
}
