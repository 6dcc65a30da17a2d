package io.matriarch.simulator.durability;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;
import static io.matriarch.simulator.invariant.HistoryBuilder.C;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.util.List;
import org.junit.jupiter.api.Test;

class FormerStandbySetsAreDroppedTest {

    private static final Invariant RULE = Invariant.NO_OPERATION_STUCK;
    private static final StandbyRecord BOTH = StandbyRecord.settled(new Epoch(1), StandbySet.of(List.of(B, C)));
    private static final StandbyRecord TOWARDS_B = BOTH.towards(StandbySet.of(List.of(B)), A);

    @Test
    void noticesAFormerSetThatStaysOnRecordThoughTheNextIsThere() {
        onTheWayToB().streams(B, A, "pg-test-2@1").at(32).pledges(C, 1).violates(RULE, "still depends on", "pg-test-3");
    }

    @Test
    void isContentOnceTheFormerSetIsStruck() {
        onTheWayToB()
                .streams(B, A, "pg-test-2@1")
                .at(13)
                .happens(recorded(TOWARDS_B.completed()))
                .at(32)
                .pledges(C, 1)
                .keeps(RULE);
    }

    @Test
    void waitsForThoseOfTheNextSet() {
        onTheWayToB().at(32).pledges(C, 1).keeps(RULE);
        onTheWayToB().streams(B, A, "pg-test-2@0").at(32).pledges(C, 1).keeps(RULE);
    }

    @Test
    void aStandbyThatStillStreamsHasToHaveHeard() {
        onTheWayToB()
                .streams(B, A, "pg-test-2@1")
                .streams(C, A, "pg-test-3@1")
                .at(32)
                .pledges(C, 1)
                .keeps(RULE);
    }

    @Test
    void isNotAskedWhileTheLeaderIsDisturbed() {
        onTheWayToB()
                .begins(new Fault.CutFromEtcd(Target.LEADER), A)
                .streams(B, A, "pg-test-2@1")
                .at(32)
                .pledges(C, 1)
                .keeps(RULE);
    }

    @Test
    void noticesAStandbyThatIsGoneAndStaysInTheSet() {
        withoutC().at(32).pledges(B, 1).violates(RULE, "pg-test-3 has not streamed", "still depends on it");
    }

    @Test
    void isContentOnceWhoIsGoneHasLeftTheSet() {
        withoutC()
                .at(13)
                .happens(recorded(StandbyRecord.settled(new Epoch(1), StandbySet.of(List.of(B)))))
                .at(32)
                .pledges(B, 1)
                .keeps(RULE);
    }

    @Test
    void theLastOneStaysInTheSet() {
        withoutC()
                .happens(new TraceEvent.StreamingEnded(B, "the host crashed"))
                .at(32)
                .pledges(B, 1)
                .keeps(RULE);
    }

    @Test
    void nobodyLeavesTheSetWhileNobodyCanSaySo() {
        withoutC().begins(new Fault.EtcdFrozen(), A).at(32).pledges(B, 1).keeps(RULE);
        withoutC()
                .begins(new Fault.CutFromOrchestrators(Target.STANDBY), B)
                .at(32)
                .pledges(B, 1)
                .keeps(RULE);
    }

    private static HistoryBuilder withoutC() {
        return HistoryBuilder.inQuorumMode()
                .happens(recorded(BOTH))
                .streams(B, A, "pg-test-2@1")
                .at(12)
                .happens(new TraceEvent.StreamingEnded(C, "the host crashed"));
    }

    /** C is gone, and B has not said yet that it is there. */
    private static HistoryBuilder onTheWayToB() {
        return HistoryBuilder.inQuorumMode()
                .happens(new TraceEvent.StreamingEnded(B, "its name has changed"))
                .happens(new TraceEvent.StreamingEnded(C, "the host crashed"))
                .at(12)
                .happens(recorded(TOWARDS_B));
    }

    private static TraceEvent recorded(StandbyRecord record) {
        return new TraceEvent.StandbysRecorded(record, 9);
    }
}
