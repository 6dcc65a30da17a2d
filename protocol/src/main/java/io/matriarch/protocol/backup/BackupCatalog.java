package io.matriarch.protocol.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Optional;

/**
 * The repositories that one host can read, the declared ones first.
 *
 * @param problem why the host has not answered
 * @param installed those major versions of the backups whose programs the host has
 * @param obstacle the answer to a {@code RestoreQuery} that checks: why that restore would fail on this host
 * @param laterTablespace whether the obstacle is a tablespace that was created after the backup; that holds on every host, although not each can see it
 */
public record BackupCatalog(
        List<Repository> repositories,
        List<Integer> installed,
        Optional<String> problem,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> obstacle,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> laterTablespace) {

    public BackupCatalog(List<Repository> repositories, List<Integer> installed, Optional<String> problem) {
        this(repositories, installed, problem, Optional.empty(), Optional.empty());
    }

    public BackupCatalog {
        repositories = List.copyOf(repositories);
        installed = List.copyOf(installed);
    }

    public static BackupCatalog unknown(String why) {
        return new BackupCatalog(List.of(), List.of(), Optional.of(why));
    }

    /** The answer to a check that has found an obstacle. */
    public static BackupCatalog obstructed(String why, boolean laterTablespace) {
        return new BackupCatalog(
                List.of(), List.of(), Optional.empty(), Optional.of(why), Optional.of(laterTablespace));
    }

    /** Whether its obstacle rules out the other hosts too. */
    public boolean obstructsEveryHost() {
        return laterTablespace.orElse(false);
    }

    /**
     * One repository.
     *
     * @param name {@code repo1}, {@code repo2}, either after {@code peer-} for the stanza of the other site, or {@code former-} and a hash for one that is no longer declared
     * @param archives one for each system identifier, oldest first
     * @param problem why it cannot be read
     * @param omitted how many older backups are left out, if any
     */
    public record Repository(
            String name,
            List<SystemArchive> archives,
            Optional<String> problem,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Integer> omitted) {

        /** The problem of a repository whose listing has taken too long, and goes on. */
        public static final String STILL_LISTED = "it is still being listed; try again";

        public Repository(String name, List<SystemArchive> archives, Optional<String> problem) {
            this(name, archives, problem, Optional.empty());
        }

        public Repository {
            archives = List.copyOf(archives);
        }
    }
}
