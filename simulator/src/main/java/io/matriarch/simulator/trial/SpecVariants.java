package io.matriarch.simulator.trial;

import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.PatroniTags;
import java.util.Optional;

/** Changed declarations of an instance, for the teardown. */
final class SpecVariants {

    private static final PatroniTags ONLY_READS = new PatroniTags(true, false, true, false, Optional.empty());

    private SpecVariants() {}

    static InstanceSpec onlyReading(InstanceSpec before) {
        var tags = new InstanceTags(false, InstanceTags.DEFAULT_WEIGHT, Optional.of(ONLY_READS));
        return new InstanceSpec(before.id(), before.address(), before.role()).withTags(Optional.of(tags));
    }

    static InstanceSpec delayed(InstanceSpec before) {
        return new InstanceSpec(before.id(), before.address(), DeclaredRole.DELAYED);
    }

    static InstanceSpec preferredByReaders(InstanceSpec spec) {
        var patroni = spec.tags().flatMap(InstanceTags::patroni);
        var tags = new InstanceTags(false, InstanceTags.DEFAULT_WEIGHT + 1, patroni);
        return new InstanceSpec(spec.id(), spec.address(), spec.role()).withTags(Optional.of(tags));
    }
}
