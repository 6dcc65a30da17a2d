package io.matriarch.agent;

import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postgres.internal.WalStorage;
import io.matriarch.agent.postgres.internal.discard.DiscardRule;
import io.matriarch.protocol.cluster.StandbySet;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.internal.DiscardedWal;
import io.matriarch.protocol.internal.RecordedHistory;
import io.matriarch.protocol.internal.discard.GivenUp;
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
    record Promote(Duration patience, Optional<Timeline> timeline) implements ServerWork {
    }

    record Follow(Upstream leader) implements ServerWork {}

    record Detach() implements ServerWork {}

    /** Tell the server, or what will be started, whose acknowledgements count. */
    record Count(Epoch epoch, StandbySet standbys, boolean first) implements ServerWork {}

    /** @param successor who leads as soon as this server has ended; clients wait for that, so nothing else is waited for */
    record Stop(Duration patience, Optional<InstanceId> successor) implements ServerWork {

        public Stop(Duration patience) {
            this(patience, Optional.empty());
        }
    }

    /** Copy {@code source}, which is the leader or a standby of it. */
    record Clone(Upstream source, Upstream leader) implements ServerWork {

        public Clone(Upstream leader) {
            this(leader, leader);
        }
    }

    record Rewind(Upstream leader) implements ServerWork {}

    record CheckFit(Upstream leader) implements ServerWork {}

    record FindEndOfWal() implements ServerWork {}

    record Converge() implements ServerWork {}

    /** @param endsFile whether a cluster with an archive begins another WAL file, so that all until now is archived by who wrote it */
    record Checkpoint(boolean endsFile) implements ServerWork {

        public Checkpoint() {
            this(false);
        }
    }

    /** Put what this restore has made in the place of the data directory. */
    record TakeRestored(OperationId restore) implements ServerWork {}

    record DiscardReplaced() implements ServerWork {}

    record DeleteData() implements ServerWork {}

    record Reconfigure(ServerSettings settings) implements ServerWork {}

    /** One call of {@link WalStorage} each. */
    sealed interface OnStorage extends ServerWork {}

    record AwaitReplay(Lsn target) implements OnStorage {}

    record RepairWal(Optional<Lsn> replayed, Optional<Lsn> target, List<Upstream> members) implements OnStorage {}

    record VerifyWal(List<Upstream> members) implements OnStorage {}

    record AssessDiscard(Upstream upstream, DiscardRule.Grounds grounds) implements OnStorage {
    }

    record QuarantineWal(DiscardedWal wal) implements OnStorage {}

    record PublishGivenUp(Timeline timeline, GivenUp givenUp) implements OnStorage {}

    record RelayGivenUp(Timeline timeline, Upstream source) implements OnStorage {}

    /** Whether it brings up a server that accepts writes: only under authority (A1). */
    default boolean givesWrites() {
        return this instanceof StartPrimary || this instanceof Promote;
    }

    /** Whether it starts a postmaster, which a kill during the work can miss. */
    default boolean startsProcess() {
        return this instanceof StartPrimary || this instanceof StartStandby || this instanceof StartAlone;
    }

    /** Whether a standby may stream from another afterwards, and what it was told of acknowledgements is overwritten. */
    default boolean leadsElsewhere() {
        return this instanceof StartStandby
                || this instanceof Follow
                || this instanceof Clone
                || this instanceof Rewind;
    }

    /** Whether it changes nothing about the server and may take long, so that nothing waits for it. */
    default boolean runsBeside() {
        return this instanceof CheckFit
                || this instanceof DiscardReplaced
                || this instanceof Checkpoint
                || this instanceof VerifyWal
                || this instanceof PublishGivenUp
                || this instanceof RelayGivenUp;
    }
}
