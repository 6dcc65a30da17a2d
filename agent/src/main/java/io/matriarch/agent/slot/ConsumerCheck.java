package io.matriarch.agent.slot;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.report.ConsumerFinding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Judges each consumer after a promotion, and stops one that is ahead. One thread calls {@link #after}. */
final class ConsumerCheck {

    private static final Logger LOG = LoggerFactory.getLogger(ConsumerCheck.class);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration UNVERIFIED_FOR = Duration.ofDays(1);

    /**
     * A consumer may create a missing slot by itself, and would then skip changes. The physical slot keeps the name taken, and retains no
     * WAL.
     */
    @SuppressWarnings("InlineFormatString") // with its reason
    private static final String REPLACE = """
            SELECT pg_drop_replication_slot(slot_name), pg_create_physical_replication_slot(slot_name)
            FROM pg_get_replication_slots() WHERE slot_name = %s AND NOT active AND NOT pg_is_in_recovery()""";

    private final Path data;
    private final ServerFiles files;
    private final Map<String, FirstRequest> watched = new TreeMap<>();
    private volatile List<ConsumerFinding> permitted = List.of();
    private volatile Optional<Epoch> switchover = Optional.empty();
    private volatile Promotion promotion = Promotion.MAY_LOSE;
    private boolean isUrgent;

    /** What the last promotion can have done to consumers. */
    private enum Promotion {
        LOSES_NOTHING,
        /** The promotion keeps all WAL that the synchronous standbys had. */
        KEEPS_WHAT_IS_HELD,
        MAY_LOSE
    }

    ConsumerCheck(Path data, ServerFiles files) {
        this.data = data;
        this.files = files;
    }

    /** The assignments before a promotion tell its kind. For any thread. */
    void assigned(Assignment assignment) {
        switch (assignment) {
            case Assignment.Follow follow -> {
                switchover = follow.succeeds().map(_ -> follow.epoch());
                promotion = Promotion.MAY_LOSE;
            }
            case Assignment.Lead lead -> {
                if (switchover.equals(Optional.of(lead.epoch()))) {
                    promotion = Promotion.LOSES_NOTHING;
                } else if (lead.quorum().flatMap(Assignment.Quorum::revokedAt).isPresent()) {
                    promotion = Promotion.KEEPS_WHAT_IS_HELD;
                }
            }
            case Assignment.Detach _, Assignment.Rest _ -> promotion = Promotion.MAY_LOSE;
        }
    }

    /** The journal has these findings. For any thread. */
    void permit(List<ConsumerFinding> findings) {
        permitted = findings;
    }

    /** Whether a first request is awaited, or a consumer has to be kept out. */
    boolean isUrgent() {
        return isUrgent;
    }

    /** @param isHeld whether this server holds the consumers of slots that have the flag {@code failover} */
    List<Condition> after(SlotPoll poll, Sql sql, boolean isHeld, boolean acts) throws IOException {
        isUrgent = false;
        watched.keySet()
                .retainAll(poll.logical().stream().map(SlotPoll.Slot::name).toList());
        if (!poll.isPrimary()) {
            for (var slot : poll.logical()) {
                watched.put(slot.name(), FirstRequest.onStandby(slot, poll));
                SlotMark.COPY.write(SlotMark.file(data, slot.name()), files);
            }
            return List.of();
        }
        var conditions = new ArrayList<Condition>();
        for (var slot : poll.slots()) {
            var file = SlotMark.file(data, slot.name());
            if (SlotMark.read(file).equals(Optional.of(SlotMark.COPY))
                    && slot.lost().isEmpty()) {
                judge(slot, poll, sql, isHeld);
            }
            var mark = SlotMark.read(file);
            if (mark.isPresent() && isCurrent(mark.get(), file, poll)) {
                mark.get().condition().ifPresent(conditions::add);
                if (mark.get().kind() == SlotMark.Kind.AHEAD && acts) {
                    stop(slot, mark.get().finding().orElseThrow(), sql);
                }
            }
        }
        return List.copyOf(conditions);
    }

    private static boolean isCurrent(SlotMark mark, Path file, SlotPoll poll) throws IOException {
        return mark.kind() != SlotMark.Kind.UNVERIFIED
                || poll.at()
                        .isBefore(Files.getLastModifiedTime(file).toInstant().plus(UNVERIFIED_FOR));
    }

    private void judge(SlotPoll.Slot slot, SlotPoll poll, Sql sql, boolean isHeld) throws IOException {
        var file = SlotMark.file(data, slot.name());
        var request = watched.getOrDefault(slot.name(), FirstRequest.unwatched(slot));
        var isSafe = promotion == Promotion.LOSES_NOTHING
                || (promotion == Promotion.KEEPS_WHAT_IS_HELD && isHeld && request.wasFlagged());
        switch (request.after(
                slot, poll, history(poll.timeline().orElseThrow()), lsn -> WalPositionKind.at(lsn, sql))) {
            case FirstRequest.Verdict.Waiting(var next) -> {
                watched.put(slot.name(), next);
                isUrgent |= !isSafe;
            }
            case FirstRequest.Verdict.Behind() -> Files.delete(file);
            case FirstRequest.Verdict.Unknown(var _, var isOfLastPromotion)
            when isSafe && isOfLastPromotion -> Files.delete(file);
            case FirstRequest.Verdict.Unknown(var finding, var _) ->
                SlotMark.of(SlotMark.Kind.UNVERIFIED, finding).write(file, files);
            case FirstRequest.Verdict.Ahead(var finding)
            when promotion == Promotion.LOSES_NOTHING ->
                SlotMark.of(SlotMark.Kind.UNVERIFIED, finding).write(file, files);
            case FirstRequest.Verdict.Ahead(var finding) ->
                SlotMark.of(SlotMark.Kind.AHEAD, finding).write(file, files);
        }
    }

    private TimelineHistory history(Timeline timeline) throws IOException {
        return timeline.value() == 1
                ? TimelineHistory.first()
                : TimelineHistory.parse(
                        timeline, Files.readString(data.resolve("pg_wal").resolve(TimelineHistory.fileName(timeline))));
    }

    /** Ends each of its sessions until the slot may be dropped. */
    private void stop(SlotPoll.Slot slot, ConsumerFinding finding, Sql sql) throws IOException {
        isUrgent = true;
        var name = Quoting.literal(slot.name());
        if (slot.session().isPresent()) {
            sql.values(
                    QUERY_TIMEOUT,
                    "SELECT pg_terminate_backend(active_pid) FROM pg_get_replication_slots() WHERE slot_name = "
                            + name);
        } else if (permitted.contains(finding)
                && !sql.values(QUERY_TIMEOUT, REPLACE.formatted(name)).isEmpty()) {
            LOG.warn("dropped the replication slot {}, whose consumer is ahead of this server", slot.name());
            SlotMark.of(SlotMark.Kind.STOPPED, finding).write(SlotMark.file(data, slot.name()), files);
        }
    }
}
