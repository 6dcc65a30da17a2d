package io.matriarch.orchestrator.secret;

import akka.actor.typed.ActorSystem;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.persistence.journal.JournalException;
import io.matriarch.persistence.secret.SecretEncryption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encrypts the secrets of a shared journal once every running orchestrator has the key. One that lacks it could no longer configure an agent,
 * and so could not fail over. Each announces its key's id as a role in the Akka cluster.
 */
public final class SharedKeyAgreement implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SharedKeyAgreement.class);
    private static final Duration POLL = Duration.ofSeconds(1);

    private final Thread thread;

    private SharedKeyAgreement(Thread thread) {
        this.thread = thread;
    }

    /** To be given to the actor system. */
    public static Config akkaConfig(SecretEncryption encryption) {
        return ConfigFactory.parseMap(Map.of("akka.cluster.roles", roles(encryption)));
    }

    private static List<String> roles(SecretEncryption encryption) {
        return encryption.keyId().map("key-%s"::formatted).stream().toList();
    }

    /** Does not block. */
    public static SharedKeyAgreement begin(SecretEncryption encryption, ActorSystem<?> system, Pause pause) {
        return new SharedKeyAgreement(Thread.ofVirtual().name("key-agreement").start(() -> {
            try {
                if (encryption.isPending()) {
                    awaitAll(roles(encryption), Cluster.get(system), pause);
                    encrypt(encryption, pause);
                }
            } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
            }
        }));
    }

    private static void awaitAll(List<String> roles, Cluster cluster, Pause pause) throws InterruptedException {
        var logged = List.<String>of();
        while (true) {
            var members = StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
                    .toList();
            var lacking = members.stream()
                    .filter(member -> !member.getRoles().containsAll(roles))
                    .map(member -> member.address().hostPort().replaceFirst(".*@", ""))
                    .toList();
            var joined = members.stream()
                    .anyMatch(member -> member.equals(cluster.selfMember())
                            && member.status().equals(MemberStatus.up()));
            if (joined && lacking.isEmpty()) {
                return;
            }
            if (!lacking.isEmpty() && !lacking.equals(logged)) {
                LOG.warn("secrets stay unencrypted until these orchestrators have the same key file: {}", lacking);
                logged = lacking;
            }
            pause.pause(POLL);
        }
    }

    private static void encrypt(SecretEncryption encryption, Pause pause) throws InterruptedException {
        while (true) {
            try {
                encryption.encrypt();
                return;
            } catch (JournalException failed) {
                LOG.warn("{}; trying again", failed.getMessage());
                pause.pause(POLL.multipliedBy(10));
            }
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
