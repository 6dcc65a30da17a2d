package io.matriarch.agent.upgrade;

import io.matriarch.agent.directory.DataLayout;
import io.matriarch.agent.system.ServerFiles;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The files of a data directory, with those in its tablespaces. Names are relative to the data directory; none is kept in memory. */
final class UpgradeFileTree {

    private static final Pattern RELATION_FILE =
            Pattern.compile("(base|pg_tblspc/\\d+/PG_\\w+)/\\d+/\\d+(_[a-z]+)?(\\.\\d+)?");

    @FunctionalInterface
    interface Visit {
        void accept(Path name, BasicFileAttributes attributes) throws IOException;
    }

    private final Path data;

    /** A tablespace's location has a directory for each major version. */
    private final String versionPrefix;

    UpgradeFileTree(Path data) throws IOException {
        this.data = data;
        this.versionPrefix = "PG_%s_".formatted(DataLayout.majorVersion(data).orElse(0));
    }

    Path resolve(Path name) {
        return data.resolve(name);
    }

    /** Visits all directories and regular files, following symbolic links. */
    void walk(Visit visit) throws IOException {
        walk(data, visit);
    }

    /** Visits every segment of every fork, except those of shared catalogs and temporary tables. */
    void walkRelationFiles(Visit visit) throws IOException {
        for (var directory : List.of("base", "pg_tblspc")) {
            walk(data.resolve(directory), (name, attributes) -> {
                if (attributes.isRegularFile() && isRelationFile(name)) {
                    visit.accept(name, attributes);
                }
            });
        }
    }

    /**
     * The name that {@code other} has for the same relation file, if pg_upgrade has linked the two. From PostgreSQL 15 on it preserves the OIDs of
     * tablespaces and databases, and the file numbers.
     */
    Optional<Path> linkIn(UpgradeFileTree other, Path name) throws IOException {
        if (!isRelationFile(name)) {
            return Optional.empty();
        }
        for (var file : other.counterparts(name)) {
            if (Files.exists(file) && Files.isSameFile(file, resolve(name))) {
                return Optional.of(other.data.relativize(file));
            }
        }
        return Optional.empty();
    }

    private List<Path> counterparts(Path name) throws IOException {
        if (name.startsWith("base")) {
            return List.of(resolve(name));
        }
        return ServerFiles.siblings(resolve(name.subpath(0, 2)).resolve(versionPrefix), "").stream()
                .map(version -> version.resolve(name.subpath(3, 5)))
                .toList();
    }

    /** A standby has only the init fork of such a relation, which pg_upgrade writes anew. */
    boolean isUnlogged(Path name) {
        return Files.exists(
                resolve(name).resolveSibling(name.getFileName().toString().replaceFirst("[._].*", "") + "_init"));
    }

    private static boolean isRelationFile(Path name) {
        return RELATION_FILE.matcher(name.toString()).matches();
    }

    private void walk(Path start, Visit visit) throws IOException {
        Files.walkFileTree(start, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes)
                    throws IOException {
                if (isForeign(directory)) {
                    return FileVisitResult.SKIP_SUBTREE;
                }
                visit.accept(data.relativize(directory), attributes);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                if (attributes.isRegularFile() && !isForeign(file)) {
                    visit.accept(data.relativize(file), attributes);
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
        });
    }

    private boolean isForeign(Path path) {
        var name = data.relativize(path);
        return name.getNameCount() == 3
                && name.startsWith("pg_tblspc")
                && !name.getFileName().toString().startsWith(versionPrefix);
    }
}
