package io.matriarch.app.cli.inventory;

import io.matriarch.orchestrator.yaml.YamlNode;
import io.matriarch.orchestrator.yaml.YamlNode.Mapping;
import io.matriarch.orchestrator.yaml.YamlNode.Scalar;
import io.matriarch.orchestrator.yaml.YamlNode.Sequence;
import io.matriarch.orchestrator.yaml.YamlReader;
import io.matriarch.orchestrator.yaml.YamlReading;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The files that an inventory refers to, which are sent with it. Only files below the inventory's directory are read,
 * so that its author cannot make the caller upload any other. The server reports missing ones.
 */
public final class NamedFiles {

    private static final String KEY = "baseline";

    private NamedFiles() {}

    /** Their texts, by the names that the inventory has for them. */
    public static SortedMap<String, String> of(Path inventory, String text) {
        var files = new TreeMap<String, String>();
        // Most inventories refer to none, and parsing YAML is slow.
        if (text.contains(KEY) && YamlReader.read(text) instanceof YamlReading.Document document) {
            names(document.root())
                    .distinct()
                    .forEach(
                            name -> find(inventory, name).ifPresent(file -> files.put(name, InventoryFile.read(file))));
        }
        return files;
    }

    private static Stream<String> names(YamlNode node) {
        return switch (node) {
            case Scalar _ -> Stream.empty();
            case Sequence list -> list.items().stream().flatMap(NamedFiles::names);
            case Mapping mapping ->
                Stream.concat(
                        mapping.get(KEY).stream()
                                .filter(Scalar.class::isInstance)
                                .map(scalar -> ((Scalar) scalar).text())
                                .filter(name -> !name.isEmpty()),
                        mapping.entries().values().stream().flatMap(NamedFiles::names));
        };
    }

    private static Optional<Path> find(Path inventory, String name) {
        try {
            var directory = inventory.toAbsolutePath().resolveSibling("").toRealPath();
            for (var place : new Path[] {directory.resolve("files").resolve(name), directory.resolve(name)}) {
                if (place.toFile().isFile() && place.toRealPath().startsWith(directory)) {
                    return Optional.of(place);
                }
            }
            return Optional.empty();
        } catch (IOException | InvalidPathException nowhere) {
            return Optional.empty();
        }
    }
}
