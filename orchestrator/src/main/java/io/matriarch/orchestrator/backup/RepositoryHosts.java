package io.matriarch.orchestrator.backup;

import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.protocol.backup.Retention;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.postgres.Secret;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Runs repository.sh on hosts, whether or not they have an agent. */
@FunctionalInterface
public interface RepositoryHosts {

    sealed interface Reply {
        /**
         * @param version the output of {@code pgbackrest version}; empty where it is not installed
         * @param info the JSON of {@code pgbackrest info}
         * @param archives whether PostgreSQL there has an archive_command that does something
         * @param bytes of the stanza in a directory
         * @param archivedAt the time of its newest WAL file; only if the probe writes nothing
         */
        record Tried(
                Optional<String> version,
                Optional<String> error,
                Optional<String> info,
                boolean archives,
                List<Retention.Stored> backups,
                Optional<Long> bytes,
                Optional<Instant> archivedAt)
                implements Reply {}

        record Unreachable(String why) implements Reply {}
    }

    /**
     * Does not block, and completes within a minute.
     *
     * @param configuration of pgBackRest, with the repository as {@code repo1}
     * @param writes whether a file is put into a remote repository and deleted again
     */
    CompletionStage<Reply> probe(NodeProfile host, Secret configuration, ClusterName stanza, boolean writes);
}
