package io.matriarch.agent.directory;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.system.MountPoints;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ServerFiles;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * Where an instance has its data directory. That is decided while it has no data, and recorded by the link {@code <instance>/pgdata}, which the
 * scripts that fence it read too. Without the link it is {@code <instance>/data}.
 *
 * @param problem why a declared {@code pg_data} is not used
 */
public record DataLocation(Home home, Optional<String> problem) {

    /** The data directory of the instance with that directory. */
    public static Path of(Path instance) {
        try {
            return Files.readSymbolicLink(instance.resolve(Mounts.LINK));
        } catch (IOException noLink) {
            return instance.resolve("data");
        }
    }

    /**
     * Only for the agent that holds the instance's lock.
     *
     * @param declared {@code pg_data}
     */
    public static DataLocation choose(
            Home usual,
            @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<Path> declared,
            OsAccount account)
            throws IOException {
        var present = of(usual.directory());
        var wanted = declared.orElse(present);
        var isDeclared = present.equals(wanted) || present.equals(wanted.resolve(Mounts.LINK));
        // A replacement that was interrupted leaves no data directory, and the data beside it.
        var hasData = !Mounts.isEmpty(present) || new DataReplacement(present, new ServerFiles(account)).hasOthers();
        if (hasData || (isDeclared && !present.equals(usual.data()))) {
            return new DataLocation(
                    usual.withData(present),
                    Optional.of("pg_data %s is not used: this instance keeps its data in %s".formatted(wanted, present))
                            .filter(_ -> !isDeclared));
        }
        if (wanted.equals(usual.data()) && !MountPoints.isMountPoint(wanted)) {
            return link(usual, wanted);
        }
        try {
            return link(usual, claim(wanted, usual.directory(), new ServerFiles(account)));
        } catch (IOException unusable) {
            return new DataLocation(
                    usual.withData(present),
                    Optional.of("cannot use pg_data %s (%s); using %s instead".formatted(wanted, unusable, present)));
        }
    }

    private static DataLocation link(Home usual, Path data) throws IOException {
        var link = usual.directory().resolve(Mounts.LINK);
        Files.deleteIfExists(link);
        if (!data.equals(usual.data())) {
            Files.createSymbolicLink(link, data);
            ServerFiles.sync(usual.directory());
        }
        return new DataLocation(usual.withData(data), Optional.empty());
    }

    /** A data directory is replaced by renaming, which a mount point cannot be: then it is a subdirectory, as PostgreSQL advises. */
    private static Path claim(Path wanted, Path instance, ServerFiles files) throws IOException {
        if (!Mounts.isEmpty(wanted)) {
            throw new IOException("the directory is not empty");
        }
        files.directory(wanted);
        var data = files.mayRename(wanted) ? wanted : wanted.resolve(Mounts.LINK);
        var owner = data.resolveSibling(data.getFileName() + ".instance");
        try {
            Files.writeString(owner, instance.toString(), StandardOpenOption.CREATE_NEW);
        } catch (FileAlreadyExistsException claimed) {
            var other = Path.of(Files.readString(owner));
            if (!other.equals(instance) && Files.exists(other, LinkOption.NOFOLLOW_LINKS)) {
                throw new IOException("the directory belongs to " + other, claimed);
            }
            Files.writeString(owner, instance.toString());
        }
        return data;
    }
}
