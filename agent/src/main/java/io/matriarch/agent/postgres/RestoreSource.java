package io.matriarch.agent.postgres;

import io.matriarch.protocol.agent.ArchiveReport;
import io.matriarch.protocol.spec.Restoration;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * A backup that leads to a recovery target, and the repository that has it.
 *
 * @param pgbackrest the program and the options that select this repository and stanza
 * @param restoration the target, with its timeline
 * @param tablespaces their locations at the time of the backup, by OID
 */
record RestoreSource(
        List<String> pgbackrest,
        ArchiveReport.Backup backup,
        Restoration restoration,
        int major,
        SortedMap<String, Path> tablespaces) {

    /** A command of pgBackRest for this repository. */
    List<String> command(List<String> words) {
        return Stream.concat(pgbackrest.stream(), words.stream()).toList();
    }
}
