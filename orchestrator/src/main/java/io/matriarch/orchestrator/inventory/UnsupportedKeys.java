package io.matriarch.orchestrator.inventory;

import io.matriarch.orchestrator.variable.HostVariables;
import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.orchestrator.variable.Value;
import java.util.List;
import java.util.Optional;

/**
 * Checks the types of unsupported keys, so that an inventory does not become invalid when a release starts to support
 * them.
 */
final class UnsupportedKeys {

    private static final List<String> FLAGS = List.of("patroni_enabled");
    private static final List<String> PORTS = List.of("pgbackrest_exporter_port");

    private UnsupportedKeys() {}

    static void check(HostVariables host, TypedReader reader) {
        present(host, FLAGS).forEach(reader::bool);
        present(host, PORTS).forEach(reader::port);
    }

    private static List<Value> present(HostVariables host, List<String> names) {
        return names.stream()
                .map(host::get)
                .flatMap(Optional::stream)
                .filter(value -> !TypedReader.isNull(value))
                .toList();
    }
}
