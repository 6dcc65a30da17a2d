package io.matriarch.agent.disk;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.config.InheritedConfiguration;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.system.ServerFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** The parameters that a filling disk calls for. Their file is outside the data directory, so no clone or backup takes them along. */
public final class DiskOverrides {

    private static final String MARK = " # while a disk fills";

    private DiskOverrides() {}

    static Path file(Home home) {
        return home.directory().resolve("disk.conf");
    }

    /** The end of postgresql.conf. The target of pg_rewind has to keep all its WAL. */
    public static String include(Home home, Configuration.StartAs role) {
        return role instanceof Configuration.StartAs.RewindTarget || !Files.exists(file(home))
                ? ""
                : "include_if_exists " + Quoting.setting(file(home).toString()) + MARK + "\n";
    }

    /** For a restored copy that runs beside the member. */
    public static void exclude(Path data, ServerFiles files) throws IOException {
        var file = data.resolve("postgresql.conf");
        files.write(file, ServerFiles.text(file).replaceAll("(?m)^.*" + MARK + "\n", ""));
    }

    /** Returns whether the server has to reload. */
    static boolean write(Home home, ServerFiles files, Map<String, String> parameters) throws IOException {
        var text = InheritedConfiguration.lines(new TreeMap<>(parameters));
        var changes = !ServerFiles.text(file(home)).equals(text);
        files.updateWithoutSync(file(home), text);
        return changes;
    }
}
