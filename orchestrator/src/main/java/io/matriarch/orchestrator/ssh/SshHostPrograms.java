package io.matriarch.orchestrator.ssh;

import io.matriarch.core.host.FleetHost;
import io.matriarch.core.observation.Timings;
import io.matriarch.orchestrator.host.HostPrograms;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.HostEligibility;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Runs {@code maintain.sh} and {@code addresses.sh}, each in a session of its own. */
record SshHostPrograms(SshConnector connector, AgentInstallation installation) implements HostPrograms {

    private static final String SCRIPT = RemoteScript.read("maintain.sh");
    private static final String ADDRESSES = RemoteScript.read("addresses.sh");
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    @Override
    public HostPrograms.Result run(FleetHost host, OperationId operation, HostPrograms.Action action) {
        var arguments = List.of(
                AgentHost.home(installation, host.id()),
                operation.value(),
                action.name().toLowerCase(Locale.ROOT),
                host.work().flatMap(HostWork::failure).isPresent() ? "await" : "start");
        try (var session = connector.connectSeparately(profile(host))) {
            var answer = session.feed(SCRIPT, arguments, new byte[0], TIMEOUT);
            if (!answer.succeeded()) {
                return new HostPrograms.Result.Unknown(answer.error());
            }
            return answer.has("done")
                    ? new HostPrograms.Result.Done()
                    : answer.value("failed")
                            .<HostPrograms.Result>map(HostPrograms.Result.Failed::new)
                            .orElseGet(HostPrograms.Result.Running::new);
        } catch (SshFailure failure) {
            return new HostPrograms.Result.Unknown(failure.why());
        }
    }

    @Override
    public Optional<List<String>> addresses(FleetHost host) {
        try (var session = connector.connectSeparately(profile(host))) {
            return session.feed(ADDRESSES, List.of(), new byte[0], TIMEOUT)
                    .value("addresses")
                    .map(line -> List.of(line.split(" ", -1)));
        } catch (SshFailure unreachable) {
            return Optional.empty();
        }
    }

    private static NodeProfile profile(FleetHost host) {
        return profile(host.cluster(), host.member().spec());
    }

    /** Enough to connect to that member. */
    static NodeProfile profile(ClusterState cluster, InstanceSpec member) {
        var settings = cluster.settingsOf(member.id());
        return new NodeProfile(
                member.id(),
                member.address(),
                settings,
                HostEligibility.members(cluster),
                Timings.of(settings).lease());
    }
}
