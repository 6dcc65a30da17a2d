package io.matriarch.orchestrator.variable;

import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.value.Withers;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The declaration of one inventory key; {@link InventoryKeys} has them all.
 *
 * @param byDefault for the reference; empty for none
 * @param meaning one sentence for the reference
 * @param shown its value in the plan's diff; empty for a key that is compared item by item, or as part of another
 * @param compared in scope CLUSTER: what a host is compared with the primary by, for a notice
 * @param fixed whether it cannot be changed after the cluster is created
 */
@Withers
public record InventoryKey(
        String name,
        Scope scope,
        String byDefault,
        String meaning,
        Optional<Function<ClusterSettings, String>> shown,
        Optional<Function<ClusterSettings, Object>> compared,
        boolean fixed)
        implements InventoryKeyBuilder.With {

    /** Where a key may have different values. */
    public enum Scope {
        /** Hosts of a cluster that differ are an error. */
        SAME_ON_ALL_HOSTS,
        /** The declared primary's value is used. */
        CLUSTER,
        /** A cluster's setting that a host may override. */
        CLUSTER_OR_HOST,
        /** Read from the inventory, and no part of {@link ClusterSettings}. */
        HOST
    }

    /** Reports an invalid value to the reader's findings and returns empty. */
    @FunctionalInterface
    interface Parser<T> {
        Optional<T> parse(TypedReader reader, Value value);
    }

    /** A key with a single value. */
    public record Scalar<T>(String name, Parser<T> parser, T fallback) {

        /** The host's value; the default if it has none or an invalid one. */
        public T of(HostVariables host, TypedReader reader) {
            return host.get(name).flatMap(value -> parser.parse(reader, value)).orElse(fallback);
        }
    }

    static InventoryKey key(String name, Scope scope, Object byDefault, String meaning) {
        return new InventoryKey(name, scope, byDefault.toString(), meaning, Optional.empty(), Optional.empty(), false);
    }

    InventoryKey shownAs(Function<ClusterSettings, ?> value) {
        return withShown(Optional.of(value.andThen(InventoryKey::text)));
    }

    InventoryKey comparedBy(Function<ClusterSettings, Object> value) {
        return withCompared(Optional.of(value));
    }

    InventoryKey fixedAtBuild() {
        return withFixed(true);
    }

    /** Whether two hosts of a cluster contradict each other in this key. */
    public boolean differs(ClusterSettings one, ClusterSettings other) {
        Optional<Function<ClusterSettings, ?>> value =
                scope == Scope.SAME_ON_ALL_HOSTS ? shown.map(any -> any) : compared.map(any -> any);
        return value.filter(of -> !of.apply(one).equals(of.apply(other))).isPresent();
    }

    private static String text(Object value) {
        return switch (value) {
            case Optional<?> optional -> optional.map(InventoryKey::text).orElse("");
            case List<?> list ->
                String.join(", ", list.stream().map(InventoryKey::text).toList());
            default -> value.toString();
        };
    }
}
