package io.matriarch.orchestrator.handover;

import io.matriarch.core.observation.Timings;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.protocol.host.Software;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/** Work on several hosts at once. A {@link HandoverFailure} names every host on which it has failed. */
record ParallelHosts(HandoverHosts remote, Executor threads) {

    static List<NodeProfile> of(List<InstanceSpec> instances, ClusterSettings settings) {
        return instances.stream()
                .map(instance -> new NodeProfile(
                        instance.id(),
                        instance.address(),
                        instance.settingsIn(settings),
                        List.of(),
                        Timings.of(settings).lease()))
                .toList();
    }

    static List<NodeProfile> of(ClusterState state) {
        return of(state.instances().values().stream().map(InstanceState::spec).toList(), state.settings());
    }

    List<String> run(NodeProfile host, String action) {
        return remote.run(host, action, List.of());
    }

    /** Runs the action everywhere, and returns the hosts on which it has succeeded. */
    List<NodeProfile> succeeding(List<NodeProfile> hosts, String action) {
        return map(hosts, host -> {
                    try {
                        run(host, action);
                        return List.of(host);
                    } catch (HandoverFailure failed) {
                        return List.<NodeProfile>of();
                    }
                })
                .stream()
                .flatMap(List::stream)
                .toList();
    }

    /** Tries one host after the other. */
    void onAny(List<NodeProfile> hosts, String action) {
        var reasons = new ArrayList<String>();
        for (var host : hosts) {
            try {
                run(host, action);
                return;
            } catch (HandoverFailure failed) {
                reasons.addAll(failed.reasons());
            }
        }
        HandoverFailure.throwIfAny(reasons);
    }

    ClusterSurvey survey(List<NodeProfile> hosts) {
        return new ClusterSurvey(
                map(hosts, host -> HostSurvey.of(host.instance(), host.address(), run(host, "survey"))));
    }

    /** A host that fails does not block the adoption, because its agent makes the same comparison later. */
    List<String> differences(List<NodeProfile> hosts, InstanceId leader) {
        return ServerSoftware.differences(map(hosts, host -> {
            var leads = host.instance().equals(leader);
            try {
                var found = ServerSoftware.of(
                        host.instance(), remote.run(host, ServerSoftware.ACTION, ServerSoftware.ARGUMENTS));
                return new ServerSoftware(host.instance(), leads, found.software(), found.gap());
            } catch (HandoverFailure failed) {
                return new ServerSoftware(
                        host.instance(),
                        leads,
                        Software.NONE,
                        failed.reasons().stream().findFirst());
            }
        }));
    }

    void each(List<NodeProfile> hosts, Consumer<NodeProfile> work) {
        map(hosts, host -> {
            work.accept(host);
            return host;
        });
    }

    <T> List<T> map(List<NodeProfile> hosts, Function<NodeProfile, T> work) {
        var running = hosts.stream()
                .map(host -> CompletableFuture.supplyAsync(() -> work.apply(host), threads))
                .toList();
        var results = new ArrayList<T>();
        var reasons = new ArrayList<String>();
        for (var i = 0; i < hosts.size(); i++) {
            try {
                results.add(running.get(i).join());
            } catch (CompletionException failed) {
                reasons.addAll(
                        failed.getCause() instanceof HandoverFailure known
                                ? known.reasons()
                                : List.of(hosts.get(i).address() + ": " + failed.getCause()));
            }
        }
        HandoverFailure.throwIfAny(reasons);
        return results;
    }
}
