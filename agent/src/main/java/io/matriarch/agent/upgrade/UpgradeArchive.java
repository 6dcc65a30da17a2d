package io.matriarch.agent.upgrade;

import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ServerFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * What a standby needs to repeat {@code pg_upgrade --link}: a ZIP file with the files that pg_upgrade has written, and the list of those that it
 * has linked. It does the work of the {@code rsync --hard-links} in PostgreSQL's manual.
 *
 * @see <a href="https://www.postgresql.org/docs/18/pgupgrade.html">pg_upgrade</a>
 */
public final class UpgradeArchive {

    /** A line for each link: its path in the new data directory, a tab, and the path in the old one. */
    private static final String LINKS = "matriarch.links";

    /** The {@link UpgradeManifest}. It is the first entry, so that the fallback need not fetch the others. */
    private static final String MANIFEST = "matriarch.manifest";

    /**
     * All new files and directories, each as its name, its size and its bytes; an empty name ends them. They share one entry because a ZIP writer
     * keeps every entry in memory, and each sequence is a new file. Earlier releases wrote an entry for each.
     */
    private static final String FILES = "matriarch.files";

    private static final int BUFFER_BYTES = 1 << 16;

    /** The first segment of a main fork. A standby may lack any other: free space maps and empty pages are not in the WAL. */
    private static final Pattern ESSENTIAL = Pattern.compile(".*/\\d+");

    private UpgradeArchive() {}

    public static void write(Path oldData, Path newData, UpgradeControlData control, Path archive) throws IOException {
        var old = new UpgradeFileTree(oldData);
        var fresh = new UpgradeFileTree(newData);
        try (var zip = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(archive), BUFFER_BYTES));
                var text = new OutputStreamWriter(zip, StandardCharsets.UTF_8)) {
            zip.setLevel(Deflater.BEST_SPEED);
            zip.putNextEntry(new ZipEntry(MANIFEST));
            UpgradeManifest.write(oldData, newData, control, text);
            text.flush();
            zip.putNextEntry(new ZipEntry(FILES));
            pack(old, fresh, new DataOutputStream(new BufferedOutputStream(zip, BUFFER_BYTES)));
            zip.putNextEntry(new ZipEntry(LINKS));
            fresh.walkRelationFiles((name, _) -> {
                var source = fresh.linkIn(old, name);
                if (source.isPresent() && !fresh.isUnlogged(name)) {
                    text.write(name + "\t" + source.get() + "\n");
                }
            });
        }
    }

    private static void pack(UpgradeFileTree old, UpgradeFileTree fresh, DataOutputStream out) throws IOException {
        var buffer = new byte[BUFFER_BYTES];
        fresh.walk((name, attributes) -> {
            if (!isForStandbys(name, attributes)) {
                return;
            }
            if (attributes.isDirectory()) {
                out.writeUTF(name + "/");
                out.writeLong(0);
            } else if (fresh.linkIn(old, name).isEmpty()) {
                out.writeUTF(name.toString());
                out.writeLong(attributes.size());
                try (var in = new DataInputStream(Files.newInputStream(fresh.resolve(name)))) {
                    copy(in, out, attributes.size(), buffer);
                }
            }
        });
        out.writeUTF("");
        out.flush();
    }

    private static void copy(DataInputStream in, OutputStream out, long bytes, byte[] buffer) throws IOException {
        for (var left = bytes; left > 0; left -= buffer.length) {
            var length = (int) Math.min(left, buffer.length);
            in.readFully(buffer, 0, length);
            out.write(buffer, 0, length);
        }
    }

    /** Compares a standby's data directory with the primary's. Empty for the archive of a release that wrote no manifest. */
    public static Optional<UpgradeManifest.Differences> compare(
            InputStream archive, Path standby, UpgradeControlData control) throws IOException {
        try (var zip = new ZipInputStream(archive)) {
            var first = zip.getNextEntry();
            if (first == null) {
                throw new IOException("the archive of new files is damaged: it has no entry");
            }
            return first.getName().equals(MANIFEST)
                    ? Optional.of(UpgradeManifest.compare(lines(zip), standby, control))
                    : Optional.empty();
        }
    }

    private static BufferedReader lines(InputStream in) {
        return new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
    }

    /** Each member keeps its own configuration and slots. */
    private static boolean isForStandbys(Path name, BasicFileAttributes attributes) {
        if (name.getNameCount() == 1) {
            return attributes.isDirectory()
                    ? !name.toString().isEmpty()
                    : name.toString().equals("PG_VERSION") || name.toString().equals(UpgradeSettings.FILE);
        }
        return !name.startsWith("pg_replslot");
    }

    /** Fills {@code fresh}, which has its links to WAL and tablespaces already. Nothing is synced. */
    public static void apply(Path archive, Path old, Path fresh, ServerFiles files, OsAccount account)
            throws IOException {
        try (var zip = new ZipInputStream(new BufferedInputStream(Files.newInputStream(archive), BUFFER_BYTES))) {
            for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                switch (entry.getName()) {
                    case MANIFEST -> {}
                    case FILES ->
                        unpack(new DataInputStream(new BufferedInputStream(zip, BUFFER_BYTES)), fresh, files, account);
                    case LINKS -> link(lines(zip), old, fresh);
                    default -> {
                        try (var out = create(fresh, entry.getName(), files, account)) {
                            zip.transferTo(out);
                        }
                    }
                }
            }
        }
    }

    private static void unpack(DataInputStream in, Path fresh, ServerFiles files, OsAccount account)
            throws IOException {
        var buffer = new byte[BUFFER_BYTES];
        for (var name = in.readUTF(); !name.isEmpty(); name = in.readUTF()) {
            try (var out = create(fresh, name, files, account)) {
                copy(in, out, in.readLong(), buffer);
            }
        }
    }

    /** The name of a directory ends with a slash. */
    private static OutputStream create(Path fresh, String name, ServerFiles files, OsAccount account)
            throws IOException {
        var target = inside(fresh, name);
        if (name.endsWith("/")) {
            files.directory(target);
            return OutputStream.nullOutputStream();
        }
        Files.deleteIfExists(target);
        account.own(Files.createFile(
                target, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))));
        // ext4 flushes a file that was opened with O_TRUNC when it is closed.
        return Files.newOutputStream(target, StandardOpenOption.WRITE);
    }

    private static void link(BufferedReader links, Path old, Path fresh) throws IOException {
        for (var line = links.readLine(); line != null; line = links.readLine()) {
            var names = line.split("\t", 2);
            var source = inside(old, names[1]);
            if (Files.exists(source)) {
                Files.createLink(inside(fresh, names[0]), source);
            } else if (ESSENTIAL.matcher(names[1]).matches()) {
                throw new IOException("this standby lacks the relation file " + names[1]);
            }
        }
    }

    private static Path inside(Path directory, String name) throws IOException {
        var path = directory.resolve(name).normalize();
        if (!path.startsWith(directory.normalize())) {
            throw new IOException("the archive names a file outside the data directory: " + name);
        }
        return path;
    }

    static String sha256(Path archive) throws IOException {
        return MoreFiles.asByteSource(archive).hash(Hashing.sha256()).toString();
    }
}
