package io.matriarch.app.fuzz;

import io.matriarch.simulator.fault.PlanFile;
import io.matriarch.simulator.fault.PlanReading;
import java.nio.charset.StandardCharsets;

/** A simulator plan is refused with a reason, or is the same after it has been written and read again. */
public final class PlansFuzzer {

    private PlansFuzzer() {}

    public static void fuzzerTestOneInput(byte[] input) {
        var reading = PlanFile.read("fuzz.json", new String(input, StandardCharsets.UTF_8));
        switch (reading) {
            case PlanReading.Refused(var errors) -> {
                if (errors.isEmpty()) {
                    throw new AssertionError("refused without a reason");
                }
            }
            case PlanReading.Read(var plan) -> {
                var again = PlanFile.read("fuzz.json", PlanFile.write(plan));
                if (!again.equals(reading)) {
                    throw new AssertionError("%s has become %s".formatted(plan, again));
                }
            }
        }
    }
}
