package io.matriarch.orchestrator.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.backup.BackrestServer;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Backups whose files come from a standby, through pgBackRest's TLS server. */
final class StandbyStoresIT {

    private final int port = StoreServers.freePort();
    private final StoreServers stores = new StoreServers();

    StandbyStoresIT() throws IOException {}

    @AfterEach
    void stopStores() throws IOException {
        stores.close();
    }

    @Test
    void copiesASoundStandbyAndSaysWhyItCopiesThePrimaryInstead() throws Exception {
        try (var cluster = BackedUpServers.of(
                stores,
                "pgbackrest_repo: { local: { block: y } }",
                "pgbackrest_backup_standby: true",
                "pgbackrest_server_port: " + port)) {
            var standby = cluster.herd().member(2);
            serve(cluster.primary(), "ours");
            assertThat(annotations(cluster)).contains("\"instance\":\"pg-herd-1\"", "no undelayed standby streams");

            cluster.herd().join(2, 1);
            var foreign = serve(standby, "another cluster's");
            assertThat(annotations(cluster)).contains("\"instance\":\"pg-herd-1\"", "certificate");
            assertThat(foreign.destroyForcibly().waitFor(LocalServers.LIMIT)).isTrue();

            serve(standby, "ours");
            var damage = Files.createFile(standby.home().directory().resolve("page-damage"));
            assertThat(annotations(cluster)).contains("\"instance\":\"pg-herd-1\"", "pg-herd-2: it has damaged pages");

            Files.delete(damage);
            cluster.commitAndSwitch();
            assertThat(annotations(cluster)).isEqualTo("{\"instance\":\"pg-herd-2\",\"owner\":\"0:original\"}");
            assertThat(cluster.primary().home().logs().resolve("pg-herd-backup.log"))
                    .content()
                    .contains("replay on the standby reached");
            assertThat(cluster.rowsAfterRestore()).isEqualTo("1");
        }
    }

    private static String annotations(BackedUpServers cluster) throws IOException {
        LocalServers.assertDone(cluster.backup(BackupType.INCR));
        var all = cluster.backups(1);
        return all.path(all.size() - 1).path("annotation").toString();
    }

    private Process serve(LocalServers.Animal member, String secret) throws IOException {
        var settings = member.settings();
        var directory = member.home().directory().resolve(BackrestServer.NAME);
        var files = new ServerFiles(LocalServers.account());
        files.directory(directory);
        for (var file : BackrestServer.files(
                        member.home().directory(),
                        settings.instance().cluster(),
                        settings.address(),
                        port,
                        List.of(new Secret(secret)))
                .entrySet()) {
            files.updateWithoutSync(directory.resolve(file.getKey()), file.getValue());
        }
        return stores.start(
                new InetSocketAddress(InetAddress.ofLiteral(settings.address().value()), port),
                directory,
                BackrestServer.COMMAND);
    }
}
