package io.matriarch.orchestrator.sharding;

import akka.actor.AllDeadLetters;
import akka.actor.DeadLetter;
import akka.actor.Dropped;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.sharding.typed.ShardingEnvelope;
import com.typesafe.config.ConfigFactory;
import io.matriarch.orchestrator.cluster.ClusterActor;
import io.matriarch.protocol.command.ClusterCommand;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class UndeliveredTest {

    private final ActorTestKit kit = ActorTestKit.create(
            ConfigFactory.parseString("akka.actor.provider = local").withFallback(ConfigFactory.load()));

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void tellsTheSenderOfARequestThatAShardRegionHasDropped() {
        var asker = kit.createTestProbe();
        var nobody = Adapter.toClassic(kit.system().deadLetters());
        var reporter = kit.<AllDeadLetters>spawn(Undelivered.reporter());

        var command = new ClusterActor.Execute(
                new ClusterCommand.Resume(), asker.getRef().narrow());
        reporter.tell(new Dropped(new ShardingEnvelope<>("pg-test", command), "shard handoff", nobody, nobody));
        asker.expectMessage(Undelivered.INSTANCE);

        reporter.tell(new DeadLetter("not a request", nobody, nobody));
        reporter.tell(new DeadLetter(new ClusterActor.GetView(asker.getRef().narrow()), nobody, nobody));
        asker.expectMessage(Undelivered.INSTANCE);
        asker.expectNoMessage();
    }

    @Test
    void crossesTheNetwork() {
        kit.serializationTestKit().verifySerialization(Undelivered.INSTANCE, true);
    }
}
