package io.matriarch.protocol.upgrade;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Optional;

/**
 * What an operator accepts for a major upgrade, besides the loss of slots.
 *
 * @param trusted the roles whose code may run as the superuser
 * @param resetSubscriptions whether subscriptions may lose their positions
 * @param reversible true if all tables are published, so that the fallback follows the new primary
 */
public record UpgradeConsent(
        List<String> trusted,
        boolean resetSubscriptions,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> reversible) {

    public static final UpgradeConsent NONE = new UpgradeConsent(List.of(), false, Optional.empty());

    public UpgradeConsent {
        trusted = List.copyOf(trusted);
        reversible = reversible.filter(given -> given);
    }
}
