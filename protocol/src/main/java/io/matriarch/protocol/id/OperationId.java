package io.matriarch.protocol.id;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.matriarch.protocol.value.Require;

/**
 * Identifies one operation, such as a failover, a switchover or a restart. Agents remember which they have done.
 *
 * @param value 1 to 64 characters of {@code [A-Za-z0-9-]}
 */
public record OperationId(@JsonValue String value) {

    @JsonCreator
    public OperationId {
        Require.that(
                value.matches("[A-Za-z0-9-]{1,64}"),
                "'%s': an operation id must be 1 to 64 characters of A-Z, a-z, 0-9 and -",
                value);
    }

    @Override
    public String toString() {
        return value;
    }
}
