package io.matriarch.agent.access;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.protocol.postgres.AccessSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What PostgreSQL has said about the declared access rules. It does not start with a file that it rejects, so this is kept on disk.
 *
 * @param accepted the last rules in which it has found no mistake
 * @param rejected the rules that it has rejected since
 */
public record AcceptedRules(Optional<AccessSpec> accepted, Optional<AccessSpec> rejected) {
    public static final AcceptedRules UNKNOWN = new AcceptedRules(Optional.empty(), Optional.empty());

    /** A file that a crash has damaged is replaced by the next check. */
    public static AcceptedRules of(Home home) {
        try {
            return ProtocolJson.read(Files.readString(file(home)), AcceptedRules.class);
        } catch (IOException | IllegalArgumentException missingOrDamaged) {
            return UNKNOWN;
        }
    }

    public AcceptedRules after(AccessSpec checked, boolean isAccepted) {
        return isAccepted
                ? new AcceptedRules(Optional.of(checked), Optional.empty())
                : new AcceptedRules(accepted.filter(last -> !last.equals(checked)), Optional.of(checked));
    }

    public void store(Home home, ServerFiles files) throws IOException {
        files.update(file(home), ProtocolJson.write(this));
    }

    private static Path file(Home home) {
        return home.directory().resolve("accepted-rules.json");
    }
}
