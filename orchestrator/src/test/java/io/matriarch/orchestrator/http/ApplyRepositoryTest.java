package io.matriarch.orchestrator.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.orchestrator.backup.RepositoryHosts;
import io.matriarch.persistence.secret.SecretNames;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.postgres.Secret;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What {@code apply} makes of the hosts' replies about a backup repository. */
final class ApplyRepositoryTest {

    private static final String INVENTORY = """
        all:
          children:
            pg-test:
              hosts: { 10.0.0.1: { pg_seq: 1, pg_role: primary }, 10.0.0.2: { pg_seq: 2, pg_role: replica } }
              vars:
                pg_cluster: pg-test
                pgbackrest_repo: { local: { type: azure, azure_account: a, azure_container: c, azure_key: KEY, block: y } }
        """;

    private static TestApi.Reply apply(TestApi api, String key) throws Exception {
        return post(api, INVENTORY.replace("KEY", key));
    }

    private static TestApi.Reply post(TestApi api, String inventory) throws Exception {
        return api.post(
                "/v1/apply",
                new ObjectMapper()
                        .createObjectNode()
                        .put("file", "test.yml")
                        .put("text", inventory)
                        .toString());
    }

    private static RepositoryHosts.Reply.Tried tried(String version, String error, String info) {
        return new RepositoryHosts.Reply.Tried(
                Optional.of("pgBackRest " + version),
                Optional.of(error).filter(text -> !text.isEmpty()),
                Optional.of(info),
                true,
                List.of(),
                Optional.empty(),
                Optional.empty());
    }

    private static void recordEachApply(TestApi api) {
        api.clusters.react((cluster, command) -> api.clusters.accepted(
                cluster,
                null,
                new ClusterReconfigured(((ClusterCommand.Apply) command).spec().settings(), TestApi.START)));
    }

    @Test
    void refusesBeforeAnythingIsStored() throws Exception {
        try (var api = TestApi.start()) {
            api.repository = tried("2.55", "ERROR: [032]: 'hunter2' is not valid", "[]");
            assertThat(apply(api, "hunter2").response().body())
                    .contains("cannot be used from 10.0.0.1: '***' is not valid")
                    .doesNotContain("hunter2");
            api.repository = tried("2.37", "", "[]");
            assertThat(apply(api, "hunter2").response().body()).contains("2.37 is too old");
            api.repository = tried("2.55", "", "[{\"db\":[{\"system-id\":7000000000000000001}]}]");
            assertThat(apply(api, "hunter2").response().body()).contains("belongs to another cluster named pg-test");
            assertThat(api.clusters.commands()).isEmpty();
            assertThat(api.secrets.get(TestApi.CLUSTER, SecretNames.backup("repo1-azure-key")))
                    .isEmpty();
        }
    }

    @Test
    void aMonthlyScheduleDoesNotBecomeTheNightlyOneUnasked() throws Exception {
        try (var api = TestApi.start()) {
            recordEachApply(api);
            api.repository = tried("2.55", "", "[]");

            assertThat(post(api, INVENTORY + "        pg_crontab: ['0 1 1 * * pg-backup full']")
                            .status())
                    .isEqualTo(202);
            assertThat(post(api, INVENTORY).response().body()).contains("declare pg_crontab");
            assertThat(post(api, INVENTORY + "        pg_crontab: off").status())
                    .isEqualTo(202);
        }
    }

    @Test
    void keepsARepositoryUntilItsChangeHasBeenTried() throws Exception {
        try (var api = TestApi.start()) {
            recordEachApply(api);
            api.repository = tried("2.45", "", "[{\"db\":[{\"system-id\":7268616322854375442}]}]");
            assertThat(apply(api, "hunter2").response().body())
                    .contains("replace the present archive_command", "block is ignored");

            api.repository = new RepositoryHosts.Reply.Unreachable("timed out");
            assertThat(apply(api, "hunter2").status()).isEqualTo(200);
            assertThat(apply(api, "hunter3").response().body()).contains("the present one stays");
            assertThat(api.secrets.get(TestApi.CLUSTER, SecretNames.backup("repo1-azure-key")))
                    .contains(new Secret("hunter2"));

            api.repository = tried("2.55", "", "[]");
            assertThat(apply(api, "hunter3").response().body())
                    .contains("change the password of the backup repository")
                    .doesNotContain("archive_command");
            assertThat(api.clusters.commands().toString())
                    .contains("repo1-azure-key=2")
                    .doesNotContain("hunter");
        }
    }
}
