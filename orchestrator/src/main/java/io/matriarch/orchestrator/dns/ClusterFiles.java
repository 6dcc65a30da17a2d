package io.matriarch.orchestrator.dns;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.state.ClusterState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** One file for each cluster, in a directory that another program watches. Files are replaced atomically. */
final class ClusterFiles {

    /** This first line marks a file as written by Matriarch. */
    static final String HEAD = "# Written by Matriarch; changes made here are lost.\n";

    private final Path directory;
    private final String suffix;
    private final Function<ClusterState, String> content;

    /** Caches for the next call, which mostly finds no change. */
    private Map<ClusterName, Rendered> rendered = Map.of();

    private Map<Path, Found> found = new HashMap<>();

    private record Rendered(long sequence, Path file, String text) {}

    /** A file's text, with the attributes that show whether it has changed. */
    private record Found(FileTime modified, long size, String text) {}

    /**
     * @param directory created if missing
     * @param suffix of the files' names
     */
    ClusterFiles(Path directory, String suffix, Function<ClusterState, String> content) {
        this.directory = directory;
        this.suffix = suffix;
        this.content = content;
    }

    /**
     * Brings the files in line with the clusters. Files of other programs are left alone.
     *
     * @param silent clusters whose state is unknown at the moment; their files stay as they are
     */
    void update(List<ClusterView> clusters, Collection<ClusterName> silent) throws IOException {
        rendered =
                clusters.stream().collect(Collectors.toMap(view -> view.state().name(), this::render));
        var wanted = rendered.values().stream().collect(Collectors.toMap(Rendered::file, Rendered::text));
        Files.createDirectories(directory);
        var present = ours();
        silent.forEach(cluster -> present.remove(file(cluster)));
        for (var file : present.keySet()) {
            if (!wanted.containsKey(file)) {
                Files.delete(file);
            }
        }
        for (var file : wanted.entrySet()) {
            if (!file.getValue().equals(present.get(file.getKey()))) {
                found.remove(file.getKey());
                write(file.getKey(), file.getValue());
            }
        }
    }

    /** Writes {@link #HEAD} and {@code content} to a file, unless it has that text already. */
    static void update(Path file, String content) throws IOException {
        if (!Files.exists(file) || !Files.readString(file).equals(HEAD + content)) {
            Files.createDirectories(file.resolveSibling("."));
            write(file, HEAD + content);
        }
    }

    private Path file(ClusterName cluster) {
        return directory.resolve(cluster + suffix);
    }

    private Rendered render(ClusterView view) {
        var last = rendered.get(view.state().name());
        return last != null && last.sequence() == view.sequence()
                ? last
                : new Rendered(view.sequence(), file(view.state().name()), HEAD + content.apply(view.state()));
    }

    private Found read(Path file) throws IOException {
        var attributes = Files.readAttributes(file, BasicFileAttributes.class);
        var last = found.get(file);
        return last != null && last.modified().equals(attributes.lastModifiedTime()) && last.size() == attributes.size()
                ? last
                : new Found(attributes.lastModifiedTime(), attributes.size(), Files.readString(file));
    }

    private Map<Path, String> ours() throws IOException {
        var all = new HashMap<Path, Found>();
        var present = new HashMap<Path, String>();
        try (var files = Files.newDirectoryStream(directory, "*" + suffix)) {
            for (var file : files) {
                var name = String.valueOf(file.getFileName());
                var current = read(file);
                all.put(file, current);
                var text = current.text();
                if (text.startsWith(HEAD)
                        && name.substring(0, name.length() - suffix.length()).indexOf('.') <= 0) {
                    present.put(file, text);
                }
            }
        }
        found = all;
        return present;
    }

    /** The temporary name begins with a dot, because dnsmasq reads any other file and keeps its entries for ever. */
    private static void write(Path file, String text) throws IOException {
        var whole = file.resolveSibling(".%s.new".formatted(file.getFileName()));
        Files.writeString(whole, text);
        Files.move(whole, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }
}
