package io.matriarch.orchestrator.access;

import com.google.common.hash.Hashing;
import io.matriarch.protocol.access.Caller;
import io.matriarch.protocol.postgres.Secret;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/** The text of the tokens that Matriarch generates: a prefix that secret scanners can search for, and 256 random bits in hex. */
public final class TokenText {

    /** The rule for token names, as shown in errors. */
    public static final String NAME_RULE =
            "a token name must be 1 to 63 letters, digits and . _ @ -, start with a letter or digit,"
                    + " and be neither anonymous, config-token nor a token";

    private static final String PREFIX = "mtr_";
    private static final int RANDOM_BYTES = 32;
    /** What every name matches; {@link #isName} refuses a few more. */
    public static final String NAME_PATTERN = "[A-Za-z0-9][A-Za-z0-9._@-]{0,62}";

    private static final Pattern WHOLE = Pattern.compile(PREFIX + "[0-9a-f]{64}");
    private static final Pattern PART = Pattern.compile(PREFIX + "[0-9a-f]{8,}");

    private TokenText() {}

    public static Secret generate(RandomGenerator secure) {
        var bytes = new byte[RANDOM_BYTES];
        secure.nextBytes(bytes);
        return new Secret(PREFIX + HexFormat.of().formatHex(bytes));
    }

    /** Whether the text looks like a generated token, even a truncated one. */
    public static boolean hasPrefix(String text) {
        return text.startsWith(PREFIX);
    }

    public static boolean isWellFormed(String text) {
        return WHOLE.matcher(text).matches();
    }

    /** Names appear in logs and events, so a name must not contain a token or equal the name of a built-in caller. */
    public static boolean isName(String text) {
        return text.matches(NAME_PATTERN)
                && !PART.matcher(text).find()
                && !text.equalsIgnoreCase(Caller.ANONYMOUS.name())
                && !text.equalsIgnoreCase(Caller.CONFIGURED.name());
    }

    /** SHA-256 in hex. Random tokens of this length need neither a salt nor a slow hash. */
    public static String hash(String text) {
        return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString();
    }

    /** For text into which a token may have been pasted by mistake. */
    public static String redacted(String text) {
        return PART.matcher(text).replaceAll(PREFIX + "***");
    }
}
