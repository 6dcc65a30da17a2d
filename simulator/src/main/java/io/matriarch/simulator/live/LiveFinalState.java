package io.matriarch.simulator.live;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.invariant.FinalState;
import io.matriarch.simulator.lab.Lab;
import io.matriarch.simulator.lab.LabHost;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The state at the end of a live trial, from each server, etcd and the journal. */
final class LiveFinalState implements FinalState {

    /** Whether it is a standby, its upstream, and its timeline. */
    private static final String STATUS_QUERY = """
            select pg_is_in_recovery(),
                coalesce((select host(sender_host::inet) from pg_stat_wal_receiver where status = 'streaming'), ''),
                coalesce((select received_tli from pg_stat_wal_receiver),
                    case when pg_is_in_recovery() then (select timeline_id from pg_control_checkpoint())
                         else ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::int end)
            """;

    private final List<ClusterEvent> journal;
    private final String holder;
    private final SortedMap<InstanceId, Optional<ServerStatus>> statuses = new TreeMap<>();

    /** {@code upstream} is the address that the server streams from; empty if it does not stream. */
    private record ServerStatus(boolean isStandby, String upstream, Timeline timeline) {

        static ServerStatus parse(String line) {
            var fields = line.split("\\|", -1);
            return new ServerStatus(fields[0].equals("t"), fields[1], new Timeline(Integer.parseInt(fields[2])));
        }
    }

    private final List<LabHost> hosts;

    private LiveFinalState(List<LabHost> hosts, List<ClusterEvent> journal, String holder) {
        this.hosts = hosts;
        this.journal = List.copyOf(journal);
        this.holder = holder;
        hosts.forEach(
                host -> statuses.put(host.instance(), host.ask(STATUS_QUERY).map(ServerStatus::parse)));
    }

    /**
     * Queries the lab now.
     *
     * @param journal all events
     */
    static LiveFinalState of(Lab lab, List<ClusterEvent> journal) {
        return new LiveFinalState(lab.hosts(), journal, lab.holder());
    }

    /** The state by replay of the journal. The orchestrator's own state is verified through its API. */
    @Override
    public Optional<ClusterView> view() {
        if (journal.isEmpty()) {
            return Optional.empty();
        }
        var state = ClusterState.unknown(instances().getFirst().cluster());
        for (var event : journal) {
            state = state.evolve(event);
        }
        return Optional.of(new ClusterView(state, journal.size(), List.of()));
    }

    @Override
    public List<ClusterEvent> journal() {
        return journal;
    }

    @Override
    public Optional<String> codecMismatch() {
        return Optional.empty();
    }

    @Override
    public List<InstanceId> instances() {
        return List.copyOf(statuses.keySet());
    }

    private Optional<ServerStatus> of(InstanceId instance) {
        return statuses.getOrDefault(instance, Optional.empty());
    }

    @Override
    public boolean isWritable(InstanceId instance) {
        return of(instance).filter(answer -> !answer.isStandby()).isPresent();
    }

    @Override
    public boolean isRunning(InstanceId instance) {
        return of(instance).isPresent();
    }

    @Override
    public Optional<InstanceId> upstream(InstanceId instance) {
        return of(instance)
                .map(ServerStatus::upstream)
                .flatMap(address -> hosts.stream()
                        .filter(host -> host.address().equals(address))
                        .map(LabHost::instance)
                        .findFirst());
    }

    @Override
    public Optional<Timeline> timeline(InstanceId instance) {
        return of(instance).map(ServerStatus::timeline);
    }

    @Override
    public boolean hasLeftover(InstanceId instance) {
        return false;
    }

    @Override
    public List<String> slots(InstanceId instance) {
        return List.of();
    }

    @Override
    public List<String> inactiveSlots(InstanceId instance) {
        return List.of();
    }

    @Override
    public Optional<String> holder() {
        return Optional.of(holder).filter(name -> !name.isEmpty());
    }
}
