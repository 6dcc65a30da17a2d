package io.matriarch.orchestrator.inventory;

import io.matriarch.orchestrator.variable.InventoryError;
import java.util.List;

/** The result of parsing an inventory: either all of it, or its errors. */
public sealed interface InventoryReading {

    /** A valid inventory. */
    record Accepted(Inventory inventory) implements InventoryReading {}

    /** All errors, in the order of the file. */
    record Refused(List<InventoryError> errors) implements InventoryReading {
        public Refused {
            errors = List.copyOf(errors);
        }
    }
}
