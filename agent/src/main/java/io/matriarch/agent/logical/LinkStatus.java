package io.matriarch.agent.logical;

import io.matriarch.protocol.logical.LinkReport.Status;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/** What a link's threads have to report. */
final class LinkStatus {

    private final AtomicReference<Status> status = new AtomicReference<>(Status.NONE);

    Status get() {
        return Objects.requireNonNull(status.get());
    }

    void change(UnaryOperator<Status> how) {
        status.updateAndGet(how);
    }

    void begin(String activity, int tables) {
        change(now -> now.with().activity(activity).tables(tables).tablesDone(0).build());
    }

    void activity(String activity) {
        change(now -> now.withActivity(activity));
    }

    void tablesDone(int more) {
        change(now -> now.withTablesDone(Math.min(now.tables(), now.tablesDone() + more)));
    }

    /** Of the links of all databases. */
    void seen(List<Link.Health> all) {
        var positions = all.stream().flatMap(one -> one.position().stream()).toList();
        change(now -> now.with()
                .lagBytes(positions.stream().map(Publication.Position::lag).max(Long::compare))
                .retainedBytes(
                        positions.stream().map(Publication.Position::retained).max(Long::compare))
                .compared(all.stream().allMatch(Link.Health::isCompared))
                .trouble(all.stream().flatMap(one -> one.trouble().stream()).findFirst())
                .broken(all.stream().flatMap(one -> one.broken().stream()).findFirst())
                .build());
    }
}
