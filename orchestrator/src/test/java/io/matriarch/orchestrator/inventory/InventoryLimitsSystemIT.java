package io.matriarch.orchestrator.inventory;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(900)
class InventoryLimitsSystemIT {

    @Test
    void everyShapeIsReadOrRefusedByALimitInASmallHeap() throws Exception {
        InventoryLimitsIT.assertRead(LargeInventories.values());
    }
}
