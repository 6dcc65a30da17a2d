package io.matriarch.orchestrator.explain;

import static io.matriarch.orchestrator.testing.Sites.EAST;
import static io.matriarch.orchestrator.testing.Sites.TOKEN;
import static io.matriarch.orchestrator.testing.Sites.WEST;
import static io.matriarch.orchestrator.testing.Sites.at;
import static io.matriarch.orchestrator.testing.Sites.completed;
import static io.matriarch.orchestrator.testing.Sites.ended;
import static io.matriarch.orchestrator.testing.Sites.role;
import static io.matriarch.orchestrator.testing.Sites.started;
import static io.matriarch.orchestrator.testing.Sites.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.testing.Sites;
import io.matriarch.persistence.audit.EventLog;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.SiteEvents.SiteSwitchAdvanced;
import io.matriarch.protocol.evidence.PossibleLoss;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.site.SiteSwitch.Phase;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SiteIncidentTest {

    private IncidentLog log = new IncidentLog(EAST);

    private SiteIncidentTest given(ClusterName name) {
        log = new IncidentLog(name);
        return then(Sites.built(name, TOKEN.system()));
    }

    private SiteIncidentTest then(ClusterEvent... events) {
        for (var event : events) {
            log.add(new EventLog.Entry(log.sequence() + 1, event));
        }
        return this;
    }

    private Sla sla() {
        return log.sla(at(0), at(100), at(100));
    }

    private Incident only() {
        assertThat(sla().incidents()).hasSize(1);
        return sla().incidents().getFirst();
    }

    @Test
    void aDemotedSiteIsDownUntilTheOtherIsPromoted() {
        given(EAST).then(step(Phase.CHECKPOINT, 1, 10)).then(Sites.demotion());
        assertThat(only().outcome()).isEqualTo("in-progress");

        then(Sites.following());

        assertThat(only().summary()).isEqualTo("site switch from pg-east to pg-west");
        assertThat(only().loss().atMostBytes()).contains(0L);
        assertThat(sla().plannedSeconds()).isEqualTo(5);
        var explanation = log.explainLast(at(100), Optional.empty());
        assertThat(explanation.phases())
                .extracting(Explanation.Phase::name)
                .containsExactly("checkpoint", "stopping", "demoted");
        assertThat(explanation.decisions()).isEmpty();
    }

    @Test
    void anAbortedSwitchLastsUntilTheFirstCommit() {
        given(EAST).then(step(Phase.CHECKPOINT, 1, 10)).then(Sites.demotion()).then(Sites.promotion(EAST));
        assertThat(only().outcome()).isEqualTo("aborted");
        assertThat(sla().plannedSeconds()).isEqualTo(4);

        given(EAST)
                .then(
                        step(Phase.CHECKPOINT, 1, 10),
                        step(Phase.STOPPING, 2, 12),
                        ended(false, 13),
                        started(EAST, 3, 14),
                        completed(EAST, 3, 1, 18));
        assertThat(only().outage().seconds()).isEqualTo(6);

        given(EAST).then(step(Phase.CHECKPOINT, 1, 10), ended(false, 13));
        assertThat(only().outage().startedAt()).isEmpty();
    }

    @Test
    void aPromotionWithATokenIsPlanned() {
        given(WEST).then(Sites.promotion(WEST));

        assertThat(only().summary()).isEqualTo("site switch from pg-east to pg-west");
        assertThat(only().outcome()).isEqualTo("switched-over");
        assertThat(sla().plannedSeconds()).isEqualTo(2);
    }

    @Test
    void aForcedPromotionStatesItsLossAlsoWhenItOverrulesAToken() {
        var forced = new ClusterEvent[] {
            role(SiteRole.WRITABLE, 15),
            new SiteSwitchAdvanced(step(Phase.PROMOTING, 1, 15).step().with(Optional.empty()), "", at(15)),
            started(WEST, 2, 15).losing(new PossibleLoss(1L << 30, Optional.empty())),
            completed(WEST, 2, 12, 16),
            ended(true, 16)
        };

        given(WEST).then(forced);
        assertThat(only().loss().knownBytes()).contains(1L << 30);
        assertThat(sla().rpoBreaches()).isEqualTo(1);
        assertThat(sla().unplannedSeconds()).isEqualTo(1);

        given(WEST).then(step(Phase.CATCHING_UP, 1, 10)).then(forced);
        assertThat(only().kind()).isEqualTo("site-promotion");
        assertThat(sla().unplannedSeconds()).isEqualTo(6);
    }

    @Test
    void aFenceEndsAFailureAndLosesWhatTheRejoinDiscards() {
        given(EAST)
                .then(
                        new LeaderSuspected(new Epoch(1), EAST.instance(1), at(5), List.of(), at(6)),
                        role(SiteRole.FENCED, 30),
                        started(EAST, 3, 30),
                        completed(EAST, 3, 1, 31));
        assertThat(only().outcome()).isEqualTo("fenced");
        assertThat(sla().unplannedSeconds()).isEqualTo(26);
        assertThat(sla().rpoUnknown()).isEqualTo(1);

        then(role(SiteRole.STANDBY, 40), step(Phase.REJOINING, 3, 40), Sites.rewind(1, 41), ended(true, 45));

        assertThat(only().loss().transactions()).contains(3L);
        assertThat(sla().rpoBreaches()).isEqualTo(1);
    }

    @Test
    void aLaterRewindOfTheOtherSitesWalIsNoLossOfTheFence() {
        given(EAST).then(role(SiteRole.FENCED, 30), started(EAST, 3, 30), completed(EAST, 3, 1, 31));
        then(role(SiteRole.STANDBY, 40), step(Phase.REJOINING, 3, 40), ended(true, 45), Sites.rewind(12, 60));

        assertThat(only().loss().text()).isEqualTo("none");
    }
}
