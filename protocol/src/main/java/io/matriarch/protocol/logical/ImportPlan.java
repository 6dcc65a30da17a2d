package io.matriarch.protocol.logical;

import java.util.List;

/**
 * What an import is to copy.
 *
 * @param secret the name under which the source's password is stored
 * @param jobs how many tables are copied, and indexes built, at once
 * @param trusted the owners whose code may run as the superuser
 * @param skippedTables each as {@code schema.table}; they arrive empty
 * @param acceptsLocale whether the two databases may have different locales
 * @param dryRun whether it ends after the check
 */
public record ImportPlan(
        LinkSource source,
        String secret,
        int jobs,
        List<String> trusted,
        List<String> skippedTables,
        List<String> skippedSchemas,
        boolean acceptsLocale,
        boolean dryRun) {

    public ImportPlan {
        trusted = List.copyOf(trusted);
        skippedTables = List.copyOf(skippedTables);
        skippedSchemas = List.copyOf(skippedSchemas);
    }
}
