package io.matriarch.app.cli;

import static io.matriarch.orchestrator.testing.Sites.EAST;
import static io.matriarch.orchestrator.testing.Sites.SWITCH;
import static io.matriarch.orchestrator.testing.Sites.TOKEN;
import static io.matriarch.orchestrator.testing.Sites.WEST;
import static io.matriarch.orchestrator.testing.Sites.ended;
import static io.matriarch.orchestrator.testing.Sites.role;
import static io.matriarch.orchestrator.testing.Sites.step;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.core.decision.Decision;
import io.matriarch.orchestrator.http.TestApi;
import io.matriarch.orchestrator.testing.FakeClusters;
import io.matriarch.orchestrator.testing.Sites;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.site.SiteRequest;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.site.SiteSwitch.Phase;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The {@code site} commands against the real HTTP server. The clusters answer as each test lays down, and time passes only while a command rests. */
@Timeout(60)
final class SiteCommandsTest {

    private static final String ADMIN = "the-configured-token";

    private final TestApi api = TestApi.withToken(ADMIN);
    private final FakeClusters clusters = api.clusters;
    private final ArrayDeque<Runnable> atEachRest = new ArrayDeque<>();
    private final AtomicLong nanos = new AtomicLong();
    private String token = ADMIN;

    private record Result(int exitCode, String out, String err) {}

    SiteCommandsTest() throws Exception {}

    @AfterEach
    void stop() {
        api.close();
    }

    @Test
    void aSwitchoverWaitsForTheChecksAndForBothClustersAcrossARestart() throws Exception {
        Sites.pair(clusters);
        refuse("a slot is new");
        atEachRest.add(() -> accept(step(Phase.CHECKPOINT, 1, 10)));
        atEachRest.add(() -> clusters.append(EAST, Sites.demotion()));
        atEachRest.add(() -> api.ready = false);
        atEachRest.add(() -> api.ready = true);
        atEachRest.add(() -> clusters.append(EAST, Sites.following()));
        atEachRest.add(() -> clusters.append(WEST, Sites.promotion(WEST)));

        var result = matriarch("site switchover pg-west --drop-slots");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.err()).contains("waiting up to 30 s", "a slot is new", "retrying");
        assertThat(result.out())
                .containsSubsequence(
                        "a note of pg-east",
                        "a note of pg-west",
                        "pg-east-1 is the standby leader",
                        "pg-east: done",
                        "pg-west-1 is the primary",
                        "pg-west: done")
                .doesNotContain("failover");
        assertThat(carriedOut()).containsExactly(new SiteRequest.Check(true), new SiteRequest.Demote(true, true));
        assertThat(get("/metrics"))
                .contains(
                        "matriarch_failovers_total{cls=\"pg-east\"} 0", "matriarch_failovers_total{cls=\"pg-west\"} 0");
        assertThat(get("/v1/clusters/pg-west/history?from=9&limit=1"))
                .contains("pg-west-1 is the primary")
                .containsOnlyOnce("sequence");
        assertThat(matriarch("explain pg-east").out()).contains("site switch from pg-east to pg-west");
    }

    @Test
    void aSwitchoverFailsWhenItIsAbortedLateOrNeverReady() {
        Sites.pair(clusters);
        accept(step(Phase.CHECKPOINT, 1, 10));
        atEachRest.add(() -> clusters.append(EAST, ended(false, 11)));

        assertFails("site switchover pg-west", "it was aborted");
        assertFails("site switchover pg-west --timeout 1s", "did not finish within");
        refuse("it lags");
        assertFails("site switchover pg-west", "it lags");
    }

    @Test
    void aDryRunChangesNothingAndNoWaitOnlyStarts() throws Exception {
        Sites.pair(clusters);
        accept(step(Phase.CHECKPOINT, 1, 10));

        assertThat(matriarch("site switchover pg-west --dry-run").out()).contains("would be accepted");
        assertThat(carriedOut()).isEmpty();
        var json = new ObjectMapper()
                .readTree(matriarch("site switchover pg-west --no-wait --output json")
                        .out());
        assertThat(json.path("status").asText()).isEqualTo("started");
        assertThat(json.at("/events/0/cluster").asText()).isEqualTo("pg-east");
    }

    @Test
    void aSwitchoverNeedsBothClustersWithOneSystemIdentifier() {
        clusters.append(WEST, Sites.built(WEST, TOKEN.system()));
        assertFails("site switchover pg-west", "matriarch site demote pg-east");
        clusters.append(EAST, Sites.built(EAST, new SystemIdentifier("8")));
        assertFails("site switchover pg-west", "matriarch site demote pg-east");
        assertFails("site switchover pg-test", "has no other site");
        assertThat(clusters.commands()).isEmpty();
    }

    @Test
    void theStatusCombinesTheClustersThatTheCallerMaySee() throws Exception {
        Sites.pair(clusters);
        Sites.observe(clusters, EAST, true, "the east is paused");

        assertThat(matriarch("site status pg-west").out())
                .contains("pg-east (writable) -> pg-west (standby)", "1.5 s", "would be refused", "the east is paused");
        assertThat(get("/metrics"))
                .contains(
                        "matriarch_site_lag_bytes{cls=\"pg-west\",peer=\"pg-east\"} 2048",
                        "matriarch_site_switch_possible{cls=\"pg-west\",peer=\"pg-east\"} 0");
        // The console shows its card by this.
        assertThat(new ObjectMapper()
                        .readTree(get("/v1/clusters/pg-west/state"))
                        .at("/state/settings/named/pg_site_peer")
                        .asText())
                .isEqualTo("pg-east");

        token = post("/v1/tokens", "{\"name\":\"west\",\"role\":\"admin\",\"clusters\":[\"pg-west\"]}")
                .path("token")
                .asText();
        for (var command : List.of("site status", "site status pg-west")) {
            assertThat(matriarch(command).out())
                    .contains("would be accepted here")
                    .doesNotContain("paused");
        }
        assertFails("site switchover pg-west", "is limited to pg-west");
        for (var command : List.of(
                "site promote pg-west --force",
                "site promote pg-west --token " + TOKEN.text(),
                "site refuse pg-west --token " + TOKEN.text(),
                "site demote pg-west",
                "site rejoin pg-west")) {
            assertFails(command, "is limited to pg-west");
        }
        assertThat(clusters.commands()).isEmpty();
    }

    @Test
    void demotePrintsTheTokenAloneAndAgain() {
        Sites.pair(clusters);
        accept(step(Phase.CHECKPOINT, 1, 10));
        atEachRest.add(() -> clusters.append(EAST, Sites.demotion()));

        assertThat(matriarch("site demote pg-east").out()).isEqualTo(TOKEN.text() + "\n");
        Sites.observe(clusters, EAST, false, "");
        assertThat(matriarch("site demote pg-east").out()).isEqualTo(TOKEN.text() + "\n");
        assertThat(carriedOut()).containsExactly(new SiteRequest.Demote(false, false));
    }

    @Test
    void aTokenIsCheckedAndPassedOn() {
        Sites.pair(clusters);
        accept();

        assertFails("site promote pg-west --token " + TOKEN.text().replace("0/3", "0/2"), "expected the whole token");
        assertThat(matriarch("site promote pg-west --force --token " + TOKEN.text())
                        .exitCode())
                .isEqualTo(2);
        assertThat(matriarch("site promote pg-west --token " + TOKEN.text()).exitCode())
                .isZero();
        assertThat(matriarch("site refuse pg-west --token " + TOKEN.text()).exitCode())
                .isZero();
        assertThat(carriedOut())
                .containsExactly(
                        new SiteRequest.Promote(Optional.of(TOKEN), SiteRequest.Force.NEVER),
                        new SiteRequest.Refuse(TOKEN));
    }

    @Test
    void aForcedPromotionStatesTheLossFirstAndWaitsOnlyForAStaleReport() {
        clusters.append(WEST, Sites.built(WEST, TOKEN.system()));
        refuse("etcd is unreachable");
        assertFails("site promote pg-west --force", "etcd is unreachable");
        assertThat(nanos).hasValue(0);

        clusters.react((name, _) -> FakeClusters.refused(
                new Refusal.NotReady(name, "pg-east writes", Optional.of(Refusal.NotReady.OTHER_SITE_WRITABLE))));
        atEachRest.add(() -> accept(role(SiteRole.WRITABLE, 15)));
        atEachRest.add(() -> clusters.append(WEST, ended(true, 16)));

        assertThat(matriarch("site promote pg-west --force").out())
                .startsWith("plan: pg-west becomes writable: the stated reason")
                .endsWith("done\n");
        assertThat(carriedOut())
                .containsExactly(new SiteRequest.Promote(Optional.empty(), SiteRequest.Force.WITHOUT_PRIMARY));
    }

    @Test
    void rejoinWaitsForTheFenceAndShowsTheQuarantine() {
        Sites.pair(clusters);
        refuse("none of its agents has seen pg-west promoted");
        atEachRest.add(() -> accept(role(SiteRole.STANDBY, 40)));
        atEachRest.add(() -> clusters.append(EAST, Sites.rewind(1, 41), ended(true, 45)));

        assertThat(matriarch("site rejoin pg-east").out())
                .endsWith("with 3 committed transactions, in <base>/pg-east-1/quarantine\n");
    }

    @Test
    void otherCommandsKnowOfASiteInAnotherInstallation() throws Exception {
        clusters.append(EAST, Sites.built(EAST, TOKEN.system()));
        clusters.react((name, _) -> clusters.accepted(name, null));

        assertFails("rotate pg-east", "pg-west at the other site logs in");
        assertThat(post("/v1/clusters/pg-east/major-upgrade", "{\"to\":18,\"dryRun\":true}")
                        .toString())
                .contains("pg-west cannot follow");
        assertThat(post("/v1/clusters/pg-east/release", "{\"dryRun\":true}").toString())
                .contains("The pair with pg-west ends");
        clusters.append(EAST, role(SiteRole.FENCED, 30));
        assertThat(post("/v1/clusters/pg-east/release", "{\"toPatroni\":true}").toString())
                .contains("site rejoin pg-east");
    }

    private void refuse(String why) {
        clusters.react((name, _) -> FakeClusters.refused(new Refusal.NotReady(name, why)));
    }

    private void accept(ClusterEvent... events) {
        clusters.reactToRequests((name, sent) -> {
            if (events.length == 0 || ((ClusterCommand.Site) sent.command()).request() instanceof SiteRequest.Check) {
                return clusters.accepted(name, null);
            }
            return sent.dryRun()
                    ? CompletableFuture.completedStage(preview(name, events))
                    : clusters.accepted(name, SWITCH, events);
        });
    }

    private List<SiteRequest> carriedOut() {
        return clusters.carriedOut().stream()
                .map(command -> ((ClusterCommand.Site) command).request())
                .toList();
    }

    private String get(String path) throws Exception {
        return api.get(path, "Authorization", "Bearer " + token).response().body();
    }

    private JsonNode post(String path, String body) throws Exception {
        return api.post(path, body, "Authorization", "Bearer " + token).json();
    }

    private void assertFails(String line, String reason) {
        var result = matriarch(line);
        assertThat(result.err()).contains(reason);
        assertThat(result.exitCode()).isEqualTo(1);
    }

    private Result matriarch(String line) {
        var out = new StringWriter();
        var err = new StringWriter();
        var environment = Map.of("MATRIARCH_URL", api.url("").toString(), "MATRIARCH_TOKEN", token);
        var shell = new Shell(new PrintWriter(out), new PrintWriter(err), environment, nanos::get, time -> {
            nanos.addAndGet(time.toNanos());
            Optional.ofNullable(atEachRest.poll()).ifPresent(Runnable::run);
        });
        return new Result(Main.run(shell, line.split(" ", -1)), out.toString(), err.toString());
    }

    private CommandAnswer preview(ClusterName name, ClusterEvent... events) {
        var plain = (CommandAnswer.Accepted) CommandAnswer.preview(
                clusters.sequence(name), new Decision.Accepted(Optional.of(SWITCH), List.of(events)));
        return new CommandAnswer.Accepted(
                plain.operation(),
                plain.events(),
                plain.sequence(),
                plain.warning(),
                Optional.of(List.of()),
                plain.plan());
    }
}
