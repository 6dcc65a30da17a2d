package io.matriarch.protocol.id;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.matriarch.protocol.value.Require;
import java.nio.charset.StandardCharsets;

/**
 * The name of a role. It is quoted in SQL, and short enough that PostgreSQL never truncates it.
 *
 * @param value 1 to 63 bytes of UTF-8 without control characters
 */
public record RoleName(@JsonValue String value) implements Comparable<RoleName> {

    @JsonCreator
    public RoleName {
        var bytes = value.getBytes(StandardCharsets.UTF_8).length;
        Require.that(bytes >= 1 && bytes <= 63, "'%s': a role name must be 1 to 63 bytes long", value);
        Require.that(
                value.chars().noneMatch(Character::isISOControl), "a role name must not contain control characters");
    }

    @Override
    public int compareTo(RoleName other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
