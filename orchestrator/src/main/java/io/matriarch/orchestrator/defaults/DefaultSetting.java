package io.matriarch.orchestrator.defaults;

import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/** A changed default that is one value of a {@link NamedSetting}. */
record DefaultSetting(
        NamedSetting<?> setting,
        String value,
        String formerValue,
        Function<ClusterSettings, Optional<String>> effects,
        Function<ClusterSettings, Optional<String>> harms,
        BiFunction<ConnectedClients, ClusterSettings, Optional<String>> clientHarm)
        implements ChangedDefault {

    DefaultSetting(
            NamedSetting<?> setting,
            String value,
            String formerValue,
            Function<ClusterSettings, Optional<String>> effects,
            Function<ClusterSettings, Optional<String>> harms) {
        this(setting, value, formerValue, effects, harms, (_, _) -> Optional.empty());
    }

    DefaultSetting unless(BiFunction<ConnectedClients, ClusterSettings, Optional<String>> harm) {
        return new DefaultSetting(setting, value, formerValue, effects, harms, harm);
    }

    @Override
    public Optional<String> harmTo(ConnectedClients clients, ClusterSettings settings) {
        return effects.apply(settings).flatMap(_ -> clientHarm.apply(clients, settings));
    }

    @Override
    public String key() {
        return setting.key();
    }

    @Override
    public ClusterSettings appliedTo(ClusterSettings settings, List<InstanceSpec> members) {
        var named = new TreeMap<>(settings.named().orElseGet(TreeMap::new));
        named.putIfAbsent(key(), value);
        return settings.withNamed(named);
    }

    @Override
    public Optional<String> effect(ClusterSettings settings, List<InstanceSpec> members) {
        return effects.apply(settings);
    }

    @Override
    public Optional<String> harm(ClusterSettings settings, List<InstanceSpec> members) {
        return harms.apply(settings);
    }
}
