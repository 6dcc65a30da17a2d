package io.matriarch.host;

import io.matriarch.config.MatriarchConfig;
import io.matriarch.lease.EtcdChoice;
import io.matriarch.protocol.spec.NamedSetting;
import java.net.URI;
import java.util.List;

/** Asks and judges every etcd that the clusters of a topology use. */
record EtcdSurvey(MatriarchConfig.Etcd config, Topology topology) {

    /** The client URLs of each etcd, chosen as the server chooses them. */
    private List<List<String>> groups() {
        if (!config.endpoints().isEmpty()) {
            return List.of(config.endpoints());
        }
        var scheme = new EtcdProbe(config).encrypts() ? "https:" : "http:";
        return topology.etcdGroups().stream()
                .map(declared -> new EtcdChoice(List.of())
                        .endpoints(declared).stream()
                                .map(url -> url.replaceFirst("^http:", scheme))
                                .toList())
                .toList();
    }

    List<EtcdStatus> statuses() {
        return groups().stream().flatMap(urls -> statuses(urls).stream()).toList();
    }

    private List<EtcdStatus> statuses(List<String> urls) {
        var namespaces = topology.instances()
                .map(instance -> instance.settings().namespace())
                .distinct()
                .toList();
        return Parallel.map(urls, url -> new EtcdProbe(config).status(url, namespaces));
    }

    static String host(String url) {
        return URI.create(url).getHost().replaceAll("[\\[\\]]", "");
    }

    /** @param hosts where a member runs on one of them, its settings count too */
    List<Finding> findings(List<SurveyedHost> hosts) {
        var quota = topology.instances()
                .flatMap(instance -> instance.settings().value(NamedSetting.ETCD_QUOTA).stream())
                .reduce(0L, Math::max);
        return groups().stream()
                .flatMap(urls -> {
                    var members = urls.stream().map(EtcdSurvey::host).toList();
                    var retentions = hosts.stream()
                            .filter(host -> members.contains(host.name()))
                            .flatMap(host -> host.facts().answer("etcd", "retention").stream())
                            .toList();
                    return new EtcdChecks(statuses(urls), retentions, quota).all().stream();
                })
                .toList();
    }
}
