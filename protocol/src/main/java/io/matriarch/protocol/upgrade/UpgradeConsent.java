package io.matriarch.protocol.upgrade;

import java.util.List;

/**
 * What an operator accepts for a major upgrade, besides the loss of slots.
 *
 * @param trusted the roles whose code may run as the superuser
 * @param resetSubscriptions whether subscriptions may lose their positions
 */
public record UpgradeConsent(List<String> trusted, boolean resetSubscriptions) {

    public static final UpgradeConsent NONE = new UpgradeConsent(List.of(), false);

    public UpgradeConsent {
        trusted = List.copyOf(trusted);
    }
}
