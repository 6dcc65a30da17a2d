package io.matriarch.simulator.node;

import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.orchestrator.handover.HandoverFailure;
import io.matriarch.orchestrator.handover.HandoverHosts;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.protocol.agent.TakeoverPlan;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.etcd.VirtualEtcd;
import io.matriarch.simulator.network.Network;
import io.matriarch.simulator.network.NetworkHost;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The answers and effects of handover.sh. Configuration files and Patroni's own slot names are not modelled. */
final class HandoverScript implements HandoverHosts {
    private static final Duration CALL = Duration.ofMillis(100);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(4);

    private final NetworkHost from;
    private final Network network;
    private final VirtualEtcd etcd;
    private final VirtualPatroni patroni;
    private final Function<InstanceId, Node> nodes;
    private Duration elapsed = Duration.ZERO;

    HandoverScript(
            NetworkHost from,
            Network network,
            VirtualEtcd etcd,
            VirtualPatroni patroni,
            Function<InstanceId, Node> nodes) {
        this.from = from;
        this.network = network;
        this.etcd = etcd;
        this.patroni = patroni;
        this.nodes = nodes;
    }

    /** How long the calls since the previous call of this method would have taken. */
    Duration takeElapsed() {
        var taken = elapsed;
        elapsed = Duration.ZERO;
        return taken;
    }

    @Override
    public List<String> run(NodeProfile host, String action, List<String> arguments) {
        var node = connect(host);
        var files = node.handover();
        switch (action) {
            case "survey" -> {
                return survey(host, node);
            }
            case "saved-patroni" -> {
                return files.patroniSaved ? List.of(describePatroni(host)) : List.of();
            }
            case "save" -> {
                requireServer(node);
                files.takenOver();
                files.released = true;
                files.patroniSaved = files.patroniEnabled;
                files.releaseIsFinal = false;
            }
            case "prepare" -> {
                requireServer(node);
                node.uninstallAgent();
                files.released = false;
            }
            case "pause-patroni", "restore-primary" -> {
                requireServer(node);
                pause(node, true);
            }
            case "undo-pause", "resume-patroni" -> pause(node, false);
            case "drop-former-slots", "drop-slots", "list-slots", "leave-alone", "probe" -> requireServer(node);
            case "stop-agent" -> {
                files.released = true;
                files.takenOver();
                node.uninstallAgent();
            }
            case "restore" -> {}
            case "is-standby" ->
                require(
                        node.postgres()
                                .files()
                                .directory()
                                .filter(data -> data.standby())
                                .isPresent(),
                        node,
                        "no standby.signal");
            case "make-release-final" -> files.releaseIsFinal = true;
            case "is-release-reversible" -> require(!files.releaseIsFinal, node, "the release is final");
            case "is-stopped" -> require(!node.postgres().isRunning(), node, "PostgreSQL runs");
            case "allow-agent" -> files.released = false;
            case "start-if-stopped" -> {
                if (files.released) {
                    node.postgres().startByHand();
                }
                requireServer(node);
            }
            case "undo-prepare" -> {
                files.released = true;
                files.takenOver();
            }
            case "reset-patroni" -> pause(node, true);
            case "start-patroni", "start-patroni-without-primary" -> {
                requireEtcd(node);
                files.patroniEnabled = files.patroniSaved;
                patroni.cycle(node);
                elapsed = elapsed.plus(VirtualPatroni.LOOP);
                requireServer(node);
            }
            default -> throw new AssertionError("the simulator does not know this action of handover.sh: " + action);
        }
        return List.of();
    }

    private void pause(Node node, boolean on) {
        if (node.handover().patroniSaved) {
            requireEtcd(node);
            elapsed = elapsed.plus(patroni.pause(on));
        }
    }

    private List<String> survey(NodeProfile host, Node node) {
        requireServer(node);
        var postgres = node.postgres();
        var data = postgres.files().directory().orElseThrow();
        var server = """
   postgres {"standby": %s, "system": "%s", "timeline": %d, "locale": "C", "configured": %s, "commandLine": [], "errors": [], "hba": "",
   "slots": [], "roles": [], "upstream": %s, "current": {"server_version_num": "%d0000", "recovery_min_apply_delay": "0",
   "max_replication_slots": "20", "cluster_name": "%s", "synchronous_standby_names": "%s"}}""".formatted(
                        data.standby(),
                        data.system().value(),
                        data.standby() ? 0 : data.timeline().value(),
                        ProtocolJson.write(host.settings().parameters()),
                        ProtocolJson.write(postgres.upstream()
                                .map(id -> nodes.apply(id).address().value())),
                        data.version(),
                        node.instance(),
                        patroni.isSynchronous() ? "*" : "");
        if (!node.handover().patroniEnabled) {
            return List.of(server);
        }
        requireEtcd(node);
        return List.of(server, describePatroni(host));
    }

    private String describePatroni(NodeProfile host) {
        var id = host.instance();
        return """
   patroni {"name": "%s", "scope": "%s", "namespace": "%s", "slot": "%s", "restPort": %d, "https": false, "dcs": "etcd3", "dcsHosts": [],
   "replicationUser": "replicator", "superuser": "postgres", "tags": {}, "localKeys": [], "dynamic": {"pause": %s}, "members": [], "problems": []}""".formatted(
                        id,
                        id.cluster(),
                        host.settings().namespace(),
                        id.slotName(),
                        host.settings().restPort(),
                        patroni.isPaused());
    }

    @Override
    public void store(NodeProfile host, String name, String text) {
        var files = connect(host).handover();
        if (name.equals("takeover.json")) {
            files.takeover = Optional.of(ProtocolJson.read(text, TakeoverPlan.class));
        }
    }

    @Override
    public void storeScript(NodeProfile host, String name) {
        connect(host);
    }

    @Override
    public void installAgent(NodeProfile host) {
        connect(host);
    }

    private Node connect(NodeProfile host) {
        var node = nodes.apply(host.instance());
        var answers = node.isUp() && network.connects(from, node.place());
        elapsed = elapsed.plus(answers ? CALL : CONNECT_TIMEOUT);
        require(answers, node, "connection timed out");
        require(!node.postgres().files().stepsFail(), node, "Input/output error");
        return node;
    }

    private static void requireServer(Node node) {
        require(node.postgres().isRunning(), node, "no PostgreSQL runs");
    }

    private void requireEtcd(Node node) {
        require(etcd.answers(node.place()), node, "Patroni cannot reach etcd");
    }

    private static void require(boolean holds, Node node, String failure) {
        if (!holds) {
            throw new HandoverFailure(List.of(node.address() + ": " + failure));
        }
    }

    @Override
    public void storeStandIn(NodeProfile host) {}
}
