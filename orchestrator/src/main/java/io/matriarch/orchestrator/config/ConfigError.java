package io.matriarch.orchestrator.config;

/**
 * One error in a configuration.
 *
 * @param key the whole key, such as {@code matriarch.http.listen}; empty when the file could not be read that far
 * @param line 1-based; 0 if unknown
 * @param value the invalid value, masked if it is a secret; empty if there is none
 * @param rule what is expected instead
 */
public record ConfigError(String file, String key, int line, String value, String rule) {

    /** {@code file:line: key: 'value': rule}. */
    public String sentence() {
        var where = line > 0 ? "%s:%d: ".formatted(file, line) : file + ": ";
        return where + (key.isEmpty() ? "" : key + ": ") + (value.isEmpty() ? "" : "'" + value + "': ") + rule;
    }
}
