package io.matriarch.simulator.history;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The tree of timelines. Numbers alone are ambiguous, because two servers that are promoted independently choose the
 * same one. So a branch is identified by the server that started it.
 */
public final class TimelineTree {

    private final List<Branch> branches = new ArrayList<>();
    private final Map<InstanceId, Branch> written = new HashMap<>();
    private final Map<InstanceId, Branch> followed = new HashMap<>();
    private @Nullable Branch main;

    /** Further than any WAL. */
    private static final Lsn EVERYTHING = new Lsn(-1);

    /** The timeline that one server started. */
    public static final class Branch {
        private final Timeline timeline;
        private final InstanceId beganBy;
        private final @Nullable Branch parent;
        private final Lsn forkedAt;

        private Branch(Timeline timeline, InstanceId beganBy, @Nullable Branch parent, Lsn forkedAt) {
            this.timeline = timeline;
            this.beganBy = beganBy;
            this.parent = parent;
            this.forkedAt = forkedAt;
        }

        public Timeline timeline() {
            return timeline;
        }

        public InstanceId beganBy() {
            return beganBy;
        }

        /** Where it left its parent; where writing began when it has none. */
        public Lsn forkedAt() {
            return forkedAt;
        }

        /**
         * How far this branch contains the WAL of {@code other}: all of its own, up to the earliest fork for an
         * ancestor, and nothing otherwise.
         */
        public Lsn sharesUpTo(Branch other) {
            if (this == other) {
                return EVERYTHING;
            }
            var earliest = EVERYTHING;
            for (var branch = this; branch.parent != null; branch = branch.parent) {
                earliest = earliest.isAtLeast(branch.forkedAt) ? branch.forkedAt : earliest;
                if (branch.parent == other) {
                    return earliest;
                }
            }
            return Lsn.ZERO;
        }
    }

    public void on(TraceEvent traceEvent) {
        if (traceEvent instanceof TraceEvent.BecameWritable became) {
            onWritable(became);
        } else if (traceEvent instanceof TraceEvent.StreamingBegan(var instance, var upstream, var _)) {
            var theirs = written.get(upstream);
            if (theirs != null) {
                followed.put(instance, theirs);
            }
        }
    }

    private void onWritable(TraceEvent.BecameWritable became) {
        var own = written.get(became.instance());
        var isFirst = became.parent().equals(became.timeline());
        var goesOn = own != null
                && own.timeline.equals(became.timeline())
                && (isFirst || own.forkedAt.equals(became.forkedAt()));
        if (!goesOn) {
            own = new Branch(
                    became.timeline(), became.instance(), isFirst ? null : parentOf(became), became.forkedAt());
            branches.add(own);
            written.put(became.instance(), own);
        }
        main = own;
    }

    /** The branch that it followed or an ancestor of that; otherwise the newest with that number. */
    private @Nullable Branch parentOf(TraceEvent.BecameWritable became) {
        for (var branch = followed.get(became.instance()); branch != null; branch = branch.parent) {
            if (branch.timeline.equals(became.parent())) {
                return branch;
            }
        }
        for (var branch : branches.reversed()) {
            if (branch.timeline.equals(became.parent())) {
                return branch;
            }
        }
        return null;
    }

    /** In the order in which they began. */
    public List<Branch> branches() {
        return Collections.unmodifiableList(branches);
    }

    /** The branch of the server that became writable last. */
    public Optional<Branch> main() {
        return Optional.ofNullable(main);
    }

    /** What {@code instance} wrote when it was last writable; null when it never was. */
    public @Nullable Branch writing(InstanceId instance) {
        return written.get(instance);
    }
}
