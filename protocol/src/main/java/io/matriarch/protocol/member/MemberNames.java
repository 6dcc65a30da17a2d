package io.matriarch.protocol.member;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The names under which members appear in Patroni's keys and REST API ({@code patroni_name}). vip-manager compares the leader key with such a name.
 *
 * @param declared the instances whose name is not their id
 */
public record MemberNames(SortedMap<InstanceId, String> declared) {

    public static final MemberNames NONE = new MemberNames(new TreeMap<>());

    public MemberNames {
        declared = Collections.unmodifiableSortedMap(new TreeMap<>(declared));
    }

    public static MemberNames of(ClusterSettings settings) {
        return settings.declared(NamedSetting.MEMBER_NAMES)
                .map(MemberNames::parse)
                .orElse(NONE);
    }

    /** By the settings of {@code self}, which keeps its name although an inventory has left it out. */
    public static MemberNames of(ClusterSettings settings, InstanceId self) {
        var names = new TreeMap<>(of(settings).declared);
        settings.declared(NamedSetting.MEMBER_NAME).ifPresent(name -> names.put(self, name));
        return new MemberNames(names);
    }

    private static MemberNames parse(String text) {
        var names = new TreeMap<InstanceId, String>();
        for (var pair : text.split(",", -1)) {
            var parts = pair.split("=", 2);
            names.put(InstanceId.parse(parts[0]), parts[1]);
        }
        return new MemberNames(names);
    }

    public String nameOf(InstanceId instance) {
        return declared.getOrDefault(instance, instance.value());
    }

    /** The id, as text, of the instance that has this name; any other text unchanged. */
    public String idOf(String name) {
        return declared.entrySet().stream()
                .filter(entry -> entry.getValue().equals(name))
                .map(entry -> entry.getKey().value())
                .findFirst()
                .orElse(name);
    }

    /** {@code settings} with these names. */
    public ClusterSettings declaredIn(ClusterSettings settings) {
        var named = new TreeMap<>(settings.named().orElseGet(TreeMap::new));
        named.remove(NamedSetting.MEMBER_NAMES.key());
        if (!declared.isEmpty()) {
            named.put(
                    NamedSetting.MEMBER_NAMES.key(),
                    declared.entrySet().stream()
                            .map(entry -> entry.getKey() + "=" + entry.getValue())
                            .collect(Collectors.joining(",")));
        }
        return settings.withNamed(named);
    }
}
