package io.matriarch.protocol.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.backup.PitrSource;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DatabaseSettings;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SettingsDigestTest {

    /** The digests are made from {@code toString()}, so renaming a record or a component would change them. */
    @Test
    void theDigestsAreThoseThatRunningAgentsReport() {
        var role = new RoleName("app");
        var details = new RoleDetails(
                new TreeMap<>(),
                Optional.of(30),
                Optional.empty(),
                Optional.empty(),
                Optional.of(List.of(RoleDetails.Grant.of(role))));
        var database = new DatabaseSpec(
                new DatabaseName("shop"),
                Optional.of(role),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                -1,
                false,
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.of(DatabaseDetails.NONE));
        var line = new AccessRule.Line("host", "all", "all", Optional.of("10.0.0.0/8"), "md5");
        var inside = new DatabaseSettings(
                List.of(new DefaultPrivilege(List.of("SELECT"), DefaultPrivilege.Objects.TABLES, role)),
                List.of(PendingDrop.of(PendingDrop.Kind.ROLE, "old")),
                Optional.of(AccessSpec.NONE.and(new AccessRule("", AccessRule.Scope.EVERYWHERE, List.of(line)))),
                Optional.of(new PitrSource(
                        new ClusterName("pg-source"),
                        RestoreSpec.to(new RecoveryTarget.EndOfWal()),
                        Optional.empty(),
                        Optional.empty())),
                Optional.of(new UpstreamSpec(new NodeAddress("10.0.0.1"), 5432)),
                Optional.of(TuningSpec.DEFAULT),
                Optional.of(role));
        var settings = ClusterSettings.defaults()
                .withRoles(List.of(MetricsSpec.ROLE.withDetails(Optional.of(details))))
                .withDatabases(List.of(database))
                .withInterior(inside);

        assertThat(settings.parameterDigest()).isEqualTo("c5fe5d3c-8107-36b1-a020-b160e3ec0caa");
        assertThat(settings.databaseObjectsDigest()).isEqualTo("e1efabcd-10ef-3314-b1ce-8c63b1b1f6d1");
    }
}
