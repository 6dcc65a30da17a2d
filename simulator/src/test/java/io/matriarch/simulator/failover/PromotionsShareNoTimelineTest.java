package io.matriarch.simulator.failover;

import static io.matriarch.simulator.invariant.HistoryBuilder.B;
import static io.matriarch.simulator.invariant.HistoryBuilder.C;

import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PromotionsShareNoTimelineTest {

    private static final Invariant RULE = Invariant.DATA_IS_NEVER_DELETED_UNREPLACED;
    private static final ServerWork PROMOTE = new ServerWork.Promote(Duration.ofSeconds(1), Optional.empty());

    private static TraceEvent writable(InstanceId instance, int timeline) {
        return new TraceEvent.BecameWritable(instance, new Timeline(timeline), new Timeline(1), new Lsn(1000));
    }

    private static HistoryBuilder afterOnePromotion() {
        return HistoryBuilder.ofAWholeCluster().works(B, 2, PROMOTE).happens(writable(B, 2));
    }

    @Test
    void noticesTwoPromotionsToOneNumber() {
        afterOnePromotion()
                .works(C, 3, PROMOTE)
                .happens(writable(C, 2))
                .violates(RULE, "pg-test-3 is promoted to timeline 2");
    }

    @Test
    void letsANumberBeSkippedAndAPrimaryRestart() {
        afterOnePromotion()
                .happens(writable(B, 2))
                .works(C, 3, PROMOTE)
                .happens(writable(C, 4))
                .keeps(RULE);
    }
}
