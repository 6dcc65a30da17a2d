package io.matriarch.protocol.postgres;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.regex.Pattern;

/**
 * A password. Prints as stars; its value leaves the process only through the control channel and in files of mode 0600.
 *
 * @param value the clear text, or the hash that PostgreSQL keeps in place of it
 */
public record Secret(@JsonValue String value) {

    private static final Pattern HASH = Pattern.compile("md5[0-9a-f]{32}"
            + "|SCRAM-SHA-256\\$[1-9]\\d{0,7}:[A-Za-z0-9+/]+={0,2}\\$[A-Za-z0-9+/]{43}=:[A-Za-z0-9+/]{43}=");

    @JsonCreator
    public Secret {}

    /**
     * Whether PostgreSQL takes it for a password hash, and stores it unchanged.
     *
     * @see <a href="https://www.postgresql.org/docs/15/sql-createrole.html">CREATE ROLE, PASSWORD</a>
     */
    public boolean isHash() {
        return HASH.matcher(value).matches();
    }

    @Override
    public String toString() {
        return "***";
    }
}
