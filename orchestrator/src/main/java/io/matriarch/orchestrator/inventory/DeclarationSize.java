package io.matriarch.orchestrator.inventory;

import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Whether a declaration fits into etcd, where a cluster's state is one value, and into the one message that configures an agent. */
final class DeclarationSize {

    /** The limit of the control channel, less certificates and members. */
    private static final int FOR_AGENT = (1024 - 32) << 10;

    /** etcd's default limit on a request, less the rest of the state and one decision. */
    private static final int FOR_ETCD = (1536 - 96) << 10;

    private DeclarationSize() {}

    /** The limit that the declaration exceeds, as an error message. */
    static Optional<String> excess(DeclaredCluster declared) {
        var spec = declared.spec();
        var settings = bytes(spec.settings());
        var ofAgent = settings + bytes(declared.passwords()) + bytes(declared.baselines());
        var ofEtcd = settings + bytes(spec.instances());
        var own = spec.instances().stream()
                .filter(one -> one.own().isPresent())
                .mapToInt(one -> bytes(one.settingsIn(spec.settings())) - settings)
                .max()
                .orElse(0);
        return excess(ofAgent + Math.max(own, 0), FOR_AGENT, "an agent's configuration")
                .or(() -> excess(ofEtcd, FOR_ETCD, "etcd"));
    }

    private static Optional<String> excess(int bytes, int limit, String place) {
        return Optional.of(
                        "its settings, roles, databases and baselines take %d KiB, and %s can hold %d KiB; declare fewer, and create the others with SQL"
                                .formatted(Math.ceilDiv(bytes, 1024), place, limit >> 10))
                .filter(_ -> bytes > limit);
    }

    private static int bytes(Object value) {
        return ProtocolJson.write(value).getBytes(StandardCharsets.UTF_8).length;
    }
}
