package io.matriarch.simulator.fault;

import io.matriarch.protocol.spec.CrossZoneSync;
import io.matriarch.simulator.time.RandomSource;
import java.util.List;

/** Plans in which all hosts of one zone fail at once. */
final class ZonePlans {

    /** With three, a standby in another zone is left after the loss of any one. */
    static final ZoneLayout LAYOUT = new ZoneLayout(3, CrossZoneSync.REQUIRE);

    static final List<FaultKind> KINDS = List.of(FaultKind.HOST_CRASHED, FaultKind.POWER_LOST, FaultKind.NODE_CUT_OFF);

    private static final int OTHER_ZONE_IN = 4;

    private ZonePlans() {}

    /** The loss of a zone, mostly the primary's, at the time and for the length of {@code single}. */
    static List<PlannedFault> loss(PlannedFault single, RandomSource randomSource) {
        var random = randomSource.of("plan zone");
        var zone = random.nextInt(OTHER_ZONE_IN) == 0 ? Target.OTHER_ZONE : Target.LEADER_ZONE;
        var fault = FaultParts.build(single.fault().kind(), List.of(zone));
        return List.of(new PlannedFault(single.at(), single.lasts(), fault));
    }
}
