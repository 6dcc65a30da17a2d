package io.matriarch.etcd.decider;

import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.etcd.client.EtcdTransaction.Stored;
import io.matriarch.protocol.agent.AgentOrders;
import io.matriarch.protocol.agent.MemberReport;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.state.ClusterState;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The keys of {@link DeciderKeys} as of one revision of etcd.
 *
 * @param holder the decider key
 * @param members what was read of each member; an orchestrator reads none
 */
public record DeciderView(
        Optional<Stored> holder,
        Value<Base> base,
        Value<Head> head,
        Value<AgentOrders> orders,
        LeaderKey leader,
        SortedMap<InstanceId, Member> members) {

    /**
     * A key's content.
     *
     * @param content empty if the key is absent or cannot be parsed
     * @param revision at which it was last written; 0 if it is absent
     */
    public record Value<T>(Optional<T> content, long revision) {}

    /** The state after {@code sequence} events of the journal. */
    public record Base(long sequence, ClusterState state) {}

    /** The state after {@code entries} entries of the decision log. */
    public record Head(int entries, ClusterState state) {}

    /** @param registered whether its member key exists */
    public record Member(boolean registered, Value<MemberReport> report) {}

    /** The state to decide on; empty if none is stored, or the end of the log cannot be parsed. */
    public Optional<ClusterState> state() {
        return base.content()
                .flatMap(stored -> head.revision() == 0
                        ? Optional.of(stored.state())
                        : head.content().map(Head::state));
    }

    /** The length of the decision log. */
    public int entries() {
        return head.content().map(Head::entries).orElse(0);
    }

    /** The decider key, if an agent holds it. */
    public Optional<Stored> agent() {
        return holder.filter(key -> !DeciderKeys.isOrchestrator(key.value()));
    }

    /** Whether the decider key is bound to that lease. */
    public boolean isHeldWith(long leaseId) {
        return holder.filter(key -> key.leaseId() == leaseId).isPresent();
    }

    long holderRevision() {
        return holder.map(Stored::modRevision).orElse(0L);
    }
}
