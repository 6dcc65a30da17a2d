package io.matriarch.simulator.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.simulator.history.TraceEvent;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LifeOfAServerTest {

    @Test
    void isAbsentUntilItIsInitialized() {
        var cluster = new TestServers(1);

        assertThat(cluster.look(1).state()).isEqualTo(ServerState.ABSENT);
        assertThat(cluster.outcome(1, new ServerWork.StartPrimary())).isInstanceOf(Outcome.Failed.class);

        cluster.bootstrap();

        assertThat(cluster.look(1).isWritable()).isTrue();
        assertThat(cluster.write(1)).isInstanceOf(WriteAnswer.Committed.class);
        assertThat(cluster.outcome(1, new ServerWork.Initialize())).isInstanceOf(Outcome.Failed.class);
    }

    @Test
    void aStandbyHasWhatThePrimaryHasCommitted() {
        var cluster = TestServers.streaming(3);

        var committed = (WriteAnswer.Committed) cluster.write(1);
        cluster.pass(Duration.ofSeconds(1));

        assertThat(cluster.server(2).holds(committed.timeline(), committed.end()))
                .isTrue();
        assertThat(cluster.server(3).position()).isEqualTo(cluster.server(1).position());
        var report = cluster.look(2);
        assertThat(report.role()).contains(ServerRole.STANDBY);
        assertThat(report.upstream().orElseThrow().streaming()).isTrue();
        assertThat(report.upstream().orElseThrow().address()).contains(TestServers.address(1));
        assertThat(report.replayed()).isEqualTo(report.position());
        assertThat(cluster.look(1).standbys())
                .extracting(link -> link.applicationName())
                .containsExactly("pg-test-2", "pg-test-3");
    }

    @Test
    void aPromotionForksTheTimeline() {
        var cluster = TestServers.streaming(3);
        cluster.write(1);
        cluster.pass(Duration.ofSeconds(1));
        var end = cluster.server(2).position();
        cluster.kill(1);

        cluster.done(2, new ServerWork.Promote(Duration.ofSeconds(10), Optional.empty()));

        assertThat(cluster.server(2).isWritable()).isTrue();
        assertThat(cluster.server(2).timeline()).contains(new Timeline(2));
        assertThat(cluster.happened(TraceEvent.BecameWritable.class).getLast())
                .isEqualTo(
                        new TraceEvent.BecameWritable(TestServers.instance(2), new Timeline(2), new Timeline(1), end));
        assertThat(cluster.outcome(2, new ServerWork.Promote(Duration.ofSeconds(10), Optional.empty())))
                .isEqualTo(new Outcome.Done());
    }

    @Test
    void aKilledPrimaryRecoversOnItsTimelineWithAllItAcknowledged() {
        var cluster = new TestServers(1);
        cluster.bootstrap();
        var committed = (WriteAnswer.Committed) cluster.write(1);

        assertThat(cluster.kill(1)).isEqualTo(new Outcome.Done());
        assertThat(cluster.write(1)).isInstanceOf(WriteAnswer.Refused.class);
        cluster.done(1, new ServerWork.StartPrimary());
        cluster.until(() -> cluster.server(1).isWritable());

        assertThat(cluster.server(1).holds(committed.timeline(), committed.end()))
                .isTrue();
        assertThat(cluster.server(1).timeline()).contains(new Timeline(1));
    }

    @Test
    void aFastShutdownIsCleanAndShipsEverything() {
        var cluster = TestServers.streaming(3);
        cluster.write(1);

        cluster.done(1, new ServerWork.Stop(Duration.ofSeconds(30)));
        cluster.pass(Duration.ofSeconds(1));

        assertThat(cluster.server(2).position()).isEqualTo(cluster.server(1).position());
        assertThat(cluster.server(3).position()).isEqualTo(cluster.server(1).position());
        var inspected = (WorkResult.Inspected) cluster.perform(1, new ServerWork.Inspect());
        assertThat(((DataDirectory.Present) inspected.directory()).cleanlyShutDown())
                .isTrue();
        assertThat(cluster.look(1).state()).isEqualTo(ServerState.STOPPED);
    }
}
