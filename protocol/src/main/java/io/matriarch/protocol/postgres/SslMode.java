package io.matriarch.protocol.postgres;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The values of libpq's {@code sslmode} that Matriarch uses. PgBouncer and the JDBC driver know the same words. Ordered from the weakest to the strictest.
 *
 * @see <a href="https://www.postgresql.org/docs/15/libpq-ssl.html">SSL Support</a>
 */
public enum SslMode {
    DISABLE,
    PREFER,
    REQUIRE,
    VERIFY_CA,
    VERIFY_FULL;

    public static Optional<SslMode> of(String word) {
        return Arrays.stream(values()).filter(mode -> mode.word().equals(word)).findFirst();
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Whether a connection is never made without TLS. */
    public boolean isEncrypted() {
        return this == REQUIRE || verifies();
    }

    /** Whether it needs a root certificate. */
    public boolean verifies() {
        return this == VERIFY_CA || this == VERIFY_FULL;
    }
}
