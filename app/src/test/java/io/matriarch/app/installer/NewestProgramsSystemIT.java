package io.matriarch.app.installer;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.app.testing.TestHosts;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cluster's life on Debian unstable, with sudo-rs and the Rust coreutils. Needs root. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class NewestProgramsSystemIT {
    private static final String SUBNET = "10.213.6";

    @Test
    void aClusterWithAVirtualIpAndARemoteRepository() throws IOException {
        try (var hosts = new PlatformLab(TestHosts.bootUnstable("newest", SUBNET, 11, 3), SUBNET)) {
            var lab = hosts.lab;
            hosts.onAll(
                    PlatformLab.INSTALL
                            + "sudo-rs rust-coreutils; for first in /usr/local/bin /usr/sbin; do ln -sf /usr/lib/cargo/bin/{sudo,visudo,coreutils/*} $first; done");
            assertThat(lab.run(1, "sudo --version; stat --version")).contains("sudo-rs", "uutils");
            hosts.declare(3, PlatformLab.APPLICATION + """
        pg_vip_enabled: true
        pg_vip_address: %1$s.100/24
        pgbackrest_method: remote
        pgbackrest_repo:
          remote: { type: sftp, sftp_host: %1$s.13, sftp_host_user: admin, sftp_private_key_file: /srv/key, sftp_known_host: /srv/known_hosts, path: /home/admin/backups }
        """.formatted(SUBNET));
            lab.prepare("cluster.yml");
            for (var host : PlatformLab.HOSTS) {
                lab.hosts.copy(lab.hosts.adminKey(), host, "/srv/key");
                lab.hosts.copy(lab.hosts.knownHosts(), host, "/srv/known_hosts");
            }
            lab.startOrchestrator();
            hosts.apply();
            hosts.failOver(SUBNET + ".100");
            hosts.restore();
            hosts.succeeds("host maintain --upgrade-packages --reboot --yes");
            hosts.awaitStandbys();
            lab.await(() -> lab.psql(SUBNET + ".100", 5433, "create table maintained ()")
                            .exitCode()
                    == 0);
            assertThat(hosts.succeeds("list")).doesNotContain("sudo", "arping");
        }
    }
}
