package io.matriarch.protocol.host;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * How far a {@link HostOrder} has come on one host. The last one stays in the state after its end.
 *
 * @param since when the phase began
 * @param obstacle the first thing that has held this phase up
 * @param failure once it is set, no further host of the operation begins
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record HostWork(
        HostOrder order, Phase phase, Instant since, Optional<String> obstacle, Optional<String> failure) {

    /** In their order. */
    public enum Phase {
        /** The successor is being cloned. */
        BUILDING,
        QUEUED,
        SWITCHING,
        /** It serves no reads, and leaves the synchronous set. */
        LEAVING,
        STOPPING,
        DRAINED,
        PATCHING,
        PATCHED,
        REBOOTING,
        /** It runs again, and serves no reads yet. */
        RETURNING,
        ENDED;

        public boolean isWithin(Phase first, Phase last) {
            return compareTo(first) >= 0 && compareTo(last) <= 0;
        }

        public boolean isOutOfService() {
            return isWithin(SWITCHING, RETURNING);
        }

        public boolean keepsStopped() {
            return isWithin(STOPPING, REBOOTING);
        }

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public HostWork in(Phase next, Instant at) {
        return new HostWork(order, next, at, Optional.empty(), failure);
    }

    public HostWork heldUpBy(String why) {
        return new HostWork(order, phase, since, Optional.of(why), failure);
    }

    /** The first failure stays. */
    public HostWork failed(String why) {
        return new HostWork(order, phase, since, obstacle, failure.or(() -> Optional.of(why)));
    }

    /** Whether it has ended, or waits for an operator. */
    public boolean awaitsOperator() {
        return phase == Phase.ENDED
                || (phase == Phase.DRAINED
                        && (failure.isPresent()
                                || (order.job().isEmpty() && order.successor().isEmpty())));
    }

    public boolean rebootsSoon() {
        return failure.isEmpty()
                && order.job().filter(HostJob::reboot).isPresent()
                && phase.isWithin(Phase.QUEUED, Phase.PATCHED);
    }

    /** Its description in messages. */
    public String words() {
        return "%s: %s%s%s"
                .formatted(
                        order.kind().replace('-', ' '),
                        phase.word(),
                        obstacle.map("; it waits because %s"::formatted).orElse(""),
                        failure.map("; failed: %s"::formatted).orElse(""));
    }
}
