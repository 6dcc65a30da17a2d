package io.matriarch.orchestrator.yaml;

import java.util.List;

/** The result of parsing YAML. */
public sealed interface YamlReading {

    /** One document. */
    record Document(YamlNode root) implements YamlReading {}

    /** All errors that were found. */
    record Malformed(List<Flaw> flaws) implements YamlReading {
        public Malformed {
            flaws = List.copyOf(flaws);
        }
    }

    /**
     * What is wrong, and where.
     *
     * @param path the keys that lead to the error, joined by dots; empty if unknown
     * @param line from 1; 0 when unknown
     * @param column from 1; 0 when unknown
     * @param value the text at fault; empty when there is none, or it may be a secret
     */
    record Flaw(String path, int line, int column, String value, String problem) {}
}
