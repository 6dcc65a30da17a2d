package io.matriarch.simulator.trial;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.PatroniTags;
import io.matriarch.simulator.fault.FaultPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Draws the instances' declarations. Those that are never promoted are offline or {@code nofailover}, and perhaps
 * {@code nosync} or cascading. If there are any, another instance may have a higher priority, and one be the source of
 * clones.
 */
final class MemberSpecs {

    /** The high priority exposes code that ignores {@code nofailover}. */
    private static final PatroniTags NEVER_LEADS = tags(true, false, Optional.empty(), 3);

    private static final PatroniTags ONLY_FOLLOWS = tags(true, true, Optional.empty(), 3);
    private static final PatroniTags PREFERRED = tags(false, false, Optional.empty(), 2);
    private static final PatroniTags COPIED = new PatroniTags(false, false, false, true, Optional.empty());

    private MemberSpecs() {}

    /** @param between draws the cascading and clone tags */
    static List<InstanceSpec> of(
            ClusterName cluster, FaultPlan plan, RandomGenerator randomSource, RandomGenerator between) {
        var leading = plan.nodes() - plan.offline();
        var preferred = plan.offline() > 0 && randomSource.nextBoolean() ? leading : 0;
        var relay = new InstanceId(cluster, 2);
        var members = new ArrayList<InstanceSpec>();
        for (var seq = 1; seq <= plan.nodes(); seq++) {
            var id = new InstanceId(cluster, seq);
            var address = new NodeAddress("10.0.0." + seq);
            if (seq > leading) {
                members.add(
                        switch (randomSource.nextInt(3)) {
                            case 0 -> new InstanceSpec(id, address, DeclaredRole.OFFLINE);
                            case 1 -> new InstanceSpec(id, address, DeclaredRole.REPLICA).withTags(tagged(NEVER_LEADS));
                            default -> {
                                var tags =
                                        between.nextBoolean() ? tags(true, true, Optional.of(relay), 3) : ONLY_FOLLOWS;
                                yield new InstanceSpec(id, address, DeclaredRole.REPLICA).withTags(tagged(tags));
                            }
                        });
            } else {
                var copied = plan.offline() > 0 && id.equals(relay) && seq != preferred && between.nextBoolean();
                members.add(new InstanceSpec(id, address, seq == 1 ? DeclaredRole.PRIMARY : DeclaredRole.REPLICA)
                        .withTags(seq == preferred ? tagged(PREFERRED) : copied ? tagged(COPIED) : Optional.empty()));
            }
        }
        return members.stream().map(plan.sync()::tag).map(plan.zones()::place).toList();
    }

    private static PatroniTags tags(
            boolean nofailover, boolean nosync, Optional<InstanceId> replicatefrom, int priority) {
        return new PatroniTags(nofailover, false, nosync, false, replicatefrom).withPriority(Optional.of(priority));
    }

    private static Optional<InstanceTags> tagged(PatroniTags tags) {
        return Optional.of(new InstanceTags(false, InstanceTags.DEFAULT_WEIGHT, Optional.of(tags)));
    }
}
