package io.matriarch.simulator.postgres;

import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.agent.postgres.TimelineHistory.Ancestor;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.util.ArrayList;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A timeline with its real identity. Two servers that are promoted independently can use the same timeline ID, and have
 * different branches.
 */
final class TimelineBranch {

    final Timeline timeline;
    final @Nullable TimelineBranch parent;
    /** The LSN at which it forked from its parent. */
    final long forkedAt;
    /** The instance that writes it. */
    final InstanceId founder;

    private @Nullable TimelineHistory history;

    /** The end LSNs of its clients' commits; the first {@link #commitCount} are valid. */
    private long[] commits = new long[0];

    private int commitCount;

    /**
     * For the first timeline after pg_upgrade: the old system's last one, whose commits up to {@link #upgradedAt} it
     * has.
     */
    private @Nullable TimelineBranch upgradedFrom;

    private long upgradedAt;

    private TimelineBranch(Timeline timeline, @Nullable TimelineBranch parent, long forkedAt, InstanceId founder) {
        this.timeline = timeline;
        this.parent = parent;
        this.forkedAt = forkedAt;
        this.founder = founder;
    }

    static TimelineBranch first(InstanceId founder) {
        return new TimelineBranch(new Timeline(1), null, 0, founder);
    }

    TimelineBranch fork(long at, Timeline next, InstanceId by) {
        return new TimelineBranch(next, this, at, by);
    }

    void committed(long end) {
        if (commitCount == commits.length) {
            commits = Arrays.copyOf(commits, 2 * commitCount + 64);
        }
        commits[commitCount++] = end;
    }

    /** How many commits in this branch's history end after {@code from} and up to {@code to}. */
    long commitsBetween(long from, long to) {
        var own = Arrays.stream(commits, 0, commitCount)
                .filter(end -> from < end && end <= to)
                .count();
        return parent == null ? own : own + parent.commitsBetween(from, Math.min(to, forkedAt));
    }

    /** Where this timeline ID began. A primary that has lost WAL forks off without taking a new one. */
    TimelineBranch origin() {
        return parent != null && parent.timeline.equals(timeline) ? parent.origin() : this;
    }

    /** The ancestor, or this branch, on which the WAL that ends at {@code lsn} was written. */
    TimelineBranch at(long lsn) {
        var branch = this;
        while (branch.parent != null && lsn <= branch.forkedAt) {
            branch = branch.parent;
        }
        return branch;
    }

    /** Whether the WAL of {@code other} up to {@code lsn} is part of this branch's history. */
    boolean passesThrough(TimelineBranch other, long lsn) {
        return lsn <= leftAt(other);
    }

    /**
     * Whether PostgreSQL, which compares only timeline IDs, mistakes the WAL of {@code other} at {@code lsn} for part
     * of this branch's history.
     */
    boolean isMistakenFor(TimelineBranch other, long lsn) {
        var limit = Long.MAX_VALUE;
        for (var branch = this; branch != null; branch = branch.parent) {
            if (branch.timeline.equals(other.timeline)) {
                return branch != other && lsn <= limit;
            }
            limit = branch.forkedAt;
        }
        return false;
    }

    /**
     * Where this branch's history forked from {@code other}; -1 if that is no ancestor, and the maximum for this branch
     * itself.
     */
    long leftAt(TimelineBranch other) {
        var limit = Long.MAX_VALUE;
        for (var branch = this; branch != null; branch = branch.parent) {
            if (branch == other) {
                return limit;
            }
            limit = branch.forkedAt;
        }
        return -1;
    }

    /** The end of the WAL that this branch shares with a server on {@code other} whose WAL ends at {@code end}. */
    long commonWith(TimelineBranch other, long end) {
        var limit = end;
        for (var branch = other; branch != null; branch = branch.parent) {
            var left = leftAt(branch);
            if (left >= 0) {
                return Math.min(limit, left);
            }
            limit = Math.min(limit, branch.forkedAt);
        }
        return 0;
    }

    /** Its timeline history file. */
    TimelineHistory history() {
        var known = history;
        if (known == null) {
            var ancestors = new ArrayList<Ancestor>();
            for (var branch = origin(); branch.parent != null; branch = branch.parent.origin()) {
                ancestors.addFirst(new Ancestor(branch.parent.timeline, new Lsn(branch.forkedAt)));
            }
            known = new TimelineHistory(ancestors, timeline);
            history = known;
        }
        return known;
    }

    /** The first timeline of the system that pg_upgrade makes of this one. */
    TimelineBranch upgraded(long end, InstanceId by) {
        var first = first(by);
        first.upgradedFrom = this;
        first.upgradedAt = end;
        return first;
    }

    /** As {@link #passesThrough}, also across major upgrades. */
    boolean inherits(TimelineBranch other, long lsn) {
        var first = at(0);
        return passesThrough(other, lsn)
                || (first.upgradedFrom != null && lsn <= first.upgradedAt && first.upgradedFrom.inherits(other, lsn));
    }
}
