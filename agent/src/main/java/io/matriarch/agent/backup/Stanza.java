package io.matriarch.agent.backup;

import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.SystemArchive.StoredBackup;
import io.matriarch.protocol.id.SystemIdentifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a repository has under the name of a cluster. A cluster that was rebuilt under the same name has another system
 * identifier, and pgBackRest keeps an archive for each.
 *
 * @param archives one for each system, oldest first; WAL is pushed to the last
 * @param problem why it could not be read
 * @param owner empty if no backup names one
 * @param omitted how many backups {@link BackupSelection} has left out
 * @param unsoundFull how many full backups are damaged or unusable, the omitted ones included
 */
public record Stanza(
        List<Archive> archives, Optional<String> problem, Optional<StanzaOwner> owner, int omitted, int unsoundFull) {

    public Stanza {
        archives = List.copyOf(archives);
    }

    /**
     * The backups and WAL of one system identifier.
     *
     * @param name by which pgBackRest knows it, such as {@code 15-1}
     * @param newestWal the newest WAL file
     * @param backups oldest first
     */
    record Archive(
            String name,
            SystemIdentifier system,
            Optional<String> newestWal,
            List<StoredBackup> backups,
            int major,
            long segmentBytes) {
        Archive {
            backups = List.copyOf(backups);
        }
    }

    /** A stanza that could not be read. */
    static Stanza unreadable(String problem) {
        return new Stanza(List.of(), Optional.of(problem), Optional.empty(), 0, 0);
    }

    Stanza withNewestWal(Optional<String> name) {
        var all = new ArrayList<>(archives);
        var last = all.removeLast();
        all.add(new Archive(last.name(), last.system(), name, last.backups(), last.major(), last.segmentBytes()));
        return new Stanza(all, problem, owner, omitted, unsoundFull);
    }

    /** The backups of all systems. */
    Stream<StoredBackup> backups() {
        return archives.stream().flatMap(archive -> archive.backups().stream());
    }

    public List<String> labels() {
        return backups().map(stored -> stored.backup().label()).toList();
    }

    /** The archive to which WAL is pushed. */
    Optional<Archive> current() {
        return archives.isEmpty() ? Optional.empty() : Optional.of(archives.getLast());
    }

    /**
     * The report omits other systems, whose backups are of no use to this server.
     *
     * @param ours this server's system identifier; empty without a data directory
     */
    public ArchiveReport report(
            @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<SystemIdentifier> ours) {
        var archive = current()
                .filter(there ->
                        ours.filter(system -> !system.equals(there.system())).isEmpty());
        var bySoundness = archive.map(Archive::backups).orElse(List.of()).stream()
                .collect(Collectors.partitioningBy(
                        StoredBackup::sound, Collectors.mapping(StoredBackup::backup, Collectors.toList())));
        return new ArchiveReport(
                        bySoundness.getOrDefault(true, List.of()), archive.flatMap(Archive::newestWal), problem)
                .withUnsound(Optional.ofNullable(bySoundness.get(false)));
    }

    /** The last backup of the current system. */
    public Optional<StoredBackup> newest() {
        return current()
                .flatMap(archive -> archive.backups().reversed().stream().findFirst());
    }
}
