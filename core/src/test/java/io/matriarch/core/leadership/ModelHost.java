package io.matriarch.core.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.upgrade.StepResult;
import io.matriarch.protocol.upgrade.UpgradeStep;
import io.matriarch.protocol.upgrade.UpgradedData;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A host of a {@code ModelCluster}: what its server is, without how it gets there. */
public final class ModelHost {

    public static final Lsn END = Lsn.parse("0/3000000");
    public static final SystemIdentifier OLD = Scene.aCluster().state().system().orElseThrow();
    static final SystemIdentifier NEW = new SystemIdentifier("18");

    public final InstanceId id;
    public Optional<SystemIdentifier> data = Optional.of(OLD);
    public boolean lost;
    public boolean running = true;
    public boolean primary;
    boolean ranNewVersion;
    public boolean hasDataAside;
    public boolean servesFallback;
    public Timeline timeline = new Timeline(1);
    public Epoch accepted = Epoch.NONE;
    public Optional<Epoch> pledged = Optional.empty();
    public Optional<InstanceId> upstream = Optional.empty();
    public List<AgentReport.Outcome> outcomes = List.of();

    public ModelHost(InstanceId id) {
        this.id = id;
    }

    public ModelHost copy() {
        var copy = new ModelHost(id);
        copy.data = data;
        copy.lost = lost;
        copy.hasDataAside = hasDataAside;
        copy.servesFallback = servesFallback;
        copy.running = running;
        copy.primary = primary;
        copy.ranNewVersion = ranNewVersion;
        copy.timeline = timeline;
        copy.accepted = accepted;
        copy.pledged = pledged;
        copy.upstream = upstream;
        copy.outcomes = outcomes;
        return copy;
    }

    public boolean runsAsPrimary() {
        return !lost && running && primary;
    }

    public boolean streamsFrom(ModelHost other) {
        return !lost
                && running
                && other.runsAsPrimary()
                && upstream.equals(Optional.of(other.id))
                && data.equals(other.data);
    }

    public void follow(ModelHost leader, boolean isReady) {
        primary = false;
        upstream = Optional.of(leader.id);
        if (isReady && leader.runsAsPrimary()) {
            data = data.or(() -> leader.data);
            assertThat(data).as("the data of the standby %s", id).isEqualTo(leader.data);
            timeline = leader.timeline;
        }
        start();
    }

    public void start() {
        assertThat(servesFallback)
                .as("a start of %s while it serves the fallback", id)
                .isFalse();
        running = data.isPresent();
        ranNewVersion |= data.equals(Optional.of(NEW));
    }

    public StepResult perform(UpgradeStep step, boolean archiveIsServed) {
        assertThat(step == UpgradeStep.UNDO && ranNewVersion)
                .as("an undo on %s after the new version ran", id)
                .isFalse();
        servesFallback = step == UpgradeStep.SERVE;
        if (step == UpgradeStep.LINK
                && (data.isEmpty() ? hasDataAside : data.get().equals(NEW))) {
            data = Optional.of(NEW);
            return StepResult.done(step, List.of());
        }
        if ((step == UpgradeStep.LINK || step == UpgradeStep.VERIFY) && !archiveIsServed) {
            return StepResult.failed(step, "no archive");
        }
        switch (step) {
            case UPGRADE, LINK -> {
                data = Optional.of(NEW);
                timeline = new Timeline(1);
            }
            case UNDO -> data = Optional.of(OLD);
            case DISCARD -> data = data.filter(NEW::equals);
            case SET_ASIDE -> {
                hasDataAside |= data.equals(Optional.of(NEW));
                data = data.filter(OLD::equals);
            }
            case CHECK, REHEARSE, VERIFY, SERVE, RETURN, OPEN, FORCE, ANALYZE, EXTENSIONS, CLEAN -> {}
        }
        return new StepResult(
                step,
                Optional.empty(),
                List.of(),
                List.of(),
                Optional.of(new UpgradedData(NEW, END, 1, "00")).filter(_ -> step == UpgradeStep.UPGRADE));
    }

    public PostgresReport server(
            Optional<NodeAddress> source, boolean streams, List<PostgresReport.StandbyLink> links) {
        var receiver = new PostgresReport.Upstream(
                source, streams, Optional.of(streams ? Duration.ZERO : Duration.ofMinutes(1)), Optional.of(END));
        return data.isEmpty()
                ? PostgresReport.of(ServerState.ABSENT)
                : new PostgresReport(
                        running ? ServerState.RUNNING : ServerState.STOPPED,
                        Optional.of(primary ? ServerRole.PRIMARY : ServerRole.STANDBY),
                        data,
                        Optional.of(timeline),
                        Optional.of(END),
                        Optional.of(END),
                        Optional.of(receiver).filter(_ -> running && !primary),
                        links,
                        Optional.of(data.get().equals(NEW) ? 180_000 : 150_000),
                        Optional.empty());
    }
}
