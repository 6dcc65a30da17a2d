package io.matriarch.simulator.standin;

import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.catalog.CatalogOrder;
import io.matriarch.protocol.catalog.CatalogReport;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.report.DatabaseObjectsReport;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.report.PostgresReport.StandbyLink;
import io.matriarch.protocol.report.PostgresReport.Upstream;
import io.matriarch.protocol.report.ResourceHeadroom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** What a stand-in reports in place of PostgreSQL: an idle server on which initdb, cloning and promotion take no time. */
final class StandInServer {

    private static final SystemIdentifier SYSTEM = new SystemIdentifier("7000000000000000001");
    private static final int VERSION = 15;
    private static final long WAL_BYTES_PER_POLL = 300;
    private static final Optional<ResourceHeadroom.Disk> DISK =
            Optional.of(new ResourceHeadroom.Disk(80L << 30, 100L << 30));
    private static final ResourceHeadroom SUPPLIES =
            new ResourceHeadroom(Optional.of(90), DISK, DISK, Optional.empty());

    private Optional<ServerRole> role = Optional.empty();
    private Timeline timeline = new Timeline(1);
    private Lsn position = new Lsn(1 << 24);
    private ParameterReport parameters = ParameterReport.NONE;

    void configure(AgentConfig config) {
        var settings = config.settings();
        parameters = new ParameterReport(
                        Optional.of(settings.parameterDigest()), new TreeMap<>(), List.of(), new TreeMap<>())
                .withContents(Optional.of(new DatabaseObjectsReport(settings.databaseObjectsDigest(), List.of())));
    }

    /** It has no catalog, so nothing fails. */
    void carryOut(CatalogOrder order) {
        var progress = new CatalogReport.Progress(order.leaving(List.of(), List.of()), List.of(), order.drops());
        var report = new CatalogReport(Optional.of(progress), List.of(), List.of());
        parameters = new ParameterReport(
                        parameters.declared(), parameters.pending(), parameters.held(), parameters.refused())
                .withContents(parameters.contents().map(contents -> contents.with(report)));
    }

    boolean is(ServerRole wanted) {
        return role.filter(wanted::equals).isPresent();
    }

    /** Initializes or promotes it, and writes WAL. */
    void runAsPrimary(Assignment.Lead lead) {
        if (is(ServerRole.STANDBY)) {
            timeline = new Timeline(Math.max(
                    timeline.value() + 1, lead.timeline().map(Timeline::value).orElse(0)));
        }
        role = Optional.of(ServerRole.PRIMARY);
        position = new Lsn(position.value() + WAL_BYTES_PER_POLL);
    }

    void demote() {
        role = role.map(_ -> ServerRole.STANDBY);
    }

    void streamFrom(StandInServer primary) {
        role = Optional.of(ServerRole.STANDBY);
        timeline = primary.timeline;
        position = primary.position;
    }

    StandbyLink link(String name) {
        var end = Optional.of(position);
        return new StandbyLink(name, "streaming", end, end, end);
    }

    Upstream upstream(Assignment.Follow follow, Duration silence) {
        return new Upstream(Optional.of(follow.leaderAddress()), true, Optional.of(silence), Optional.of(position));
    }

    PostgresReport report(Optional<Upstream> upstream, List<StandbyLink> standbys) {
        if (role.isEmpty()) {
            return PostgresReport.of(ServerState.ABSENT);
        }
        var standby = Optional.of(position).filter(_ -> is(ServerRole.STANDBY));
        return new PostgresReport(
                ServerState.RUNNING,
                role,
                Optional.of(SYSTEM),
                Optional.of(timeline),
                Optional.of(position),
                standby,
                upstream,
                standbys,
                Optional.of(VERSION),
                Optional.empty(),
                SUPPLIES,
                Optional.of(parameters),
                standby.map(end -> new PostgresReport.Replay(false, Optional.of(end), Optional.empty())),
                Optional.empty());
    }
}
