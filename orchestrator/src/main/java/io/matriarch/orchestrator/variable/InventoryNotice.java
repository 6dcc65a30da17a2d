package io.matriarch.orchestrator.variable;

import java.util.Optional;

/**
 * A remark on an inventory that is not an error.
 *
 * @param path the first occurrence
 * @param line 1-based; 0 if unknown
 * @param sentence the message; it never quotes a value that may be a secret
 * @param suggestion the known key that an unknown one resembles
 */
public record InventoryNotice(Kind kind, String path, int line, String sentence, Optional<String> suggestion) {

    /** Without a suggestion. */
    public InventoryNotice(Kind kind, String path, int line, String sentence) {
        this(kind, path, line, sentence, Optional.empty());
    }

    /** The reason for a notice. */
    public enum Kind {
        /** The key is known, but not supported. */
        NOT_ACTED_ON_YET,
        /** The key configures another module of Pigsty, or Ansible. */
        OF_ANOTHER_MODULE,
        /** The key is unknown. */
        UNKNOWN,
        /** The value was reinterpreted or overridden. */
        ADJUSTED
    }
}
