package io.matriarch.orchestrator.cluster;

import io.matriarch.core.observation.LeaderWatch;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.client.EtcdCaller;
import io.matriarch.orchestrator.node.NodeConnector;
import io.matriarch.persistence.journal.JournalHead;
import io.matriarch.protocol.id.IdGenerator;
import io.matriarch.protocol.id.InstanceId;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Everything outside that a cluster actor uses, except the journal that it writes. The simulator replaces each.
 *
 * @param randoms the random source of an instance's supervisor; the simulator gives each its own
 * @param deciderKeys access to the decider key; if empty, the actor acquires none and agents never decide
 */
public record ClusterDependencies(
        NodeConnector connector,
        LeaderWatch leaders,
        JournalHead journal,
        InstantSource clock,
        Ticker ticker,
        IdGenerator ids,
        Function<InstanceId, RandomGenerator> randoms,
        Optional<EtcdCaller.Source> deciderKeys,
        HandoverWork handovers) {}
