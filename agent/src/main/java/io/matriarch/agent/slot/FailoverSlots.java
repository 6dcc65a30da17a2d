package io.matriarch.agent.slot;

import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.id.Lsn;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Watches the copies that PostgreSQL 17 and later keep of slots with the option {@code failover}. For one thread. */
public final class FailoverSlots {

    /** The slot sync worker sleeps for up to 30 s. */
    private static final Duration LONGEST_LAG = Duration.ofSeconds(60);

    /** A position that the original had, and by when its copy has to be there. */
    private record Target(Lsn position, Deadline due) {}

    private final Map<String, Target> targets = new TreeMap<>();
    private final Ticker ticker;

    public FailoverSlots(Ticker ticker) {
        this.ticker = ticker;
    }

    /** Empty while {@code copy} follows {@code original}. */
    public Optional<String> whyBehind(ReplicationSlot copy, ReplicationSlot original) {
        var reached = copy.confirmed().orElse(Lsn.ZERO);
        var target = targets.get(copy.name());
        if (target == null || reached.isAtLeast(target.position())) {
            targets.put(
                    copy.name(), new Target(original.confirmed().orElse(reached), Deadline.in(LONGEST_LAG, ticker)));
            return Optional.empty();
        }
        return Optional.of("PostgreSQL's slot synchronization is more than %d s behind; see this standby's log"
                        .formatted(LONGEST_LAG.toSeconds()))
                .filter(_ -> target.due().hasPassed());
    }

    /** Forgets all other slots. */
    public void retain(Collection<String> names) {
        targets.keySet().retainAll(names);
    }
}
