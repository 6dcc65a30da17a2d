package io.matriarch.agent.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.state.LeaseAnswer;
import io.matriarch.agent.state.LeaseCall;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.etcd.lease.LeaderLease.Acquisition;
import io.matriarch.etcd.lease.LeaderLease.Claim;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.NodeAddress;
import org.junit.jupiter.api.Test;

class LogMessagesTest {

    private static final Upstream LEADER = new Upstream("pg-test-2", new NodeAddress("10.10.10.12"), 5432);

    @Test
    void namesWhomAServerFollows() {
        assertThat(LogMessages.of(new ServerWork.StartStandby(LEADER)))
                .isEqualTo("starting PostgreSQL as a standby of pg-test-2");
    }

    @Test
    void saysWhyTheLeaderKeyWasNotTaken() {
        var asked = new LeaseCall.Acquire(new Epoch(5), Claim.PLAIN);
        assertThat(LogMessages.of(asked, new LeaseAnswer.Acquired(new Acquisition.HeldBy("pg-test-1"))))
                .isEqualTo("acquiring leader key, epoch 5: refused, held by pg-test-1");
    }

    @Test
    void complainsOfWhatFailedOrMayHave() {
        assertThat(LogMessages.failure(new WorkResult.Plain(new Outcome.Done())))
                .isEmpty();
        assertThat(LogMessages.failure(new WorkResult.Plain(new Outcome.Failed("no space left"))))
                .contains("failed: no space left");
        assertThat(LogMessages.failure(new WorkResult.Plain(new Outcome.TimedOut("pg_rewind"))))
                .contains("timed out, outcome unknown: pg_rewind");
    }
}
