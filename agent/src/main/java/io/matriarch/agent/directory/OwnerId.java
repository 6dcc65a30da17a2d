package io.matriarch.agent.directory;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.etcd.runtime.RandomIds;
import io.matriarch.protocol.id.ClusterName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The ID that tells a cluster from its copies, which have the same system identifier. Only a copy gets a random one; every other cluster
 * is {@link #ORIGINAL}.
 *
 * <p>The file in the instance's directory is the one that counts, because a restore, a rewind and pg_upgrade replace the data directory. It is
 * repeated there so that a clone inherits it.
 */
public record OwnerId(Home home, ServerFiles files) {

    public static final String ORIGINAL = "original";

    /** It has the cluster's name in it, because two sites clone each other. */
    public static String nameInData(ClusterName cluster) {
        return "matriarch.owner." + cluster;
    }

    private Path file() {
        return home.directory().resolve("owner-id");
    }

    private Path ofDeletedData() {
        return home.directory().resolve("owner-id.deleted");
    }

    /** Called when the data are deleted, because the next ones may be another cluster's. */
    public void retire() throws IOException {
        if (Files.exists(file())) {
            files.rename(file(), ofDeletedData());
        }
    }

    /** For an empty cluster that replaces a removed one. That may have been a copy, which only its hosts know. */
    public void succeed() throws IOException {
        var former = read(ofDeletedData());
        if (former.isPresent()) {
            set(former.get());
        } else {
            renew();
        }
    }

    /** Empty on a host without data. */
    public Optional<String> read() throws IOException {
        return read(file());
    }

    public static Optional<String> read(Path file) throws IOException {
        try {
            return Optional.of(Files.readString(file).strip());
        } catch (NoSuchFileException absent) {
            return Optional.empty();
        }
    }

    /** Creates a new ID, because this host is about to get a copy of another cluster's data. */
    public void renew() throws IOException {
        set(new RandomIds().next().value());
    }

    /** A member that is cloned again keeps its ID. */
    public void renewIfAbsent() throws IOException {
        if (read().isEmpty()) {
            renew();
        }
    }

    void set(String id) throws IOException {
        files.write(file(), id + "\n");
    }

    /** Takes the ID of that data directory. */
    public void inherit(Path data, ClusterName cluster) throws IOException {
        set(read(data.resolve(nameInData(cluster))).orElse(ORIGINAL));
    }

    /** Makes the data directory agree with this host, before a server starts in it. */
    public void repeatInData(ClusterName cluster) throws IOException {
        if (read().isEmpty()) {
            inherit(home.data(), cluster);
        }
        var id = read().filter(own -> !own.equals(ORIGINAL));
        var repeated = home.data().resolve(nameInData(cluster));
        if (id.isEmpty()) {
            Files.deleteIfExists(repeated);
        } else if (!id.equals(read(repeated))) {
            files.write(repeated, id.get() + "\n");
        }
    }
}
