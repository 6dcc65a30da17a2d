package io.matriarch.agent.parameter;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.directory.DataLayout;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.postgres.LockTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Defaults for postgresql.conf that depend on the host: where the logging collector writes, the time zone, and the size of the lock table in its data's version. */
public final class HostDefaults {

    /** In the data directory, so that clones and backups have it. Without it, PostgreSQL's GMT stays. */
    private static final String TIME_ZONE = "matriarch.timezone";

    private HostDefaults() {}

    /** Keeps the time zone that initdb has found on this host; postgresql.conf is about to be replaced. */
    public static void keepTimeZone(Path data, ServerFiles files) throws IOException {
        files.write(
                data.resolve(TIME_ZONE),
                Files.readString(data.resolve("postgresql.conf"))
                        .lines()
                        .filter(line -> line.matches("(log_)?timezone = '.*'"))
                        .collect(Collectors.joining("\n", "", "\n")));
    }

    static SortedMap<String, String> of(Home home, Map<String, String> declared) throws IOException {
        var zone = home.data().resolve(TIME_ZONE);
        var values =
                Files.exists(zone) ? Configuration.valuesIn(Files.readString(zone)) : new TreeMap<String, String>();
        // Outside the data directory, which clones and pg_rewind copy.
        values.put("log_directory", home.logs().toString());
        if (!declared.containsKey("log_filename")) {
            values.put("log_filename", "postgresql-%a.log");
            values.put("log_truncate_on_rotation", "on");
            values.put("log_rotation_size", "0");
        }
        var major = DataLayout.majorVersion(home.data()).orElse(0);
        values.put(LockTable.PARAMETER, Integer.toString(LockTable.USUAL * LockTable.factor(major)));
        return values;
    }
}
