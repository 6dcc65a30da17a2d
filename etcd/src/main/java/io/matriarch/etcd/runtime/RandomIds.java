package io.matriarch.etcd.runtime;

import io.matriarch.protocol.id.IdGenerator;
import io.matriarch.protocol.id.OperationId;
import java.util.UUID;

/** Operation ids that are random UUIDs. */
public final class RandomIds implements IdGenerator {

    @Override
    public OperationId next() {
        return new OperationId(UUID.randomUUID().toString());
    }
}
