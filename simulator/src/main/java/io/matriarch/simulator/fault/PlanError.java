package io.matriarch.simulator.fault;

/**
 * One reason why a plan is invalid.
 *
 * @param file the file's name
 * @param path inside the file, such as {@code faults[2].rate}; empty when it could not be read that far
 * @param value the invalid value; empty if it is missing
 * @param rule what is expected
 */
public record PlanError(String file, String path, String value, String rule) {

    /** {@code file: path: 'value': rule}. */
    public String sentence() {
        return file + ": " + (path.isEmpty() ? "" : path + ": ") + (value.isEmpty() ? "" : "'" + value + "': ") + rule;
    }
}
