package io.matriarch.orchestrator.webhook;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.ClusterSingleton;
import akka.cluster.typed.SingletonActor;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.persistence.projection.Subscriptions;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.net.http.HttpClient;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends all configured webhooks from one orchestrator, as a cluster singleton. Its successor continues from the stored
 * offsets.
 */
public final class Webhooks implements MeterBinder, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Webhooks.class);

    private enum Stop {
        STOP
    }

    private final Subscriptions subscriptions;
    private final Optional<HttpClient> client;
    private final List<WebhookSender> senders;

    /** Registers new webhooks at the end of the journal, so call it before this orchestrator writes events. Blocks. */
    public Webhooks(List<Webhook> webhooks, DataSource journal, InstantSource clock, Pause pause) {
        subscriptions = new Subscriptions(journal);
        webhooks.forEach(webhook -> subscriptions.register(subscription(webhook), clock.instant()));
        client = webhooks.stream()
                .findAny()
                .map(_ -> HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .connectTimeout(WebhookSender.TIMEOUT)
                        .build());
        senders = webhooks.stream()
                .map(webhook -> new WebhookSender(webhook, client.orElseThrow(), clock, pause))
                .toList();
    }

    private static String subscription(Webhook webhook) {
        return "webhook-" + webhook.name();
    }

    /** Sends whenever this orchestrator is the oldest of its cluster. Starts nothing if there is no webhook. */
    public void sendFrom(ActorSystem<?> system) {
        if (!senders.isEmpty()) {
            ClusterSingleton.get(system)
                    .init(SingletonActor.of(Behaviors.setup(this::sending), "webhooks")
                            .withStopMessage(Stop.STOP));
        }
    }

    private Behavior<Stop> sending(ActorContext<Stop> context) {
        LOG.info("this orchestrator sends the webhooks");
        var blocking = Executors.newThreadPerTaskExecutor(
                Thread.ofVirtual().name("webhook-", 0).factory());
        for (var sender : senders) {
            var feed = subscriptions.feeding(subscription(sender.webhook()), sender, blocking, context.getSystem());
            context.spawn(feed, sender.webhook().name());
        }
        return Behaviors.receive(Stop.class)
                .onMessage(Stop.class, _ -> Behaviors.stopped())
                .onSignal(PostStop.class, _ -> {
                    // Interrupts deliveries in progress, which would be retried for ever.
                    blocking.shutdownNow();
                    return Behaviors.same();
                })
                .build();
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        for (var sender : senders) {
            Gauge.builder("matriarch.webhook.failing", () -> sender.failingFor().toSeconds())
                    .description("How long this orchestrator has been retrying an event of the webhook")
                    .baseUnit("seconds")
                    .tag("webhook", sender.webhook().name())
                    .register(registry);
        }
    }

    /** Call it after the actor system has terminated. */
    @Override
    public void close() {
        client.ifPresent(HttpClient::shutdownNow);
    }
}
