package io.matriarch.orchestrator.ssh;

import io.matriarch.orchestrator.handover.HandoverFailure;
import io.matriarch.orchestrator.handover.HandoverHosts;
import io.matriarch.orchestrator.handover.ServerSoftware;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs handover.sh on hosts, with a connection for each call. */
public final class SshHandoverHosts implements HandoverHosts {

    /** Longer than the script waits for Patroni. */
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    private static final String PATRONI = RemoteScript.read("handover_patroni.py");
    private static final String STORE =
            "umask 077; cd \"$1/adopted\" && cat >\"$2.new\" && sync \"$2.new\" && mv -f \"$2.new\" \"$2\"";

    private final SshConnector connector;
    private final AgentInstallation installation;

    public SshHandoverHosts(SshConnector connector, AgentInstallation installation) {
        this.connector = connector;
        this.installation = installation;
    }

    @Override
    public List<String> run(NodeProfile host, String action, List<String> arguments) {
        var all = Stream.of(common(host), List.of(action), arguments)
                .flatMap(List::stream)
                .toList();
        return on(host, session -> session.run(RemoteScript.HANDOVER, TIMEOUT, all))
                .stdout()
                .lines()
                .toList();
    }

    @Override
    public void store(NodeProfile host, String name, String text) {
        on(host, session -> session.feed(STORE, List.of(home(host), name), text.getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public void storeScript(NodeProfile host, String name) {
        var arguments = common(host).stream().map(SshSession::quoted).collect(Collectors.joining(" "));
        store(host, name, "set -- " + arguments + " \"$@\"\n" + RemoteScript.HANDOVER.text());
    }

    @Override
    public void storeStandIn(NodeProfile host) {
        Stream.of("handover_stand_in.py", "handover_port.py")
                .forEach(name -> store(host, name, RemoteScript.read(name)));
    }

    @Override
    public void installAgent(NodeProfile host) {
        try (var session = connector.connect(host)) {
            var agent = connector.attachment(session, host, _ -> {}).host();
            agent.install(agent.survey());
        } catch (SshFailure failure) {
            throw failed(host, failure.why());
        }
    }

    private interface Call {
        ScriptOutput on(SshSession session) throws SshFailure;
    }

    private ScriptOutput on(NodeProfile host, Call call) {
        try (var session = connector.connect(host)) {
            var answer = call.on(session);
            if (!answer.succeeded()) {
                throw failed(host, answer.error());
            }
            return answer;
        } catch (SshFailure failure) {
            throw failed(host, failure.why());
        }
    }

    /** Runs the action {@code software} in a session of PostgreSQL's user. */
    public static ShellSession.Outcome software(
            ShellSession session, String home, NodeAddress address, ClusterSettings settings) {
        return session.run(
                RemoteScript.HANDOVER.text(),
                Stream.of(common(home, address, settings), List.of(ServerSoftware.ACTION), ServerSoftware.ARGUMENTS)
                        .flatMap(List::stream)
                        .toList());
    }

    private List<String> common(NodeProfile host) {
        return common(home(host), host.address(), host.settings());
    }

    private static List<String> common(String home, NodeAddress address, ClusterSettings settings) {
        return List.of(
                home,
                PATRONI,
                address.value(),
                Integer.toString(settings.port()),
                settings.value(NamedSetting.DATA).orElse(""));
    }

    private String home(NodeProfile host) {
        return AgentHost.home(installation, host.instance());
    }

    private static HandoverFailure failed(NodeProfile host, String why) {
        return new HandoverFailure(List.of(host.address() + ": " + why));
    }
}
