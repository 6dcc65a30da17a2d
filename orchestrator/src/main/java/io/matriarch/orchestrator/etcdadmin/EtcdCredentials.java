package io.matriarch.orchestrator.etcdadmin;

import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.survey.Finding;
import io.matriarch.orchestrator.survey.HostFindings;
import io.matriarch.orchestrator.survey.HostSteps;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The certificates and users that one run of {@code prepare} creates.
 *
 * @param clients the content of the orchestrator's files
 * @param userSteps what {@link #createUsers} is going to do
 */
public record EtcdCredentials(
        List<HostSteps> hosts,
        Map<Path, Secret> clients,
        Optional<EtcdUsers> users,
        List<String> userSteps,
        List<Finding> findings) {

    public static final EtcdCredentials NONE =
            new EtcdCredentials(List.of(), Map.of(), Optional.empty(), List.of(), List.of());

    /** Runs once the files are written and etcd has a leader. Returns why it has not completed. */
    public Optional<Finding> createUsers(Consumer<String> progress, Pause sleeper) throws InterruptedException {
        try {
            return userSteps.isEmpty() ? Optional.empty() : users.orElseThrow().apply(progress, sleeper);
        } catch (IOException failed) {
            return Optional.of(HostFindings.error(
                    "etcd",
                    "logins",
                    "the users for pg_etcd_login may be incomplete: " + failed.getMessage(),
                    "see journalctl -u matriarch-etcd on the members, fix the cause and run prepare again"));
        }
    }
}
