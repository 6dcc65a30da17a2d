package io.matriarch.app.cli.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.event.EtcdEvents.EtcdMoveEnded;
import io.matriarch.protocol.id.OperationId;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class AbortedMoveTest {

    @Test
    void anAbortFailsIfTheClusterHasMoved() {
        var id = new OperationId("move");

        assertThat(OperationEnd.ofAbort(new EtcdMoveEnded(id, true, "moved", Instant.EPOCH)))
                .isEqualTo(new OperationEnd.Failed("moved"));
        assertThat(OperationEnd.ofAbort(new EtcdMoveEnded(id, false, "cancelled", Instant.EPOCH)))
                .isEqualTo(new OperationEnd.Done());
    }
}
