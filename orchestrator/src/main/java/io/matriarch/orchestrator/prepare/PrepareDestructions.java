package io.matriarch.orchestrator.prepare;

import io.matriarch.orchestrator.etcdadmin.EtcdMembership;
import io.matriarch.orchestrator.survey.HostSteps;
import io.matriarch.orchestrator.survey.PrepareStep;
import io.matriarch.orchestrator.survey.SurveyedHost;
import io.matriarch.protocol.wal.Destruction;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What {@code prepare} would overwrite or remove. */
final class PrepareDestructions {

    private PrepareDestructions() {}

    /** @param local the orchestrator's own files that exist and are replaced */
    static List<Destruction> of(
            List<Path> local, List<SurveyedHost> hosts, List<HostSteps> remote, EtcdMembership.Changes etcd) {
        var all = new ArrayList<Destruction>();
        local.forEach(file -> all.add(overwritten(file.toString(), "this machine")));
        for (var host : hosts) {
            remote.stream()
                    .filter(steps -> steps.host().equals(host.spec()))
                    .flatMap(steps -> steps.steps().stream())
                    .flatMap(step -> written(step).stream())
                    .filter(path -> host.facts().has("checksum", path))
                    .forEach(path -> all.add(overwritten(path, host.name())));
        }
        for (var change : etcd.steps()) {
            if (change instanceof EtcdMembership.Remove(var member)) {
                all.add(new Destruction(
                        Destruction.Kind.ETCD_MEMBER, "the membership of %s in etcd".formatted(member.host())));
            }
        }
        return all;
    }

    private static Optional<String> written(PrepareStep step) {
        if (step instanceof PrepareStep.WriteFile(var file, var _)) {
            return Optional.of(file.path());
        }
        return step instanceof PrepareStep.WriteSecret secret ? Optional.of(secret.path()) : Optional.empty();
    }

    private static Destruction overwritten(String path, String host) {
        return new Destruction(Destruction.Kind.FILE, "the present %s on %s".formatted(path, host));
    }
}
