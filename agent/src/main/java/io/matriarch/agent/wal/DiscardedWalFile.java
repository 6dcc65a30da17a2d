package io.matriarch.agent.wal;

import io.matriarch.agent.config.InheritedConfiguration;
import io.matriarch.agent.postgres.DiscardedWalParameter;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postmaster.Postmaster;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.system.Signal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** Sets {@link DiscardedWalParameter}. The file is outside the data directory, so no clone or backup takes it along. */
public record DiscardedWalFile(Home home, ServerFiles files, Postmaster postmaster) {

    private static Path file(Home home) {
        return home.directory().resolve("given-up.conf");
    }

    /** For the end of postgresql.conf. */
    public static String include(Home home) {
        return line(DiscardedWalParameter.PENDING) + "include_if_exists "
                + Quoting.setting(file(home).toString()) + "\n";
    }

    /** Reloads in any case: the last agent may have ended between writing the file and the reload. */
    public void write(String value) throws IOException {
        files.update(file(home), line(value));
        postmaster.signal(Signal.HUP);
    }

    private static String line(String value) {
        return InheritedConfiguration.lines(new TreeMap<>(Map.of(DiscardedWalParameter.NAME, value)));
    }
}
