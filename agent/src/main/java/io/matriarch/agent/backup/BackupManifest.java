package io.matriarch.agent.backup;

import io.matriarch.agent.directory.Tablespaces;
import io.matriarch.agent.system.PlainJson;
import io.matriarch.agent.system.ShortLines;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The tablespaces of a backup, and how much it has in each. It keeps nothing of single files. */
public final class BackupManifest {

    /** Stands for the data directory where a tablespace's OID is expected. */
    static final String DATA = "";

    private static final String TABLESPACE = "pg_tblspc/";
    private static final Pattern SIZE = Pattern.compile("\"size\":(\\d+)");
    private static final int LONGEST_LINE = 64 << 10;

    private final SortedMap<String, Path> tablespaces = new TreeMap<>();
    private final SortedMap<String, Amount> amounts = new TreeMap<>();

    public record Amount(long bytes, long files) {
        public Amount plus(Amount other) {
            return new Amount(bytes + other.bytes, files + other.files);
        }
    }

    void read(InputStream manifest) throws IOException {
        var lines = ShortLines.of(manifest, LONGEST_LINE);
        var section = "";
        for (var line = lines.readLine(); line != null; line = lines.readLine()) {
            if (line.startsWith("[")) {
                section = line;
            } else if (section.equals("[backup:target]") && line.startsWith(TABLESPACE)) {
                var target = PlainJson.MAPPER.readTree(line.substring(line.indexOf('=') + 1));
                tablespaces.put(
                        target.path("tablespace-id").asText(),
                        Path.of(target.path("path").asText()));
            } else if (section.equals("[target:file]")) {
                count(line);
            }
        }
        if (amounts.isEmpty()) {
            throw new IOException("the manifest lists no file");
        }
    }

    private void count(String file) {
        var size = SIZE.matcher(file);
        if (size.find()) {
            var place = file.startsWith(TABLESPACE)
                    ? file.substring(TABLESPACE.length(), file.indexOf('/', TABLESPACE.length()))
                    : DATA;
            amounts.merge(place, new Amount(Long.parseLong(size.group(1)), 1), Amount::plus);
        }
    }

    /** Their locations, by OID, in a map of the caller's own. */
    public SortedMap<String, Path> tablespaces() {
        return new TreeMap<>(tablespaces);
    }

    public SortedMap<String, Amount> amounts() {
        return amounts;
    }

    /** The links of those tablespaces of a data directory that the backup does not have. */
    public List<Path> lacks(Path data) throws IOException {
        return Tablespaces.links(data).keySet().stream()
                .filter(link -> !tablespaces.containsKey(link.getFileName().toString()))
                .toList();
    }
}
