package io.matriarch.agent.backup;

import io.matriarch.agent.directory.OwnerId;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.system.ServerFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Keeps archive_command out of repositories that this cluster does not own. While the file {@code read-only-N} exists, WAL for repository
 * N is dropped. That file follows from the configuration, the {@link OwnerId} and the owner that this host has last seen there. A repository that it
 * has not seen yet counts as the original's, so a copy pushes nothing from its first start.
 */
public record ArchiveGate(Home home, ServerFiles files) {

    /** The line of pgbackrest.conf by which a copy archives to no repository at all. */
    static final String OFF = "# pg_pitr.archive: false";

    /** A regular check, a backup and a change of the configuration can run at the same time. */
    private static final Object LOCK = new Object();

    String id() throws IOException {
        return new OwnerId(home, files).read().orElse(OwnerId.ORIGINAL);
    }

    boolean isOff() throws IOException {
        return isOff(configuration());
    }

    private boolean isOff(List<String> configuration) throws IOException {
        return configuration.contains(OFF) && !hasArchived();
    }

    /** An inventory that still says {@code archive: false} is applied again after a removal, or to an empty journal. */
    private boolean hasArchived() throws IOException {
        return id().equals(OwnerId.ORIGINAL) || OwnerId.read(archivingId()).equals(Optional.of(id()));
    }

    private Path archivingId() {
        return home.directory().resolve("owner-id.archives");
    }

    boolean isOpen(BackrestRepository repository) {
        return !Files.exists(readOnly(repository.number()));
    }

    /** No other cluster uses a repository in the instance's own directory. */
    boolean isPrivate(BackrestRepository repository) throws IOException {
        return isPrivate(Files.readAllLines(repository.configuration()));
    }

    private boolean isPrivate(List<String> options) {
        return options.contains("repo1-path=" + home.directory().resolve("backup"));
    }

    /** The ID of the owner that this host has last seen in the repository with that configuration file. */
    static String lastOwner(Path configuration) throws IOException {
        return OwnerId.read(ownerFile(configuration)).orElse(OwnerId.ORIGINAL);
    }

    static Path ownerFile(Path configuration) {
        return Path.of(configuration + ".owner");
    }

    void record(BackrestRepository repository, String owner) throws IOException {
        synchronized (LOCK) {
            if (!OwnerId.read(ownerFile(repository.configuration())).equals(Optional.of(owner))) {
                files.write(ownerFile(repository.configuration()), owner + "\n");
            }
            follow(configuration(), true);
        }
    }

    /** Forgets the recorded owners, which the next cluster on this host must not inherit. */
    public void forgetOwners() throws IOException {
        var directory = Repositories.fileOf(new BackrestFiles(home), List.of()).getParent();
        if (directory != null && Files.isDirectory(directory)) {
            try (var owners = Files.newDirectoryStream(directory, "*.owner")) {
                for (var owner : owners) {
                    Files.deleteIfExists(owner);
                }
            }
        }
    }

    /** Writes pgBackRest's configuration files. */
    interface Writing {
        void run() throws IOException;
    }

    /** Closes before and opens after, so that no push meets one repository with the permission for another. */
    void reconfigure(String text, Writing writing) throws IOException {
        synchronized (LOCK) {
            var next = text.lines().toList();
            follow(next, false);
            writing.run();
            follow(next, true);
        }
    }

    private void follow(List<String> configuration, boolean opens) throws IOException {
        if (!configuration.contains(OFF) && !hasArchived()) {
            files.write(archivingId(), id() + "\n");
        }
        var backrest = new BackrestFiles(home);
        for (var number = 1; number <= 2; number++) {
            var options = Repositories.linesOf(Integer.toString(number), configuration);
            var isDeclared = options.stream().anyMatch(line -> line.startsWith("repo1-"));
            var mayWrite = !isOff(configuration)
                    && (isPrivate(options)
                            || lastOwner(Repositories.fileOf(backrest, options)).equals(id()));
            if (isDeclared && !mayWrite) {
                if (!Files.exists(readOnly(number))) {
                    files.write(readOnly(number), "");
                    new AsyncArchiver(home).kill();
                }
            } else if (opens) {
                Files.deleteIfExists(readOnly(number));
            }
        }
    }

    private List<String> configuration() throws IOException {
        return Files.readAllLines(new BackrestFiles(home).configuration());
    }

    private Path readOnly(int repository) {
        return new BackrestFiles(home).directory().resolve("read-only-" + repository);
    }
}
