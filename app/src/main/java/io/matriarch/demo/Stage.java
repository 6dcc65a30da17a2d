package io.matriarch.demo;

import io.matriarch.http.wire.RowBody;
import io.matriarch.installation.Api;
import io.matriarch.installation.Host;
import io.matriarch.installation.InstallationFailure;
import io.matriarch.installation.Time;
import io.matriarch.protocol.id.InstanceId;
import java.util.List;
import java.util.Optional;

/** The running cluster, its client and the narrator. */
record Stage(
        List<Host> nodes,
        Api api,
        WritingClient client,
        WriteLog log,
        Injection injection,
        Narrator narrator,
        Time time) {

    Stage {
        nodes = List.copyOf(nodes);
    }

    Optional<Host> node(String instance) {
        return nodes.stream()
                .filter(node -> node.instance().value().equals(instance))
                .findFirst();
    }

    Host leader() {
        return api.cluster()
                .leader()
                .flatMap(this::node)
                .orElseThrow(() -> new InstallationFailure("%s has no primary".formatted(DemoHosts.CLUSTER)));
    }

    Host node(InstanceId instance) {
        return node(instance.value()).orElseThrow();
    }

    /** Whether there is a primary and all standbys stream from it. */
    boolean isWell() {
        var rows = api.cluster().rows();
        return rows.size() == nodes.size() && isWell(rows);
    }

    /** A fault before every standby is synchronous could need an operator. */
    static boolean isWell(List<RowBody> rows) {
        return rows.stream().allMatch(row -> row.isWell() && row.synchronous().orElse(true))
                && !RowBody.awaitSynchronousStandby(rows);
    }
}
