package io.matriarch.agent.identity;

import io.matriarch.etcd.client.EtcdStep;
import io.matriarch.etcd.decider.DeciderKeys;
import io.matriarch.etcd.decider.DeciderProtocol;
import io.matriarch.etcd.lease.LeaderKeys;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Lifecycle;
import java.util.List;
import java.util.Optional;

/**
 * The evidence that a machine is not the member whose files it has (ADR 74). Without evidence it is that member.
 *
 * @param hadAddress whether these files record that the member's address was one of their machine's own; behind NAT it never is
 * @param hasAddress whether it is now; absent if that cannot be told
 */
public record Identity(AgentConfig config, boolean hadAddress, Optional<Boolean> hasAddress) {

    /** Why this may be a copy of the member's machine. It is also so while the network has not come up. */
    public Optional<String> lacksAddress() {
        return hadAddress && hasAddress.equals(Optional.of(false))
                ? Optional.of("this machine does not have the address %s, which the machine of %s had"
                        .formatted(config.address(), config.instance()))
                : Optional.empty();
    }

    /** Why this machine is no longer a member. An older state, as in a restored etcd, proves nothing. */
    public Optional<String> removalIn(ClusterState state) {
        var self = config.instance();
        var own = Member.of(self, config.members()).flatMap(Member::incarnation).orElse(0L);
        var successor = state.instance(self)
                .filter(_ -> state.lifecycle() != Lifecycle.REMOVED)
                .map(member -> member.spec().address());
        var wasAddedAgain = successor.equals(Optional.of(config.address())) && hasAddress.orElse(false);
        return state.incarnation(self) <= own || wasAddedAgain
                ? Optional.empty()
                : Optional.of("%s was removed from its cluster%s"
                        .formatted(
                                self,
                                successor
                                        .map(", and the member of that name is now at %s"::formatted)
                                        .orElse("")));
    }

    /** The read from etcd that {@link #removalIn} needs. */
    public EtcdStep<Optional<ClusterState>> question() {
        var keys =
                LeaderKeys.of(config.settings().namespace(), config.instance().cluster());
        return new DeciderProtocol(new DeciderKeys(keys), List.of()).storedState();
    }
}
