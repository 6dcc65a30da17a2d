package io.matriarch.agent.logical;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.system.Waiting;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.logical.Import;
import io.matriarch.protocol.logical.ImportPlan;
import io.matriarch.protocol.logical.LinkFinding;
import io.matriarch.protocol.logical.LinkOrder;
import io.matriarch.protocol.logical.LinkReport;
import io.matriarch.protocol.logical.LinkReport.Result;
import io.matriarch.protocol.logical.LinkStep;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Orders the steps of one import as an orchestrator would. */
final class DrivenImport implements RunningLink.Agent, AutoCloseable {

    private final LocalServers.Animal target;
    private final ImportPlan plan;
    private final OperationId id;
    private @Nullable RunningLink link;
    private volatile Optional<LinkReport> report = Optional.empty();
    private long serial;
    private LinkStep step = LinkStep.CHECK;
    Import.Records records = Import.Records.NONE;

    DrivenImport(LocalServers.Animal target, ImportPlan plan) {
        this.target = target;
        this.plan = plan;
        id = new OperationId(plan.source().database());
    }

    private void repeat() {
        var order = new LinkOrder.OfImport(
                new Import(id, id, plan, step, serial, Instant.EPOCH, records, Optional.empty()),
                Optional.of(new Secret(ImportIT.PASSWORD)));
        if (link == null) {
            link = new RunningLink(order, host(), this);
        }
        link.accept(order);
    }

    void order(LinkStep next) {
        step = next;
        serial++;
    }

    Result run(LinkStep next) {
        order(next);
        return result();
    }

    Result result() {
        var result = await(now -> now.request().equals(Long.toString(serial))
                        && now.result().isPresent())
                .result()
                .orElseThrow();
        result.records().ifPresent(recorded -> records = recorded);
        return result;
    }

    LinkReport await(Predicate<LinkReport> wanted) {
        var waiting = new Waiting(Ticker.system(), Pause.real());
        var isThere = waiting.until(waiting.deadline(Duration.ofSeconds(90)), Duration.ofMillis(5), () -> {
            repeat();
            return report.filter(wanted).isPresent();
        });
        assertThat(isThere).as("%s: %s", step, report).isTrue();
        return report.orElseThrow();
    }

    String succeeds(LinkStep... steps) {
        var summary = "";
        for (var next : steps) {
            if (next == LinkStep.PREPARE && records.maxPause().isZero()) {
                records = records.withMaxPause(Duration.ofSeconds(20));
            }
            var result = run(next);
            assertThat(result.succeeded()).as("%s: %s", next, result).isTrue();
            summary = result.summary();
        }
        return summary;
    }

    String fails(LinkStep next) {
        var result = run(next);
        assertThat(result.succeeded()).as("%s: %s", next, result).isFalse();
        return result.summary() + "\n"
                + result.findings().stream().flatMap(LinkFinding::lines).collect(Collectors.joining("\n"));
    }

    /** As a member would that was frozen with that order unread. */
    void reopenByTheFirstOrder() throws IOException {
        var password = new Secret(ImportIT.PASSWORD);
        var order = new LinkOrder.OfImport(
                new Import(id, id, plan, LinkStep.REOPEN, 1, Instant.EPOCH, records, Optional.empty()),
                Optional.of(password));
        new SourceFence(new Login(plan.source(), password, "the source"), List.of(), host())
                .reopen(records.reopenSource(), order, () -> true);
    }

    private LinkHost host() {
        return new LinkHost(target.home(), LocalServers.account(), new Waiting(Ticker.system(), Pause.real()));
    }

    @Override
    public void close() {
        restartAgent();
    }

    void restartAgent() {
        if (link != null) {
            assertThat(link.end(Duration.ofSeconds(60))).isTrue();
            link = null;
        }
    }

    @Override
    public ServerSettings settings() {
        return target.settings();
    }

    @Override
    public boolean mayRun(LinkOrder order) {
        return true;
    }

    @Override
    public void tell(LinkReport next) {
        report = Optional.of(next);
    }
}
