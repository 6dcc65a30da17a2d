package io.matriarch.app.fuzz;

import io.matriarch.orchestrator.inventory.InventoryParser;
import io.matriarch.orchestrator.inventory.InventoryReading;
import io.matriarch.orchestrator.variable.InventoryError;
import io.matriarch.orchestrator.variable.InventoryNotice;
import io.matriarch.protocol.spec.ClusterSpec;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Any text is refused with a reason, or gives clusters that reach an agent unchanged. */
public final class InventoryFuzzer {

    private InventoryFuzzer() {}

    public static void fuzzerTestOneInput(byte[] input) {
        var text = new String(input, StandardCharsets.UTF_8);
        switch (InventoryParser.parse("fuzz.yml", text, Map.of("baseline.sql", "SELECT 1"))) {
            case InventoryReading.Refused(var errors) -> {
                if (errors.isEmpty()
                        || errors.stream().map(InventoryError::sentence).anyMatch(String::isBlank)) {
                    throw new AssertionError("refused without a reason");
                }
            }
            case InventoryReading.Accepted(var inventory) -> {
                if (inventory.notices().stream().map(InventoryNotice::sentence).anyMatch(String::isBlank)) {
                    throw new AssertionError("an empty notice");
                }
                inventory
                        .clusters()
                        .values()
                        .forEach(cluster -> MessagesFuzzer.requireRoundTrip(cluster.spec(), ClusterSpec.class));
            }
        }
    }
}
