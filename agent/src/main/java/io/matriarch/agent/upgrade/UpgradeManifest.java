package io.matriarch.agent.upgrade;

import io.matriarch.agent.directory.Tablespaces;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What a standby's old data directory must have in common with the primary's to be linked. A line has a kind, a name and a value, separated by
 * tabs. Free space maps and unlogged relations are left out, because they are not replicated.
 */
public final class UpgradeManifest {

    private static final Pattern MAIN_FORK = Pattern.compile("\\d+");

    /** The names are stored in the archive, which a later release may read at {@code --confirm}. */
    private enum Kind {
        HISTORY,
        FORMAT,
        TABLESPACE,
        MAIN_FORK,
        VISIBILITY_MAP
    }

    /**
     * @param data the standby does not have the primary's data
     * @param format it stores them in another way
     */
    public record Differences(Optional<String> data, Optional<String> format) {}

    private UpgradeManifest() {}

    static void write(Path oldData, Path newData, UpgradeControlData control, Writer out) throws IOException {
        for (var label : UpgradeControlData.HISTORY) {
            out.write(line(Kind.HISTORY, label, control.field(label)));
        }
        for (var label : UpgradeControlData.FORMAT) {
            out.write(line(Kind.FORMAT, label, control.field(label)));
        }
        for (var link : Tablespaces.links(newData).keySet()) {
            out.write(line(Kind.TABLESPACE, newData.relativize(link), ""));
        }
        var old = new UpgradeFileTree(oldData);
        var fresh = new UpgradeFileTree(newData);
        var blockBytes = control.blockBytes();
        old.walkRelationFiles((name, _) -> {
            var isMain = MAIN_FORK.matcher(name.getFileName().toString()).matches();
            if ((isMain || name.toString().endsWith("_vm"))
                    && old.linkIn(fresh, name)
                            .filter(link -> !fresh.isUnlogged(link))
                            .isPresent()) {
                var blocks = new RelationFork(old.resolve(name), blockBytes).usedBlocks();
                out.write(line(isMain ? Kind.MAIN_FORK : Kind.VISIBILITY_MAP, name, blocks));
            }
        });
    }

    private static String line(Kind kind, Object name, Object value) {
        return kind + "\t" + name + "\t" + value + "\n";
    }

    /** Reads the manifest to its end, and changes nothing. */
    static Differences compare(BufferedReader manifest, Path standby, UpgradeControlData control) throws IOException {
        var data = new UpgradeFindings();
        var format = new UpgradeFindings();
        var blockBytes = control.blockBytes();
        for (var line = manifest.readLine(); line != null; line = manifest.readLine()) {
            var fields = line.split("\t", 3);
            var kind = Kind.valueOf(fields[0]);
            var name = fields[1];
            Optional<String> difference = switch (kind) {
                case HISTORY, FORMAT -> compareField(name, control.field(name), fields[2]);
                case TABLESPACE ->
                    Files.isDirectory(standby.resolve(name))
                            ? Optional.empty()
                            : Optional.of("the tablespace %s is missing".formatted(name));
                case MAIN_FORK, VISIBILITY_MAP ->
                    compareFork(
                            kind, name, new RelationFork(standby.resolve(name), blockBytes), Long.parseLong(fields[2]));
            };
            difference.ifPresent(kind == Kind.FORMAT ? format::add : data::add);
        }
        return new Differences(data.summary(), format.summary());
    }

    private static Optional<String> compareField(String label, String own, String wanted) {
        return own.equals(wanted)
                ? Optional.empty()
                : Optional.of("pg_controldata shows \"%s\" as %s (primary: %s)".formatted(label, own, wanted));
    }

    private static Optional<String> compareFork(Kind kind, String name, RelationFork fork, long wanted)
            throws IOException {
        // Replay extends a visibility map by itself, and does not always set the LSN of its pages.
        if (kind == Kind.VISIBILITY_MAP && fork.blocks() >= wanted) {
            return Optional.empty();
        }
        if (!Files.exists(fork.first())) {
            return Optional.of(name + " is missing");
        }
        var own = fork.usedBlocks();
        return own == wanted
                ? Optional.empty()
                : Optional.of("%s has %s blocks in use (primary: %s)".formatted(name, own, wanted));
    }
}
