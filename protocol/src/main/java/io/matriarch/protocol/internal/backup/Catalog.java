package io.matriarch.protocol.internal.backup;

import java.util.List;
import java.util.Optional;

/**
 * The repositories that one host can read, the declared ones first.
 *
 * @param problem why the host has not answered
 * @param installed those major versions of the backups whose programs the host has
 */
public record Catalog(List<Repository> repositories, List<Integer> installed, Optional<String> problem) {

    public Catalog {
        repositories = List.copyOf(repositories);
        installed = List.copyOf(installed);
    }

    public static Catalog unknown(String why) {
        return new Catalog(List.of(), List.of(), Optional.of(why));
    }

    /** With at most that many backups of a system in a repository: the full ones, then the newest. */
    public Catalog thinned(int most) {
        return new Catalog(
                repositories.stream()
                        .map(one -> new Repository(
                                one.name(),
                                one.archives().stream()
                                        .map(archive -> archive.thinned(most))
                                        .toList(),
                                one.problem()))
                        .toList(),
                installed,
                problem);
    }

    /**
     * One repository.
     *
     * @param name {@code repo1}, {@code repo2}, or {@code former-} and a hash for one that is no longer declared
     * @param archives one for each system identifier, oldest first
     * @param problem why it cannot be read
     */
    public record Repository(String name, List<SystemArchive> archives, Optional<String> problem) {
        public Repository {
            archives = List.copyOf(archives);
        }
    }
}
