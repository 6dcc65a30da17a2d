package io.matriarch.app.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.orchestrator.inventory.InventoryParser;
import io.matriarch.orchestrator.inventory.InventoryReading;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.simulator.fault.PlanFile;
import io.matriarch.simulator.fault.PlanReading;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.ThrowingConsumer;

/** Runs every target on its seeds and on the inputs with which the fuzzer has found a bug. */
final class FuzzInputsTest {

    private static final Path INPUTS = Path.of("src/test/fuzz");
    private static final Map<String, ThrowingConsumer<byte[]>> TARGETS = Map.of(
            "inventory", InventoryFuzzer::fuzzerTestOneInput,
            "messages", MessagesFuzzer::fuzzerTestOneInput,
            "wal", WalFuzzer::fuzzerTestOneInput,
            "control", ControlFuzzer::fuzzerTestOneInput,
            "plans", PlansFuzzer::fuzzerTestOneInput);

    @TestFactory
    List<DynamicTest> noInputBreaksItsParser() throws IOException {
        var tests = new ArrayList<DynamicTest>();
        for (var target : TARGETS.entrySet()) {
            for (var file : inputs(target.getKey(), "")) {
                tests.add(dynamicTest(file.toString(), () -> target.getValue().accept(Files.readAllBytes(file))));
            }
        }
        return tests;
    }

    /** A seed that a format has outgrown would leave the fuzzer at the first check. */
    @Test
    void seedsAreValid() throws IOException {
        for (var file : inputs("inventory", "seed")) {
            assertThat(InventoryParser.parse(file.toString(), Files.readString(file), Map.of()))
                    .isInstanceOf(InventoryReading.Accepted.class);
        }
        for (var file : inputs("plans", "seed")) {
            assertThat(PlanFile.load(file)).isInstanceOf(PlanReading.Read.class);
        }
        for (var file : inputs("messages", "seed-to")) {
            assertThat(ProtocolJson.read(Files.readString(file), ToAgent.class)).isNotNull();
        }
        for (var file : inputs("messages", "seed-from")) {
            assertThat(ProtocolJson.read(Files.readString(file), FromAgent.class))
                    .isNotNull();
        }
    }

    private static List<Path> inputs(String target, String prefix) throws IOException {
        try (var files = Files.list(INPUTS.resolve(target))) {
            var found = files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .sorted()
                    .toList();
            assertThat(found).isNotEmpty();
            return found;
        }
    }
}
