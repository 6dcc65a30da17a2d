package io.matriarch.core.activity;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.activity.LockNode;
import io.matriarch.protocol.activity.LockWait;
import io.matriarch.protocol.activity.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class LockTreeTest {

    private static Session waits(int pid, Integer... blockers) {
        return ClientTraceTest.session(pid)
                .withLock(Optional.of(new LockWait("ShareLock", "t", Optional.empty(), List.of(blockers))));
    }

    @Test
    void putsEachWaiterAsNearToItsCauseAsItCanAndTheLargestTreeFirst() {
        var sessions = List.of(waits(9, 0), ClientTraceTest.session(5), waits(2, 1), waits(3, 2), waits(4, 3, 2));

        assertThat(LockTree.of(sessions))
                .containsExactly(
                        new LockNode(1, 0, 3),
                        new LockNode(2, 1, 2),
                        new LockNode(3, 2, 0),
                        new LockNode(4, 2, 0),
                        new LockNode(0, 0, 1),
                        new LockNode(9, 1, 0));
    }

    @Test
    void beginsADeadlockAtOneOfItsSessions() {
        assertThat(LockTree.of(List.of(waits(3, 2), waits(1, 2), waits(2, 1))))
                .containsExactly(new LockNode(2, 0, 2), new LockNode(3, 1, 0), new LockNode(1, 1, 0));
    }

    @Test
    void showsEveryWaiterOnceAndBelowOneOfItsBlockers() {
        var random = new Random(1);
        for (var round = 0; round < 300; round++) {
            var sessions = IntStream.rangeClosed(1, 12)
                    .mapToObj(pid -> waits(
                            pid,
                            random.ints(random.nextInt(3), 0, 16)
                                    .filter(other -> other != pid)
                                    .boxed()
                                    .toArray(Integer[]::new)))
                    .toList();
            var tree = LockTree.of(sessions);
            var path = new ArrayList<Integer>();

            assertThat(tree)
                    .extracting(LockNode::pid)
                    .doesNotHaveDuplicates()
                    .containsAll(sessions.stream()
                            .filter(session -> !session.blockers().isEmpty())
                            .map(Session::pid)
                            .toList());
            for (var node : tree) {
                path.subList(node.depth(), path.size()).clear();
                if (node.depth() > 0) {
                    assertThat(sessions.get(node.pid() - 1).blockers()).contains(path.getLast());
                }
                path.add(node.pid());
            }
        }
    }
}
