package io.matriarch.agent.extension;

import io.matriarch.agent.system.ServerFiles;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** What Debian calls the packages of PostgreSQL's extensions. */
public final class ExtensionPackages {

    /** To apt-get a trailing minus means "remove", and most other punctuation has a meaning too. */
    private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9_-]*[a-z0-9])?");

    private static final String PREFIX = "pg-";
    private static final SortedMap<String, String> IRREGULAR = read("extension-packages.txt");

    private ExtensionPackages() {}

    /** The packages that may provide an extension, the likeliest first; none for an invalid name. */
    public static List<String> of(String extension, int major) {
        if (!NAME.matcher(extension).matches()) {
            return List.of();
        }
        var irregular = Optional.ofNullable(IRREGULAR.get(extension));
        if (irregular.isPresent()) {
            return List.of(irregular.get().replace("$v", String.valueOf(major)));
        }
        var name = extension.replace('_', '-');
        var whole = "postgresql-%d-%s".formatted(major, name);
        return name.startsWith(PREFIX)
                ? List.of(whole, "postgresql-%d-%s".formatted(major, name.substring(PREFIX.length())))
                : List.of(whole);
    }

    private static SortedMap<String, String> read(String file) {
        var packages = new TreeMap<String, String>();
        ServerFiles.resource(ExtensionPackages.class, file)
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> List.of(line.split("\\s+")))
                .forEach(words ->
                        words.subList(1, words.size()).forEach(extension -> packages.put(extension, words.getFirst())));
        return Collections.unmodifiableSortedMap(packages);
    }
}
