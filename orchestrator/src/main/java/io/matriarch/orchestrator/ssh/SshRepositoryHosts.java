package io.matriarch.orchestrator.ssh;

import io.matriarch.orchestrator.backup.RepositoryHosts;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.protocol.backup.Retention;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.postgres.Secret;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** Runs repository.sh with a connection and a thread for each call. */
record SshRepositoryHosts(SshConnector connector, AgentInstallation installation) implements RepositoryHosts {

    private static final String SCRIPT = RemoteScript.read("repository.sh");
    private static final Pattern BACKUP = Pattern.compile("([0-9F_-]{15,32}[FDI]),(\\d{1,12}),([01])");
    private static final Duration TIMEOUT = Duration.ofSeconds(35);

    @Override
    public CompletionStage<RepositoryHosts.Reply> probe(
            NodeProfile host, Secret configuration, ClusterName stanza, boolean writes) {
        return CompletableFuture.supplyAsync(
                () -> run(host, configuration, stanza, writes), Thread::startVirtualThread);
    }

    private RepositoryHosts.Reply run(NodeProfile host, Secret configuration, ClusterName stanza, boolean writes) {
        var arguments =
                List.of(AgentHost.home(installation, host.instance()), stanza.value(), writes ? "write" : "read");
        try (var session = connector.connect(host)) {
            return reply(
                    session.feed(SCRIPT, arguments, configuration.value().getBytes(StandardCharsets.UTF_8), TIMEOUT));
        } catch (SshFailure failure) {
            return new RepositoryHosts.Reply.Unreachable(failure.why());
        }
    }

    static RepositoryHosts.Reply reply(ScriptOutput answer) {
        return answer.succeeded()
                ? new RepositoryHosts.Reply.Tried(
                        answer.value("version"),
                        answer.value("error"),
                        answer.value("info"),
                        answer.has("archives"),
                        backups(answer.value("backups").orElse("")),
                        answer.value("kilobytes")
                                .filter(text -> text.matches("\\d{1,15}"))
                                .map(text -> Long.parseLong(text) << 10),
                        answer.value("archived")
                                .filter(text -> text.matches("\\d{1,12}"))
                                .map(text -> Instant.ofEpochSecond(Long.parseLong(text))))
                : new RepositoryHosts.Reply.Unreachable(answer.error());
    }

    private static List<Retention.Stored> backups(String line) {
        return BACKUP.matcher(line)
                .results()
                .map(found -> new Retention.Stored(
                        found.group(1),
                        Instant.ofEpochSecond(Long.parseLong(found.group(2))),
                        found.group(3).equals("1")))
                .toList();
    }
}
