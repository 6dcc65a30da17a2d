package io.matriarch.protocol.leadership;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import java.util.Optional;

/**
 * The {@code application_name} under which a standby streams. In quorum mode it carries the epoch, as in {@code
 * pg-test-2@5}. A primary accepts only the names of its own epoch as synchronous standbys, so a standby that reconnects
 * to an old primary cannot acknowledge its commits.
 */
public final class StandbyName {

    private StandbyName() {}

    /** @param epoch absent, or {@link Epoch#NONE}, in durability mode async */
    public static String of(InstanceId standby, Optional<Epoch> epoch) {
        return epoch.filter(Epoch.NONE::isBefore).map(e -> standby + "@" + e).orElseGet(standby::value);
    }

    /** Whether it is the name of that instance, in whatever epoch. */
    public static boolean isOf(InstanceId instance, String name) {
        var plain = instance.value();
        return name.startsWith(plain) && (name.length() == plain.length() || name.charAt(plain.length()) == '@');
    }

    /** Whether it is the name of any instance that this cluster could have, in whatever epoch. */
    public static boolean isIn(ClusterName cluster, String name) {
        return name.matches(cluster + "-[0-9]+(@[0-9]+)?");
    }
}
