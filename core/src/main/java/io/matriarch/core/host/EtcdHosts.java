package io.matriarch.core.host;

import io.matriarch.protocol.id.ClusterName;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * One etcd, as it has answered just now.
 *
 * @param voters by host; a host that runs several is listed for each
 * @param clusters those that keep their leader keys in it
 */
public record EtcdHosts(List<Voter> voters, List<ClusterName> clusters) {

    public record Voter(String host, boolean isHealthy, boolean leads) {}

    public boolean isOn(String host) {
        return voters.stream().anyMatch(voter -> voter.host().equals(host));
    }

    /** Why {@code host} may not go down while those that are {@code away} may do so too. */
    public Optional<String> obstacle(String host, Collection<String> away) {
        var left = voters.stream()
                .filter(voter -> voter.isHealthy() && !voter.host().equals(host) && !away.contains(voter.host()))
                .count();
        return Optional.of("without %s, etcd would lose its majority: %d of %d members would be healthy and in service"
                        .formatted(host, left, voters.size()))
                .filter(_ -> isOn(host) && left <= voters.size() / 2);
    }
    /** The host that is to lead this etcd instead; empty unless {@code host} leads it. */
    public Optional<String> successorOf(String host, Collection<String> away) {
        return voters.stream()
                .filter(voter -> voter.isHealthy() && !voter.host().equals(host) && !away.contains(voter.host()))
                .map(Voter::host)
                .findFirst()
                .filter(_ -> voters.stream()
                        .anyMatch(voter -> voter.leads() && voter.host().equals(host)));
    }
}
