package io.matriarch.orchestrator.variable;

/**
 * One error in an inventory.
 *
 * @param file the file name
 * @param path the keys that lead to the value, such as {@code all.children.pg-test.hosts.10.10.10.11.pg_seq}; empty if
 *     unknown
 * @param line 1-based; 0 if no single line is at fault
 * @param value the invalid value, shortened, and masked if it may be a secret; empty if there is none
 * @param rule what is expected instead
 */
public record InventoryError(String file, String path, int line, String value, String rule) {

    /** {@code file:line: path: 'value': rule}. */
    public String sentence() {
        var where = line > 0 ? "%s:%d: ".formatted(file, line) : file + ": ";
        return where + (path.isEmpty() ? "" : path + ": ") + (value.isEmpty() ? "" : "'" + value + "': ") + rule;
    }
}
