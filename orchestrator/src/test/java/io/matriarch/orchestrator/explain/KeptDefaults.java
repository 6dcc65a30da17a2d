package io.matriarch.orchestrator.explain;

import io.matriarch.orchestrator.defaults.ChangedDefault;
import io.matriarch.orchestrator.defaults.ChangedDefaults;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Scenes have the settings of an earlier release, for which {@code risk} names every changed default. */
public final class KeptDefaults {

    private KeptDefaults() {}

    /** As if its inventory declared those settings. */
    public static ClusterState in(ClusterState state) {
        var named = new TreeMap<>(state.settings().named().orElseGet(TreeMap::new));
        named.put(
                NamedSetting.KEPT_DEFAULTS.key(),
                ChangedDefaults.ALL.stream().map(ChangedDefault::key).collect(Collectors.joining(",")));
        return state.evolve(new ClusterReconfigured(state.settings().withNamed(named), Instant.EPOCH));
    }
}
