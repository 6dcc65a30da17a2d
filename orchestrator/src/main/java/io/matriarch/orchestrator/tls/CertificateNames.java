package io.matriarch.orchestrator.tls;

import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.sidecar.DnsSpec;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.spec.HostNames;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What an instance's certificate is valid for: every address and name of its cluster. HAProxy on any host passes a client's connection
 * through to any member, which has to be acceptable under the name that the client has used.
 */
public final class CertificateNames {

    private CertificateNames() {}

    /** Sorted, and the same for all members. */
    public static List<String> of(NodeProfile profile) {
        var around = profile.settings().sidecars();
        var dns = around.dns().orElse(DnsSpec.DEFAULT);
        var addresses = addresses(profile, around, dns);
        var names = new TreeSet<String>();
        addresses.forEach(address -> names.add(address.value()));
        for (var name : ownNames(profile, around)) {
            names.add(name);
            names.add(name + dns.suffix());
        }
        around.names().orElse(List.of()).stream()
                .filter(line -> addresses.contains(line.address()))
                .forEach(line -> names.addAll(line.names()));
        var recorded = HostNames.of(profile.settings());
        addresses.stream()
                .flatMap(address -> recorded.namesOf(address).stream())
                .filter(HostNames::isDnsName)
                .forEach(names::add);
        profile.settings().value(NamedSetting.TLS_NAMES).ifPresent(names::addAll);
        return List.copyOf(names);
    }

    private static SortedSet<NodeAddress> addresses(NodeProfile profile, SidecarSettings around, DnsSpec dns) {
        var addresses = new TreeSet<>(List.of(profile.address()));
        profile.members().stream().map(Member::address).forEach(addresses::add);
        around.virtualAddress().ifPresent(vip -> addresses.add(vip.address()));
        dns.fixed().ifPresent(addresses::add);
        around.services().stream()
                .flatMap(service -> service.address().stream())
                .map(NodeAddress::new)
                .filter(NodeAddress::isOfOneMachine)
                .forEach(addresses::add);
        return addresses;
    }

    private static SortedSet<String> ownNames(NodeProfile profile, SidecarSettings around) {
        var cluster = profile.instance().cluster().value();
        var names = new TreeSet<>(List.of(cluster, profile.instance().value()));
        profile.members().forEach(member -> names.add(member.instance().value()));
        around.services().forEach(service -> names.add(cluster + "-" + service.suffix()));
        return names;
    }
}
