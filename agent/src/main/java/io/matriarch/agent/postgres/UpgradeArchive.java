package io.matriarch.agent.postgres;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * What a standby needs to repeat {@code pg_upgrade --link}: a ZIP file with the files that pg_upgrade has written, and the list of those that it
 * has linked. It does the work of the {@code rsync --hard-links} in PostgreSQL's manual.
 *
 * @see <a href="https://www.postgresql.org/docs/18/pgupgrade.html">pg_upgrade</a>
 */
final class UpgradeArchive {

    /** A line for each link: its path in the new data directory, a tab, and the path in the old one. */
    private static final String LINKS = "matriarch.links";

    private static final int BUFFER_BYTES = 1 << 16;

    /** The first segment of a main fork. A standby may lack any other: free space maps and empty pages are not in the WAL. */
    private static final Pattern ESSENTIAL = Pattern.compile(".*/\\d+");

    private UpgradeArchive() {}

    static void write(Path old, Path fresh, Path archive) throws IOException {
        var before = new HashMap<Object, Path>();
        walk(old, (path, attributes) -> before.put(attributes.fileKey(), old.relativize(path)));
        var links = new StringBuilder();
        try (var zip = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(archive), BUFFER_BYTES))) {
            zip.setLevel(Deflater.BEST_SPEED);
            walk(fresh, (path, attributes) -> {
                var name = fresh.relativize(path);
                var source = before.get(attributes.fileKey());
                if (!isForStandbys(name, attributes)) {
                    return;
                }
                if (attributes.isDirectory()) {
                    zip.putNextEntry(new ZipEntry(name + "/"));
                } else if (source == null) {
                    zip.putNextEntry(new ZipEntry(name.toString()));
                    Files.copy(path, zip);
                } else if (!isUnlogged(path)) {
                    links.append(name).append('\t').append(source).append('\n');
                }
            });
            zip.putNextEntry(new ZipEntry(LINKS));
            zip.write(links.toString().getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Each member keeps its own configuration and slots. */
    private static boolean isForStandbys(Path name, BasicFileAttributes attributes) {
        if (name.getNameCount() == 1) {
            return attributes.isDirectory()
                    ? !name.toString().isEmpty()
                    : name.toString().equals("PG_VERSION");
        }
        return !name.startsWith("pg_replslot");
    }

    /** A standby has only the init fork of such a relation, which pg_upgrade writes anew. */
    private static boolean isUnlogged(Path file) {
        return Files.exists(file.resolveSibling(file.getFileName().toString().replaceFirst("[._].*", "") + "_init"));
    }

    @FunctionalInterface
    private interface Visit {
        void accept(Path path, BasicFileAttributes attributes) throws IOException;
    }

    /** Follows the links to WAL and tablespaces. A tablespace's location has the files of both versions: only this one's are visited. */
    private static void walk(Path data, Visit visit) throws IOException {
        var own = "PG_%s_".formatted(UpgradeDirectories.version(data).orElse(0));
        Files.walkFileTree(data, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes)
                    throws IOException {
                if (isForeign(directory)) {
                    return FileVisitResult.SKIP_SUBTREE;
                }
                visit.accept(directory, attributes);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                if (attributes.isRegularFile() && !isForeign(file)) {
                    visit.accept(file, attributes);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                if (isForeign(file) || file.endsWith("lost+found")) {
                    return FileVisitResult.CONTINUE;
                }
                throw failure;
            }

            private boolean isForeign(Path path) {
                var name = data.relativize(path);
                return name.getNameCount() == 3
                        && name.startsWith("pg_tblspc")
                        && !name.getFileName().toString().startsWith(own);
            }
        });
    }

    /** Fills {@code fresh}, which has its links to WAL and tablespaces already. Nothing is synced. */
    static void apply(Path archive, Path old, Path fresh, ServerFiles files, OsAccount account) throws IOException {
        var privately = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        try (var zip = new ZipFile(archive.toFile())) {
            for (var entry : zip.stream().toList()) {
                var target = inside(fresh, entry.getName());
                if (entry.isDirectory()) {
                    files.directory(target);
                    continue;
                }
                try (var in = zip.getInputStream(entry)) {
                    if (entry.getName().equals(LINKS)) {
                        link(new String(in.readAllBytes(), StandardCharsets.UTF_8), old, fresh);
                    } else {
                        Files.deleteIfExists(target);
                        account.own(Files.createFile(target, privately));
                        try (var out = Files.newOutputStream(target)) {
                            in.transferTo(out);
                        }
                    }
                }
            }
        }
    }

    private static void link(String links, Path old, Path fresh) throws IOException {
        for (var line : links.lines().toList()) {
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
        try {
            var digest = MessageDigest.getInstance("SHA-256");
            try (var out = new DigestOutputStream(OutputStream.nullOutputStream(), digest)) {
                Files.copy(archive, out);
            }
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
