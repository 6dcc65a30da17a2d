package io.matriarch.orchestrator.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.matriarch.protocol.postgres.Secret;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;

/** Reads single settings with their types. An invalid value is recorded as an error and replaced by the default. */
final class SettingReader {

    private final String file;
    private final Config given;
    private final Config reference;
    private final List<ConfigError> errors;
    private final SortedSet<String> keysRead = new TreeSet<>();

    /** @param errors receives the errors */
    SettingReader(String file, Config given, Config reference, List<ConfigError> errors) {
        this.file = file;
        this.given = given;
        this.reference = reference;
        this.errors = errors;
    }

    SortedSet<String> keysRead() {
        return keysRead;
    }

    /** Whether the file sets the key. */
    boolean isGiven(String key) {
        try {
            return given.hasPath(key);
        } catch (ConfigException.WrongType groupIsNoObject) {
            return false;
        }
    }

    /** A setting that always has a value. */
    <T> T required(String key, String rule, Function<String, T> read) {
        return optional(key, rule, read).orElseGet(() -> read.apply(reference.getString(key)));
    }

    /** An optional setting. */
    <T> Optional<T> optional(String key, String rule, Function<String, T> read) {
        keysRead.add(key);
        if (!isGiven(key)) {
            return reference.hasPath(key) ? Optional.of(read.apply(reference.getString(key))) : Optional.empty();
        }
        try {
            return Optional.of(read.apply(given.getString(key)));
        } catch (ConfigException.WrongType | IllegalArgumentException notThat) {
            refuse(key, "expected " + rule);
            return Optional.empty();
        }
    }

    /** A password or token, which errors never show. */
    Optional<Secret> secret(String key, String rule, String regex) {
        return optional(key, rule, text -> new Secret(matching(text, regex)));
    }

    /** A list; empty when there is none. */
    <T> List<T> list(String key, String rule, Function<String, T> read) {
        keysRead.add(key);
        var source = isGiven(key) ? given : reference;
        if (!source.hasPath(key)) {
            return List.of();
        }
        try {
            return source.getStringList(key).stream().map(read).toList();
        } catch (ConfigException.WrongType | IllegalArgumentException notThat) {
            refuse(key, "expected " + rule);
            return List.of();
        }
    }

    /** A list of objects; empty when there is none. Its value is never shown. */
    List<? extends Config> objects(String key, String rule) {
        keysRead.add(key);
        try {
            return isGiven(key) ? given.getConfigList(key) : List.of();
        } catch (ConfigException.WrongType notThat) {
            refuse(key, given.getValue(key).origin().lineNumber(), "", "expected " + rule);
            return List.of();
        }
    }

    void refuse(String key, int line, String masked, String rule) {
        errors.add(new ConfigError(file, ConfigLoader.ROOT + "." + key, ConfigLoader.line(line), masked, rule));
    }

    void refuse(String key, String rule) {
        var value = isGiven(key) ? given.getValue(key) : null;
        errors.add(new ConfigError(
                file,
                ConfigLoader.ROOT + "." + key,
                value == null ? 0 : ConfigLoader.line(value.origin().lineNumber()),
                value == null ? "" : masked(key, String.valueOf(value.unwrapped())),
                rule));
    }

    private static String masked(String key, String value) {
        if (key.endsWith("token") || key.endsWith("password") || key.endsWith("passphrase")) {
            return "***";
        }
        return value.replaceAll("(?i)(password=)[^&;\\s]*", "$1***").replaceAll("//[^/@]*@", "//***@");
    }

    /**
     * Returns {@code text} if it matches the regular expression {@code shape}.
     *
     * @throws IllegalArgumentException otherwise; the message does not quote the text
     */
    static String matching(String text, String regex) {
        if (!text.matches(regex)) {
            throw new IllegalArgumentException("not of the right shape");
        }
        return text;
    }

    /**
     * An integer from {@code least} to {@code most}.
     *
     * @throws IllegalArgumentException for any other text
     */
    static int integer(String text, int least, int most) {
        var value = Integer.parseInt(text);
        if (value < least || value > most) {
            throw new IllegalArgumentException("out of range");
        }
        return value;
    }
}
