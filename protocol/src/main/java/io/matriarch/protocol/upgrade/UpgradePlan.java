package io.matriarch.protocol.upgrade;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.InstanceId;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a major upgrade is to do.
 *
 * @param from the major version that runs
 * @param primary where pg_upgrade runs
 * @param fallback the standby that stays stopped on the old version until the operator decides; absent if that was waived
 * @param dryRun whether it ends after the rehearsal
 * @param dropSlots whether the operator accepts the loss of the replication slots that cannot carry over
 * @param consent absent without any
 */
public record UpgradePlan(
        int from,
        int to,
        InstanceId primary,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<InstanceId> fallback,
        boolean dryRun,
        boolean dropSlots,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<UpgradeConsent> consent) {

    public UpgradePlan {
        consent = consent.filter(given -> !given.equals(UpgradeConsent.NONE));
    }

    /** Whether the fallback follows the new primary. */
    public boolean reversible() {
        return consent.flatMap(UpgradeConsent::reversible).isPresent();
    }

    /** Why the upgrade does not go on after that rehearsal: it would lose something without consent. */
    public Optional<String> objectionTo(StepResult rehearsal) {
        var slots = Optional.of(rehearsal.lostSlots())
                .filter(lost -> !lost.isEmpty() && !dropSlots)
                .map(lost ->
                        "these replication slots cannot carry over: %s; drop them, or accept that with --drop-slots"
                                .formatted(String.join(", ", lost)));
        var subscriptions = rehearsal
                .lostSubscriptions()
                .filter(_ -> !consent.orElse(UpgradeConsent.NONE).resetSubscriptions())
                .map(lost ->
                        "these subscriptions would lose their positions, and their tables would have to be copied again: %s; drop them, or accept that with --reset-subscriptions"
                                .formatted(String.join(", ", lost)));
        return Stream.concat(slots.stream(), subscriptions.stream()).reduce("%s. And %s"::formatted);
    }
}
