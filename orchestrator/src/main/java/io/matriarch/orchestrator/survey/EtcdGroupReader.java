package io.matriarch.orchestrator.survey;

import io.matriarch.etcd.runtime.HostAliases;
import io.matriarch.orchestrator.survey.HostSpec.EtcdPorts;
import io.matriarch.orchestrator.survey.HostSpec.SshOptions;
import io.matriarch.orchestrator.yaml.YamlNode;
import io.matriarch.orchestrator.yaml.YamlNode.Mapping;
import io.matriarch.orchestrator.yaml.YamlNode.Scalar;
import io.matriarch.orchestrator.yaml.YamlReader;
import io.matriarch.orchestrator.yaml.YamlReading;
import io.matriarch.protocol.etcd.EtcdUrls;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.spec.NamedSetting;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads the SSH options and the peer port of the hosts in the group {@code etcd}, which the parsed inventory does not keep. */
final class EtcdGroupReader {

    private static final int DEFAULT_PEER_PORT = 2380;

    private EtcdGroupReader() {}

    /** @param endpoints the client URLs that the inventory's parser has found in {@code text} */
    static List<HostSpec> read(String text, List<String> endpoints) {
        return endpoints.stream()
                .map(URI::create)
                .map(url -> {
                    var address = new NodeAddress(url.getHost().replaceAll("[\\[\\]]", ""));
                    var name = EtcdUrls.name(url.toString());
                    var variables = variables(text, name.orElse(address.value()));
                    var ssh = new SshOptions(
                            value(variables, "ansible_user", NamedSetting.SSH_USER),
                            value(variables, "ansible_host", NamedSetting.SSH_HOST),
                            value(variables, "ansible_port", NamedSetting.SSH_PORT),
                            name.map(HostAliases::canonical).stream().toList());
                    int peerPort = value(variables, "etcd_peer_port", NamedSetting.SSH_PORT)
                            .orElse(DEFAULT_PEER_PORT);
                    return new HostSpec(address, ssh, List.of(), Optional.of(new EtcdPorts(url.getPort(), peerPort)));
                })
                .toList();
    }

    /** A host's own variables win over its groups', and a group's over those of the group that it is nested in. */
    private static Map<String, YamlNode> variables(String text, String host) {
        var inherited = new TreeMap<String, YamlNode>();
        var own = new TreeMap<String, YamlNode>();
        if (YamlReader.read(text) instanceof YamlReading.Document document) {
            var groups = entries(document.root());
            inherited.putAll(child(groups.getOrDefault("all", document.root()), "vars"));
            groups.forEach((name, group) -> {
                var found = new TreeMap<String, YamlNode>();
                if (collect(group, host, found, own)) {
                    inherited.putAll(found);
                }
            });
        }
        inherited.putAll(own);
        return inherited;
    }

    /** Returns whether the host is in this group or below it. */
    private static boolean collect(
            YamlNode group, String host, Map<String, YamlNode> inherited, Map<String, YamlNode> own) {
        var listed = Optional.ofNullable(child(group, "hosts").get(host));
        listed.ifPresent(variables -> own.putAll(entries(variables)));
        var contains = listed.isPresent();
        for (var nested : child(group, "children").values()) {
            contains |= collect(nested, host, inherited, own);
        }
        if (contains) {
            child(group, "vars").forEach(inherited::putIfAbsent);
        }
        return contains;
    }

    private static Map<String, YamlNode> child(YamlNode node, String key) {
        return Optional.ofNullable(entries(node).get(key))
                .map(EtcdGroupReader::entries)
                .orElse(Map.of());
    }

    private static Map<String, YamlNode> entries(YamlNode node) {
        return node instanceof Mapping mapping ? mapping.entries() : Map.of();
    }

    private static <T> Optional<T> value(Map<String, YamlNode> variables, String key, NamedSetting<T> syntax) {
        return variables.get(key) instanceof Scalar scalar ? syntax.parser().apply(scalar.text()) : Optional.empty();
    }
}
