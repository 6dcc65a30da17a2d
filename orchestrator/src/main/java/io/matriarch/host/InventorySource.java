package io.matriarch.host;

import io.matriarch.inventory.Inventory;

/** An accepted inventory with the text that it was read from. */
public record InventorySource(Inventory inventory, String text) {

    /** The text may hold passwords. */
    @Override
    public String toString() {
        return inventory.file();
    }
}
