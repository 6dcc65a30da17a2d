package io.matriarch.protocol.id;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.matriarch.protocol.value.Require;
import java.util.regex.Pattern;

/**
 * What initdb wrote into {@code pg_control}: two data directories with different ones never belong together.
 *
 * @param value an unsigned 64-bit number in decimal digits
 */
public record SystemIdentifier(@JsonValue String value) {

    private static final Pattern DIGITS = Pattern.compile("[0-9]{1,20}");

    @JsonCreator
    public SystemIdentifier {
        Require.that(DIGITS.matcher(value).matches(), "'%s': a system identifier must be a number", value);
    }

    @Override
    public String toString() {
        return value;
    }
}
