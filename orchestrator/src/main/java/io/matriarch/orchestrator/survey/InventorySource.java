package io.matriarch.orchestrator.survey;

import io.matriarch.orchestrator.inventory.Inventory;

/** An accepted inventory with the text that it was read from. */
public record InventorySource(Inventory inventory, String text) {

    /** The text may hold passwords. */
    @Override
    public String toString() {
        return inventory.file();
    }
}
