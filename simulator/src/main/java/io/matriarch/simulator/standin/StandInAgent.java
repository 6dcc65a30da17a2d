package io.matriarch.simulator.standin;

import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.HostProbe;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.StandbyLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Follows assignments, and reports as often as a real agent does. Refuses tasks such as a restart or a backup. */
final class StandInAgent {

    private static final long REPORT_EVERY_NANOS = Duration.ofMillis(500).toNanos();

    /** Polls are not punctual; without this a report would often wait for the next one. */
    private static final long EARLY_NANOS = Duration.ofMillis(100).toNanos();

    private final InstanceId instance;
    private final StandInFleet fleet;
    private final StandInServer server = new StandInServer();
    private Consumer<FromAgent> orchestrator = _ -> {};
    private @Nullable Configured configured;
    private @Nullable Assignment assignment;
    private @Nullable AgentReport reported;
    private long reportedNanos;
    private long sequence;

    /** When it last received WAL under its present assignment. */
    private Optional<Long> receivedNanos = Optional.empty();

    private boolean lost;

    private record Configured(AgentConfig config, Timings timings, StandInLease lease) {}

    StandInAgent(InstanceId instance, StandInFleet fleet) {
        this.instance = instance;
        this.fleet = fleet;
    }

    void receive(ToAgent message, Consumer<FromAgent> channel) {
        if (lost) {
            return;
        }
        switch (message) {
            case ToAgent.Hello _ -> {
                orchestrator = channel;
                reported = null;
                channel.accept(new FromAgent.Welcome(ToAgent.PROTOCOL_VERSION, "stand-in", instance, 1));
            }
            case ToAgent.Configure(var config) -> {
                var lease = configured == null ? new StandInLease(fleet, config, this::poll) : configured.lease();
                configured = new Configured(config, Timings.of(config.settings()), lease);
                server.configure(config);
                poll();
            }
            case ToAgent.Assign(var next) -> assign(next, channel);
            case ToAgent.RequestReport _ -> {
                reported = null;
                poll();
            }
            case ToAgent.ReadCatalog _, ToAgent.Reconnect _, ToAgent.Jobs _, ToAgent.StopConsumers _ -> {}
            case ToAgent.Drain _ -> {}
            case ToAgent.ChangeCatalog(var order, var _) -> {
                server.carryOut(order);
                poll();
            }
            case ToAgent.FindDrift(var question, var _) ->
                channel.accept(new FromAgent.DriftFound(question, DriftReport.NONE));
            case ToAgent.Perform task ->
                channel.accept(new FromAgent.Rejected(Optional.of(task.operation()), "a stand-in performs no tasks"));
            case ToAgent.Consider _,
                    ToAgent.Replied _,
                    ToAgent.Reload _,
                    ToAgent.Cancel _,
                    ToAgent.Confirm _,
                    ToAgent.Upgrade _,
                    ToAgent.Links _,
                    ToAgent.Retire _ -> {}
        }
    }

    private void assign(Assignment next, Consumer<FromAgent> channel) {
        if (next.epoch().isBefore(accepted())) {
            channel.accept(new FromAgent.StaleEpoch(next.epoch(), accepted()));
        } else if (!next.equals(assignment)) {
            assignment = next;
            receivedNanos = Optional.empty();
            poll();
        }
    }

    void lose() {
        lost = true;
    }

    void poll() {
        if (lost || configured == null) {
            return;
        }
        converge(configured.lease());
        var report = report(configured);
        var streams = receivedNanos.isPresent();
        var every = Math.max(
                REPORT_EVERY_NANOS, streams ? configured.timings().silence().toNanos() / 2 : 0);
        if (reported == null
                || !report.differsOnlyInNumbers(reported)
                || fleet.nanos() - reportedNanos >= every - EARLY_NANOS) {
            sequence++;
            reported = report;
            reportedNanos = fleet.nanos();
            orchestrator.accept(new FromAgent.Reported(report));
        }
    }

    private void converge(StandInLease lease) {
        if (assignment instanceof Assignment.Lead lead) {
            lease.hold(lead);
            if (lease.epoch().equals(Optional.of(lead.epoch()))) {
                if (server.is(ServerRole.STANDBY)) {
                    fleet.promoted();
                }
                server.runAsPrimary(lead);
            }
            return;
        }
        server.demote();
        lease.release();
        if (assignment instanceof Assignment.Follow follow && follow.leaderReady()) {
            fleet.find(follow.leader())
                    .filter(leader -> !leader.lost && leader.server.is(ServerRole.PRIMARY))
                    .ifPresent(leader -> {
                        server.streamFrom(leader.server);
                        receivedNanos = Optional.of(fleet.nanos());
                    });
        }
    }

    private Epoch accepted() {
        return assignment == null ? Epoch.NONE : assignment.epoch();
    }

    private Optional<Assignment.Follow> following() {
        return assignment instanceof Assignment.Follow follow && receivedNanos.isPresent()
                ? Optional.of(follow)
                : Optional.empty();
    }

    private AgentReport report(Configured with) {
        var silence =
                Duration.ofNanos(receivedNanos.map(at -> fleet.nanos() - at).orElse(0L));
        var held = with.lease().epoch();
        var timings = with.timings();
        // A real standby probes after three quarters of the silence, and waits for the handshake.
        var probedAfterNanos =
                timings.silence().toNanos() * 3 / 4 + timings.probe().toNanos();
        var probe = following()
                .filter(follow -> follow.quorum() && silence.toNanos() >= probedAfterNanos)
                .filter(follow -> fleet.find(follow.leader())
                        .filter(leader -> leader.lost)
                        .isPresent())
                .map(follow -> new HostProbe(follow.leaderAddress(), HostProbe.Result.NO_ANSWER));
        var detached = server.is(ServerRole.STANDBY) && receivedNanos.isEmpty();
        return new AgentReport(
                        sequence + 1,
                        instance,
                        accepted(),
                        server.report(
                                following().map(follow -> server.upstream(follow, silence)), standbys(with.config())),
                        held,
                        held.isPresent()
                                ? timings.lease().ttl().minus(timings.lease().margin())
                                : Duration.ZERO,
                        Optional.empty(),
                        List.of(),
                        Optional.empty())
                .with()
                .pledged(Optional.of(accepted()).filter(_ -> detached))
                .probe(probe)
                .build();
    }

    private List<StandbyLink> standbys(AgentConfig config) {
        var links = new ArrayList<StandbyLink>();
        if (server.is(ServerRole.PRIMARY)) {
            for (var member : config.members()) {
                fleet.find(member.instance())
                        .filter(standby -> !standby.lost)
                        .ifPresent(standby -> standby.following()
                                .filter(follow -> follow.leader().equals(instance))
                                .ifPresent(follow -> links.add(
                                        standby.server.link(StandbyName.of(standby.instance, follow.nameEpoch())))));
            }
        }
        return links;
    }
}
