package io.matriarch.agent.rules;

import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.client.EtcdAdmission;
import io.matriarch.etcd.lease.EtcdLeaderLease;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Acquires a leader key as an agent does, once for each directory with a certificate and a key, and writes the outcome there. */
final class EtcdKeyClient {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    private EtcdKeyClient() {}

    /** @param arguments etcd's URL, the CA file, and the parent of the directories */
    public static void main(String[] arguments) throws IOException {
        var authorities = Optional.of(Files.readString(Path.of(arguments[1])));
        try (var clients = Files.newDirectoryStream(Path.of(arguments[2]))) {
            for (var client : clients) {
                var identity = new EtcdAccess.Identity(
                        Files.readString(client.resolve("certificate")),
                        new Secret(Files.readString(client.resolve("key"))));
                try (var lease = new EtcdLeaderLease(
                        List.of(arguments[0]),
                        new EtcdAdmission(new EtcdAccess(authorities, Optional.of(identity), Optional.empty())),
                        "/" + client.getFileName() + "/",
                        InstanceId.parse("pg-test-1"),
                        Ticker.system())) {
                    Files.writeString(
                            client.resolve("outcome"),
                            lease.acquire(new Epoch(1), LIMIT, LIMIT).toString());
                }
            }
        }
    }
}
