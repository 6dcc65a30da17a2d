package io.matriarch.agent.state;

import io.matriarch.agent.postgres.DiscardRule;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.wal.DiscardableWal;
import io.matriarch.protocol.wal.DiscardedWal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Work on the server: one call of {@link io.matriarch.agent.postgres.PostgresServer} each. */
public sealed interface ServerWork {

    record Adopt() implements ServerWork {}

    record Inspect() implements ServerWork {}

    record Initialize() implements ServerWork {}

    record StartPrimary() implements ServerWork {}

    record StartStandby(Upstream leader) implements ServerWork {}

    record StartAlone() implements ServerWork {}

    /** @param timeline the least number that its timeline may have */
    record Promote(Duration patience, Optional<Timeline> timeline) implements ServerWork {}

    record Follow(Upstream leader) implements ServerWork {}

    record Detach() implements ServerWork {}

    /** Sets {@code synchronous_standby_names}, in a running server or for the next start. */
    record Count(Epoch epoch, StandbySet standbys, boolean first) implements ServerWork {}

    /**
     * @param successor the member that is promoted once this server has stopped; clients wait for that, so the stop
     *     waits for nothing else
     */
    record Stop(Duration patience, Optional<InstanceId> successor) implements ServerWork {

        public Stop(Duration timeout) {
            this(timeout, Optional.empty());
        }
    }

    /** Clones {@code source}, which is the primary or one of its standbys. */
    record Clone(Upstream source, Upstream leader) implements ServerWork {

        public Clone(Upstream leader) {
            this(leader, leader);
        }
    }

    record Rewind(Upstream leader) implements ServerWork {}

    record CheckFit(Upstream leader) implements ServerWork {}

    record FindEndOfWal() implements ServerWork {}

    record Converge() implements ServerWork {}

    /**
     * @param endsFile whether a cluster with an archive also switches the WAL segment, so that this primary archives
     *     all that it wrote
     */
    record Checkpoint(boolean endsFile) implements ServerWork {

        public Checkpoint() {
            this(false);
        }
    }

    /** Replaces the data directory with the one that this restore has made. */
    record TakeRestored(OperationId restore) implements ServerWork {}

    record DiscardReplaced() implements ServerWork {}

    record DeleteData() implements ServerWork {}

    record Reconfigure(ServerSettings settings) implements ServerWork {}

    /** One call of {@code WalStorage} each. */
    sealed interface OnStorage extends ServerWork {}

    record AwaitReplay(Lsn target) implements OnStorage {}

    record RepairWal(Optional<Lsn> replayed, Optional<Lsn> target, List<Upstream> members) implements OnStorage {}

    record VerifyWal(List<Upstream> members) implements OnStorage {}

    record AssessDiscard(Upstream upstream, DiscardRule.Grounds grounds) implements OnStorage {}

    record QuarantineWal(DiscardedWal wal) implements OnStorage {}

    record PublishGivenUp(Timeline timeline, DiscardableWal givenUp) implements OnStorage {}

    record RelayGivenUp(Timeline timeline, Upstream source) implements OnStorage {}

    /** Whether it brings up a server that accepts writes, which needs a write deadline (A1). */
    default boolean enablesWrites() {
        return this instanceof StartPrimary || this instanceof Promote;
    }

    /** Whether it starts a postmaster, which a kill during the work can miss. */
    default boolean startsProcess() {
        return this instanceof StartPrimary || this instanceof StartStandby || this instanceof StartAlone;
    }

    /**
     * Whether a standby may have another upstream afterwards, which also overwrites {@code synchronous_standby_names}.
     */
    default boolean changesUpstream() {
        return this instanceof StartStandby
                || this instanceof Follow
                || this instanceof Clone
                || this instanceof Rewind;
    }

    /** Whether it changes nothing about the server and may take long, so that nothing waits for it. */
    default boolean runsInBackground() {
        return this instanceof CheckFit
                || this instanceof DiscardReplaced
                || this instanceof Checkpoint
                || this instanceof VerifyWal
                || this instanceof PublishGivenUp
                || this instanceof RelayGivenUp;
    }
}
