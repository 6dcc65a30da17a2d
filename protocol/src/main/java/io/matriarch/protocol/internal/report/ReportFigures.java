package io.matriarch.protocol.internal.report;

import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.agent.PostgresReport.Replay;
import io.matriarch.protocol.agent.PostgresReport.StandbyLink;
import io.matriarch.protocol.agent.PostgresReport.Upstream;
import io.matriarch.protocol.agent.Supplies;
import io.matriarch.protocol.agent.Supplies.Disk;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.internal.disk.DiskReport;
import io.matriarch.protocol.internal.site.PeerServer;
import io.matriarch.protocol.internal.site.SiteReport;
import java.time.Duration;
import java.util.function.LongUnaryOperator;

/** Passes the numbers of a report that change all the time through {@code replace}, in the order of {@link ReportDeltas#FORMAT}. */
record ReportFigures(LongUnaryOperator replace) {

    private static final long NANOS_PER_SECOND = 1_000_000_000;

    AgentReport of(AgentReport report) {
        return new AgentReport(
                number(report.sequence()),
                report.instance(),
                report.accepted(),
                server(report.postgres()),
                report.heldEpoch(),
                duration(report.authority()),
                report.activity(),
                report.outcomes(),
                report.obstacle(),
                report.pledged(),
                report.ailment(),
                report.troubles(),
                report.appeal(),
                report.archive(),
                report.probe(),
                report.awaitsFirstWrite(),
                report.newerConfiguration(),
                report.storage(),
                report.site().map(this::site),
                report.clients(),
                report.onlyMember(),
                report.conditions(),
                report.lagging());
    }

    private PostgresReport server(PostgresReport server) {
        return new PostgresReport(
                server.state(),
                server.role(),
                server.system(),
                server.timeline(),
                server.position().map(this::lsn),
                server.replayed().map(this::lsn),
                server.upstream().map(this::upstream),
                server.standbys().stream().map(this::standby).toList(),
                server.version(),
                server.failure(),
                supplies(server.supplies()),
                server.parameters(),
                server.replay().map(this::replay),
                server.quarantined());
    }

    private Upstream upstream(Upstream upstream) {
        return new Upstream(
                upstream.address(),
                upstream.streaming(),
                upstream.silence().map(this::duration),
                upstream.received().map(this::lsn));
    }

    private StandbyLink standby(StandbyLink link) {
        return new StandbyLink(
                link.applicationName(),
                link.state(),
                link.sent().map(this::lsn),
                link.flushed().map(this::lsn),
                link.replayed().map(this::lsn));
    }

    private Replay replay(Replay replay) {
        return new Replay(replay.paused(), replay.upstreamEnd().map(this::lsn), replay.startup());
    }

    private Supplies supplies(Supplies supplies) {
        return new Supplies(
                supplies.connections().map(free -> (int) number(free)),
                supplies.dataDisk().map(this::disk),
                supplies.walDisk().map(this::disk),
                supplies.behind().map(this::duration),
                supplies.space()
                        .map(space -> new DiskReport(
                                space.volumes().stream().map(this::volume).toList(),
                                space.refusesWrites(),
                                space.steps())),
                supplies.age().map(age -> new ServerAge(number(age.clockMillis()), number(age.oldestId()))));
    }

    private Disk disk(Disk disk) {
        return new Disk(number(disk.freeBytes()), disk.totalBytes());
    }

    private DiskReport.Volume volume(DiskReport.Volume volume) {
        return new DiskReport.Volume(
                volume.name(),
                volume.holdsWal(),
                number(volume.freeBytes()),
                volume.totalBytes(),
                volume.untilFull(),
                volume.cause(),
                volume.resumeAtBytes());
    }

    private SiteReport site(SiteReport site) {
        return new SiteReport(
                site.own(),
                site.servers().stream().map(this::peer).toList(),
                site.problems(),
                site.lastPrimary().map(this::peer),
                site.writable(),
                site.rebuilding());
    }

    private PeerServer peer(PeerServer peer) {
        return new PeerServer(
                peer.address(),
                peer.system(),
                peer.primary(),
                peer.timeline(),
                peer.record(),
                peer.poolerPort(),
                peer.virtualIp(),
                peer.mismatches(),
                peer.slots(),
                lsn(peer.position()),
                peer.behind().map(this::duration),
                peer.warnings());
    }

    private Lsn lsn(Lsn lsn) {
        return new Lsn(number(lsn.value()));
    }

    /** Wraps beyond 292 years; such a report does not come out equal, and is sent whole. */
    private Duration duration(Duration duration) {
        return Duration.ofNanos(number(duration.toSeconds() * NANOS_PER_SECOND + duration.toNanosPart()));
    }

    private long number(long figure) {
        return replace.applyAsLong(figure);
    }
}
