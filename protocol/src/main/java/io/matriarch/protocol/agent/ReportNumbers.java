package io.matriarch.protocol.agent;

import io.matriarch.protocol.disk.DiskReport;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.Replay;
import io.matriarch.protocol.report.PostgresReport.StandbyLink;
import io.matriarch.protocol.report.PostgresReport.Upstream;
import io.matriarch.protocol.report.ResourceHeadroom;
import io.matriarch.protocol.report.ResourceHeadroom.Disk;
import io.matriarch.protocol.report.ServerAge;
import io.matriarch.protocol.site.PeerServer;
import io.matriarch.protocol.site.SiteReport;
import java.time.Duration;
import java.util.function.LongUnaryOperator;

/**
 * Passes the numbers of a report that change all the time through {@code replace}, in the order of {@link
 * ReportDeltas#FORMAT}.
 */
record ReportNumbers(LongUnaryOperator replace) {

    private static final long NANOS_PER_SECOND = 1_000_000_000;

    AgentReport of(AgentReport report) {
        return report.with()
                .sequence(number(report.sequence()))
                .postgres(server(report.postgres()))
                .authority(duration(report.authority()))
                .site(report.site().map(this::site))
                .build();
    }

    private PostgresReport server(PostgresReport server) {
        return server.with()
                .position(server.position().map(this::lsn))
                .replayed(server.replayed().map(this::lsn))
                .upstream(server.upstream().map(this::upstream))
                .standbys(server.standbys().stream().map(this::standby).toList())
                .supplies(supplies(server.supplies()))
                .replay(server.replay().map(this::replay))
                .build();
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

    private ResourceHeadroom supplies(ResourceHeadroom supplies) {
        return new ResourceHeadroom(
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
        return volume.withFreeBytes(number(volume.freeBytes()));
    }

    private SiteReport site(SiteReport site) {
        return site.with()
                .servers(site.servers().stream().map(this::peer).toList())
                .lastPrimary(site.lastPrimary().map(this::peer))
                .build();
    }

    private PeerServer peer(PeerServer peer) {
        return peer.with()
                .position(lsn(peer.position()))
                .behind(peer.behind().map(this::duration))
                .build();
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
