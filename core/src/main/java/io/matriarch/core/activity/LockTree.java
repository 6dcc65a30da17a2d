package io.matriarch.core.activity;

import io.matriarch.protocol.activity.LockNode;
import io.matriarch.protocol.activity.Session;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Who blocks whom. A session that several others block stands once, as near to the cause as it can. */
public final class LockTree {

    private final Map<Integer, List<Integer>> waiters = new LinkedHashMap<>();
    private final Map<Integer, Integer> firstBlocker = new LinkedHashMap<>();
    private final Map<Integer, List<Integer>> children = new HashMap<>();

    private LockTree(List<Session> sessions) {
        for (var session : sessions) {
            for (var blocker : session.blockers()) {
                firstBlocker.putIfAbsent(session.pid(), blocker);
                waiters.computeIfAbsent(blocker, _ -> new ArrayList<>()).add(session.pid());
            }
        }
    }

    /** The cause with the most sessions behind it comes first. */
    public static List<LockNode> of(List<Session> sessions) {
        return new LockTree(sessions).nodes();
    }

    private List<LockNode> nodes() {
        var roots = new ArrayList<Integer>();
        waiters.keySet().stream().filter(pid -> !firstBlocker.containsKey(pid)).forEach(roots::add);
        grow(roots);
        for (var pid : firstBlocker.keySet()) {
            if (!children.containsKey(pid)) {
                var inCircle = inCircleAhead(pid);
                roots.add(inCircle);
                grow(List.of(inCircle));
            }
        }
        return roots.stream()
                .map(root -> {
                    var tree = new ArrayList<LockNode>();
                    list(root, 0, tree);
                    return tree;
                })
                .sorted(Comparator.comparingInt(tree -> -tree.size()))
                .flatMap(List::stream)
                .toList();
    }

    /** Breadth first. */
    private void grow(List<Integer> roots) {
        roots.forEach(root -> children.put(root, new ArrayList<>()));
        var next = new ArrayDeque<>(roots);
        while (!next.isEmpty()) {
            var pid = next.removeFirst();
            for (var waiter : waiters.getOrDefault(pid, List.of())) {
                if (children.putIfAbsent(waiter, new ArrayList<>()) == null) {
                    children.computeIfAbsent(pid, _ -> new ArrayList<>()).add(waiter);
                    next.add(waiter);
                }
            }
        }
    }

    private int inCircleAhead(int waiter) {
        var passed = new HashSet<Integer>();
        var pid = waiter;
        while (passed.add(pid)) {
            pid = firstBlocker.getOrDefault(pid, pid);
        }
        return pid;
    }

    private void list(int pid, int depth, List<LockNode> tree) {
        var place = tree.size();
        tree.add(new LockNode(pid, depth, 0));
        for (var child : children.getOrDefault(pid, List.of())) {
            list(child, depth + 1, tree);
        }
        tree.set(place, new LockNode(pid, depth, tree.size() - place - 1));
    }
}
