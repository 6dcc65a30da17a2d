package io.matriarch.core.observation;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.HostProbe;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.report.StorageReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.value.Withers;
import io.matriarch.protocol.wal.WalDamage;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * What is known of one instance, by the orchestrator's own clock.
 *
 * @param report the last one, which is kept after the channel is lost
 * @param reportedAt when it arrived
 * @param lastEnd the last end of WAL that it reported; a server that is starting reports none, and has lost nothing
 * @param stoppedSince since when all its reports say that no process of PostgreSQL is left
 * @param lastHealthyAt when it was last seen accepting writes under a lease
 * @param lastHeldAt when it was last seen holding the leader key as a standby, which is all that the leader of a
 *     standby cluster does
 * @param streamingSeenAt on a standby, when it was last seen streaming, confirmed by the primary
 * @param fencedAt when it was last fenced over SSH with nothing left running; cleared when its agent connects again
 * @param step what its supervisor is doing, for people
 * @param changes when its WAL position and its health last changed
 */
@Withers
public record NodeView(
        Contact contact,
        Optional<AgentReport> report,
        Optional<Instant> reportedAt,
        Optional<Lsn> lastEnd,
        Optional<Instant> stoppedSince,
        Optional<Instant> lastHealthyAt,
        Optional<Instant> lastHeldAt,
        Optional<Instant> streamingSeenAt,
        Optional<Instant> fencedAt,
        Optional<String> step,
        ReportChanges changes)
        implements NodeViewBuilder.With {

    /** Bytes of WAL that a server applies within about a second. */
    private static final long APPLIED_SOON = 64L << 20;

    private static final String UNTRIED = "not connected yet";

    /** An instance that has never connected. */
    public static NodeView unseen(Instant since) {
        return new NodeView(
                new Contact.Detached(since, false, UNTRIED),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                ReportChanges.NONE);
    }

    public NodeView attached(Instant at) {
        return with().contact(new Contact.Attached(at))
                .stoppedSince(Optional.empty())
                .fencedAt(Optional.empty())
                .step(Optional.empty())
                .build();
    }

    public NodeView detached(Instant at, boolean hostAnswers, String why) {
        var since = switch (contact) {
            case Contact.Attached a -> at;
            case Contact.Detached d -> d.since();
        };
        return withContact(new Contact.Detached(since, hostAnswers, why));
    }

    public NodeView reported(AgentReport next, Instant at) {
        return new NodeView(
                contact,
                Optional.of(next),
                Optional.of(at),
                next.postgres().position().or(() -> lastEnd),
                next.postgres().isStopped() ? stoppedSince.or(() -> Optional.of(at)) : Optional.empty(),
                next.servesWrites() ? Optional.of(at) : lastHealthyAt,
                next.holdsKeyAsStandby() ? Optional.of(at) : lastHeldAt,
                streamingSeenAt,
                fencedAt,
                step,
                changes.after(report, lastEnd, next, at));
    }

    public NodeView streaming(Instant at) {
        return with().streamingSeenAt(Optional.of(at))
                .changes(changes.caughtUp(postgres()))
                .build();
    }

    public NodeView fenced(Instant at) {
        return with().fencedAt(Optional.of(at)).changes(changes.fenced()).build();
    }

    /** With what its agent saw before this decider began. */
    public NodeView withWalUnchangedSince(Instant since) {
        return withChanges(new ReportChanges(
                Optional.of(since), changes.healthAt(), changes.fencedSinceReport(), changes.highest()));
    }

    public NodeView withActivity(String what) {
        return withStep(Optional.of(what));
    }

    /** After one more failed attempt to connect. An agent that has reported keeps the reason of its loss. */
    public NodeView failedAgain(String why) {
        return (contact instanceof Contact.Detached gone && report.isEmpty()
                        ? withContact(new Contact.Detached(gone.since(), gone.hostAnswers(), why))
                        : this)
                .withActivity(why);
    }

    /** Of an agent that has never reported: whether a login to its host has failed, and no later one has begun to install it. */
    public boolean hasFailedLogin() {
        return contact instanceof Contact.Detached(var _, var hostAnswers, var why)
                && !hostAnswers
                && !why.equals(UNTRIED)
                && !isBeingInstalled();
    }

    /** Whether a login has begun to install or start its agent. A lost host ends that only at the next failed login. */
    public boolean isBeingInstalled() {
        return contact instanceof Contact.Detached gone
                && !step.orElse(gone.why()).equals(gone.why());
    }

    public boolean isAttached() {
        return switch (contact) {
            case Contact.Attached a -> true;
            case Contact.Detached d -> false;
        };
    }

    /** The last report, if it came over the agent's current connection. */
    public Optional<AgentReport> currentReport() {
        return switch (contact) {
            case Contact.Attached here ->
                report.filter(
                        r -> reportedAt.filter(at -> !at.isBefore(here.since())).isPresent());
            case Contact.Detached _ -> Optional.empty();
        };
    }

    /** The server, when its agent has ever reported. */
    public Optional<PostgresReport> postgres() {
        return report.map(AgentReport::postgres);
    }

    /** What its agent last reported of its storage. */
    public StorageReport storage() {
        return report.flatMap(AgentReport::storage).orElse(StorageReport.NONE);
    }

    /** Where its recovery would end, as far as is known. */
    public Optional<Lsn> readable() {
        return storage().damage().map(WalDamage::readable).orElseGet(this::position);
    }

    /** The end of the WAL it is known to have. */
    public Optional<Lsn> position() {
        return postgres().flatMap(PostgresReport::position);
    }

    /**
     * The WAL that it has to replay before a promotion, in whole {@link #APPLIED_SOON}. A smaller difference takes only
     * a moment, and depends on when it reported.
     */
    public long backlog() {
        var replayed = postgres().flatMap(PostgresReport::replayed);
        return replayed.isPresent()
                ? position()
                        .map(end -> end.bytesAheadOf(replayed.get()) / APPLIED_SOON)
                        .orElse(0L)
                : 0;
    }

    /** Whether its last report, which may be old, showed a running standby. */
    public boolean isRunningStandby() {
        return postgres()
                .filter(server -> server.state() == ServerState.RUNNING)
                .flatMap(PostgresReport::role)
                .filter(role -> role == ServerRole.STANDBY)
                .isPresent();
    }

    /** Whether it was seen to stream from {@code leader} since that one's promotion, confirmed by it. */
    public boolean hasStreamedFrom(Leadership leader) {
        return streamingSeenAt.filter(leader.since()::isBefore).isPresent();
    }

    /** Whether its last report showed a standby that had had a message directly from that server within that time. */
    public boolean receivesFrom(NodeAddress leader, Duration within) {
        return streamFrom(leader)
                .flatMap(upstream -> upstream.silence())
                .filter(silence -> silence.compareTo(within) < 0)
                .isPresent();
    }

    /** Whether its last report showed a standby that streams from that server, not from another standby. */
    public boolean streamsFrom(NodeAddress leader) {
        return streamFrom(leader).isPresent();
    }

    private Optional<PostgresReport.Upstream> streamFrom(NodeAddress server) {
        return postgres()
                .flatMap(PostgresReport::upstream)
                .filter(upstream -> upstream.streaming())
                .filter(upstream -> upstream.address().filter(server::equals).isPresent()
                        || upstream.address().isEmpty());
    }

    /** What its last report says of the host at {@code address}. */
    public Optional<HostProbe.Result> probed(NodeAddress address) {
        return report.flatMap(AgentReport::probe)
                .filter(probe -> probe.address().equals(address))
                .map(HostProbe::result);
    }

    /** Whether it reported after {@code moment}. */
    public boolean reportedAfter(Instant moment) {
        return reportedAt.filter(at -> at.isAfter(moment)).isPresent();
    }

    /** Whether it last reported data whose WAL positions say nothing about the cluster's, as after an upgrade or its rollback. */
    public boolean isOfAnotherSystem(ClusterState state) {
        var system = postgres().flatMap(PostgresReport::system);
        return system.isPresent() && state.system().isPresent() && !system.equals(state.system());
    }
}
